/**
 * Groups a log with one record per statement into transactions, for the entry
 * `transaction=FIELD`.
 *
 * @module
 */
import { fold } from "../../formats/field_names.ts";
import { HistoryError } from "../../formats/format.ts";
import { NEMESIS } from "../../history.ts";
import { canonicalJson, sameJson } from "@glomers/common";
import { type Mapping } from "../mapping.ts";
import { meaningOfWord } from "../outcome_words.ts";
import { isNothing } from "../values.ts";
import { isPair } from "../../util/keyed.ts";
import { type Assumptions } from "../assumptions.ts";
import { isListOfSteps, isWholeOperation } from "./pairing.ts";
import { type Parts, signalsOf } from "./parts.ts";
import {
  completionOf,
  type EventId,
  invocationOf,
  isCompletion,
  operationOf,
  type RecordedOperation,
  type Timeline,
} from "./recording.ts";
import { missingInterval } from "./suggestions.ts";

/** Operations that are paired and ordered. */
interface Ordered {
  readonly operations: readonly RecordedOperation[];
  readonly timeline: Timeline;
}

interface Statements extends Ordered {
  readonly mapping: Mapping;
  readonly hasProcesses: boolean;
}

const ROLLBACKS = ["rollback", "abort"];
const ENDINGS = ["commit", ...ROLLBACKS];
const CONTROLS = ["begin", ...ENDINGS];

const AUTOCOMMIT =
  "A statement without a transaction ID is read as a transaction of its own.";
const NO_ENDING = "A transaction with neither a commit nor a rollback is " +
  "indeterminate, so its reads are not checked. For autocommit, leave the " +
  "transaction ID empty.";

/**
 * Treats a record with neither an interval nor an outcome as a completion. A
 * single timestamp does not bound the statement, so it gives no real-time order.
 */
export function asStatement(
  parts: Parts,
  line: number,
  log: Assumptions,
): Parts {
  const hasOutcome = parts.type !== undefined || signalsOf(parts).length > 0;
  if (
    hasOutcome || parts.process === NEMESIS || isWholeOperation(parts) ||
    missingInterval(parts, line)
  ) return parts;
  log.apply(
    "pairing",
    "A statement without an outcome is read as successful.",
    line,
  );
  return { ...parts, type: "ok" };
}

/**
 * Replaces statements with transactions, each of which lasts from the start of
 * its first statement to the end of its last.
 */
export function groupStatements(
  statements: Statements,
  field: string,
  log: Assumptions,
): Ordered {
  const { operations, timeline, mapping, hasProcesses } = statements;
  const logsCommits = operations.some(({ f }) => fold(f) === "commit");
  const boundaries = new Map<EventId, EventId>();
  const transactions = groupsOf(statements, field).map((group, position) => {
    boundaries.set(invocationOf(group[0]), invocationOf(position));
    boundaries.set(
      completionOf(group[group.length - 1]),
      completionOf(position),
    );
    const rows = group.map((member) => operations[member]);
    if (rows[0].process === NEMESIS) return rows[0];
    const isAutocommit = idOf(rows[0], field) === "";
    const lacksEnding = logsCommits && !isAutocommit &&
      !ENDINGS.includes(fold(rows[rows.length - 1].f));
    if (isAutocommit) log.apply("pairing", AUTOCOMMIT, rows[0].line);
    if (lacksEnding) log.apply("pairing", NO_ENDING, rows[0].line);
    const transaction = transactionOf(rows, lacksEnding, mapping);
    return hasProcesses ? transaction : { ...transaction, process: position };
  });
  const isBoundary = (_: number, i: number): boolean =>
    boundaries.has(timeline.events[i]);
  return {
    operations: transactions,
    timeline: {
      events: timeline.events.flatMap((event) => boundaries.get(event) ?? []),
      times: timeline.times.filter(isBoundary),
      indices: timeline.indices?.filter(isBoundary),
      hasTimes: timeline.hasTimes,
    },
  };
}

/** Returns a statement's transaction ID, or "" if it has none. */
function idOf(
  { request, response }: RecordedOperation,
  field: string,
): unknown {
  return request.kept?.[field] ?? response?.kept?.[field] ?? "";
}

/** Returns the positions of each transaction's statements, and of each fault. */
function groupsOf(
  { operations, timeline, hasProcesses }: Statements,
  field: string,
): number[][] {
  const groups: number[][] = [];
  const open = new Map<string, number[]>();
  const latest = new Map<number, number[]>();
  const hasIds = operations.some((row) => idOf(row, field) !== "");
  for (const event of timeline.events) {
    const position = operationOf(event);
    const { process, f, line } = operations[position];
    if (process === NEMESIS) groups.push([position]);
    if (process === NEMESIS || isCompletion(event)) continue;
    const value = idOf(operations[position], field);
    if (value === "" && (!hasIds || CONTROLS.includes(fold(f)))) {
      throw new HistoryError(
        `the statement has no transaction ID in "${field}"`,
        line,
      );
    }
    const id = canonicalJson([hasProcesses ? process : null, value]);
    const group = open.getOrInsert(id, []);
    if (group.length === 0) groups.push(group);
    else if (hasProcesses && latest.get(process) !== group) {
      throw new HistoryError(
        "the client resumes a transaction after starting another. " +
          "Give each connection its own process ID",
        line,
      );
    }
    group.push(position);
    latest.set(process, group);
    if (value === "" || ENDINGS.includes(fold(f))) open.delete(id);
  }
  return groups;
}

function transactionOf(
  rows: readonly RecordedOperation[],
  lacksEnding: boolean,
  mapping: Mapping,
): RecordedOperation {
  const [{ line, request: opening }] = rows;
  const last = rows[rows.length - 1];
  const ending = fold(last.f);
  const statements = rows.filter(({ f }) => !CONTROLS.includes(fold(f)));
  let type = last.response?.type;
  if (ROLLBACKS.includes(ending)) type = "fail";
  else if (last.response === undefined || lacksEnding) {
    type = "info";
  } else if (rows.length > 1) requireSuccess(statements, mapping);

  const contents: Parts = {
    f: "txn",
    key: undefined,
    input: undefined,
    output: undefined,
    value: statements.flatMap((row) => stepsOf(row, row.response)),
    unused: Object.assign(
      {},
      ...rows.flatMap((
        { request, response },
      ) => [request.unused, response?.unused]),
    ),
  };
  const closing = { ...last.response ?? last.request, ...contents, type };
  const request = opening.type === "invoke"
    ? {
      ...opening,
      ...contents,
      value: statements.flatMap((row) => stepsOf(row)),
    }
    : closing;
  return {
    ...last,
    f: "txn",
    request,
    response: last.response && closing,
    line,
    responseLine: line,
  };
}

function requireSuccess(
  statements: readonly RecordedOperation[],
  mapping: Mapping,
): void {
  const failed = statements.find(({ response }) =>
    response === undefined || !hasSucceeded(response, mapping)
  );
  if (failed === undefined) return;
  throw new HistoryError(
    "the statement is not known to have succeeded, but its transaction has " +
      "no rollback. PostgreSQL then rolls back, whereas MariaDB commits the " +
      "rest, so record the rollback or remove the statement. If it did " +
      "succeed, name its outcome, as in --map status=sqlstate --map status.00000=ok",
    failed.responseLine,
  );
}

/** Returns a statement's steps, with the results in `response` if it is given. */
function stepsOf(
  { f, request, line }: RecordedOperation,
  response?: Parts,
): readonly unknown[] {
  const isRead = /^(r|read|get|select)$/.test(fold(f));
  const argument = request.value ?? request.input;
  const result = response?.output ?? response?.value;
  if (!isNothing(request.key)) {
    return [[
      f,
      request.key,
      (isRead ? result : argument ?? response?.value) ?? null,
    ]];
  }
  if (isListOfSteps(argument)) return isListOfSteps(result) ? result : argument;
  const pair = isRead ? result ?? argument : argument;
  if (isPair(pair) && isPair(argument) && sameJson(pair[0], argument[0])) {
    return [[f, ...pair]];
  }
  throw new HistoryError("the statement has no key", line);
}

function hasSucceeded(parts: Parts, mapping: Mapping): boolean {
  if (parts.type === "fail" || parts.type === "info") return false;
  return signalsOf(parts).every(({ field, role, value }) => {
    if (role === "success" || role === "found") return value === true;
    return !value ||
      (mapping.meaningOf(`${value}`, field, role) ?? meaningOfWord(value)) ===
        "ok";
  });
}
