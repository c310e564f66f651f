/**
 * Groups a log with one record per statement into transactions, for the entry
 * `transaction=FIELD`.
 *
 * @module
 */
import { fold } from "../../formats/field_names.ts";
import { HistoryError } from "../../formats/format.ts";
import { NEMESIS } from "../../history.ts";
import { canonicalJson } from "../../util/json.ts";
import { type Mapping } from "../mapping.ts";
import { meaningOfWord } from "../outcome_words.ts";
import { isNothing } from "../values.ts";
import { type Parts, signalsOf } from "./parts.ts";

/** A decoded record and its line. */
export interface Row {
  readonly parts: Parts;
  readonly line: number;
}

const ROLLBACKS = ["rollback", "abort"];
const ENDINGS = ["commit", ...ROLLBACKS];
const CONTROLS = ["begin", ...ENDINGS];

function nameOf({ parts: { f } }: Row, mapping: Mapping): string {
  return fold(mapping.functionName(`${f}`) ?? `${f}`);
}

/** Returns one row for each transaction, and the rows of the nemesis. */
export function groupStatements(
  rows: readonly Row[],
  field: string,
  mapping: Mapping,
): Row[] {
  const groups: Row[][] = [];
  const faults: Row[] = [];
  const open = new Map<string, Row[]>();
  for (const row of rows) {
    const { process = null, kept, start, type } = row.parts;
    if (process === NEMESIS) {
      faults.push(row);
      continue;
    }
    if (
      (kept?.[field] ?? "") === "" || isNothing(start) || type === "invoke" ||
      !isNothing(row.parts.duration)
    ) {
      throw new HistoryError(
        `a statement needs a start, an end and a transaction ID in "${field}"`,
        row.line,
      );
    }
    const id = canonicalJson([process, kept?.[field]]);
    const group = open.getOrInsert(id, []);
    if (group.length === 0) groups.push(group);
    group.push(row);
    if (ENDINGS.includes(nameOf(row, mapping))) open.delete(id);
  }
  const logsCommits = rows.some((row) => nameOf(row, mapping) === "commit");
  return [
    ...groups.map((group) => transactionOf(group, logsCommits, mapping)),
    ...faults,
  ];
}

function transactionOf(
  rows: readonly Row[],
  logsCommits: boolean,
  mapping: Mapping,
): Row {
  const [first] = rows;
  const last = rows[rows.length - 1];
  const ending = nameOf(last, mapping);
  const statements = rows.filter((row) =>
    !CONTROLS.includes(nameOf(row, mapping))
  );
  const parts: Parts = {
    ...last.parts,
    f: "txn",
    start: first.parts.start,
    key: undefined,
    input: undefined,
    output: undefined,
    value: statements.map((row) => stepOf(row, mapping)),
    unused: Object.assign({}, ...rows.map((row) => row.parts.unused)),
  };
  const { line } = first;
  if (ROLLBACKS.includes(ending)) {
    return { line, parts: { ...parts, type: "fail" } };
  }
  if (logsCommits && ending !== "commit") {
    return { line, parts: { ...parts, type: "info" } };
  }
  const failed = statements.find((row) => !hasSucceeded(row, mapping));
  if (failed !== undefined) {
    throw new HistoryError(
      "the statement is not known to have succeeded, but its transaction has " +
        "no rollback. Record the rollback, or remove the statement if it had no effect",
      failed.line,
    );
  }
  return { line, parts };
}

function stepOf({ parts, line }: Row, mapping: Mapping): unknown[] {
  const { f, key, input, output, value } = parts;
  if (isNothing(key)) throw new HistoryError("the statement has no key", line);
  const isRead = /^(r|read|get|select)$/.test(nameOf({ parts, line }, mapping));
  return [f, key, value ?? (isRead ? output : input) ?? null];
}

function hasSucceeded({ parts }: Row, mapping: Mapping): boolean {
  if (parts.type === "fail" || parts.type === "info") return false;
  return signalsOf(parts).every(({ field, role, value }) => {
    if (role === "success" || role === "found") return value === true;
    return !value ||
      (mapping.meaningOf(`${value}`, field, role) ?? meaningOfWord(value)) ===
        "ok";
  });
}
