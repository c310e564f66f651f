/**
 * Finds increments that may be lost. An UPDATE that logs a difference and the
 * stored value started from a known value, and each write is continued only once.
 *
 * @module
 */
import { countLeading } from "@glomers/common";
import { unknownResult } from "../../../findings/unknown_result.ts";
import { type Mapping } from "../../normalize/mapping.ts";
import { fieldOf } from "../../normalize/records/parts.ts";
import { isNothing } from "../../normalize/values.ts";
import { type CheckResult } from "../../../findings/result.ts";
import { spareCellsIn } from "../reading/columns.ts";
import { returnedCell } from "../reading/results.ts";
import { transactionEnd } from "../reading/sessions.ts";
import { type Statement } from "../reading/words.ts";
import { ignoring, numberOf } from "./explanations.ts";
import {
  isCommitted,
  isRolledBack,
  isUpdate,
  type Row,
  wasCreated,
} from "./rows.ts";

/** The number of UPDATEs in which columns of differences are sought. */
const SAMPLE = 100;

/** A log, read on the assumption that one field holds differences. */
interface Reading {
  /** Returns the value that a write stored, or NaN if that is unknown. */
  storedBy(write: Statement): number;
  /** Returns the value from which an UPDATE started, or NaN. */
  baseOf(update: Statement): number;
  readonly hasRealTime: boolean;
}

const rounded = (value: number): number => Math.round(value * 1e6) / 1e6;

/** Returns the number in a field, which may be an expression such as `n + 5`. */
function differenceIn({ request }: Statement, field: string): number {
  const role = (["input", "value"] as const)
    .find((role) => fieldOf(request, role) === field);
  const cell = role ? request[role] : request.unused?.[field];
  if (typeof cell !== "string") return numberOf(cell);
  return numberOf(cell.replace(/^[a-z_]\w* ?(?:\+ ?|(-) ?)/i, "$1"));
}

/** Returns the field from which a write's value was read. */
const valueFieldOf = ({ request }: Statement): string =>
  fieldOf(request, isNothing(request.value) ? "input" : "value");

/**
 * Returns, for each value that a row may have had, the times by which its copies
 * were replaced, latest first. The unknown values are listed under NaN.
 */
function copiesIn(
  row: Row,
  { storedBy, hasRealTime }: Reading,
): Map<number, number[]> {
  const writes = row.writes.filter((write) => !isRolledBack(write));
  const commits = hasRealTime ? writes.filter(isCommitted) : [];
  const firstEnds = [...commits.map(transactionEnd), Infinity];
  for (let i = commits.length - 1; i >= 0; i--) {
    firstEnds[i] = Math.min(firstEnds[i], firstEnds[i + 1]);
  }
  const copies = new Map<number, number[]>();
  const add = (value: number, storedAt: number): void => {
    const next = countLeading(
      commits.length,
      (i) => commits[i].start <= storedAt,
    );
    copies.getOrInsert(rounded(value), []).push(firstEnds[next]);
  };
  for (const write of writes) add(storedBy(write), transactionEnd(write));
  const isKnown = row.unexplained.length === 0 && !row.isStartAssumed;
  if (!wasCreated(row)) add(isKnown ? numberOf(row.initial) : NaN, -Infinity);
  for (const times of copies.values()) times.sort((a, b) => b - a || 0);
  return copies;
}

/** Uses up the oldest copy that an UPDATE can have found, if there is one. */
function takeCopy(times: number[] = [], { start }: Statement): boolean {
  while (times.length > 0) {
    if (times.pop()! >= start) return true;
  }
  return false;
}

/**
 * Returns an UPDATE that started from a value that another had already replaced.
 * Returns undefined if the field is no difference, as a base from nowhere shows.
 */
function findSurplus(
  rows: readonly Row[],
  reading: Reading,
): Statement | undefined {
  const { baseOf } = reading;
  let surplus: Statement | undefined;
  for (const row of rows) {
    const increments = row.writes.filter((write) =>
      isUpdate(write) && isCommitted(write) && !Number.isNaN(baseOf(write))
    );
    if (increments.length === 0) continue;
    const copies = copiesIn(row, reading);
    const unknown = copies.get(NaN) ?? [];
    const bases = new Set(increments.map(baseOf));
    if (bases.difference(copies).size > unknown.length) return undefined;
    surplus ??= increments.find((update) =>
      !takeCopy(copies.get(baseOf(update)), update) &&
      !takeCopy(unknown, update)
    );
  }
  return surplus;
}

/** Returns a question if more increments start from a value than writes stored it. */
export function unappliedIncrement(
  rows: readonly Row[],
  statements: readonly Statement[],
  mapping: Mapping,
  hasRealTime: boolean,
): CheckResult | undefined {
  const sample = statements.values().filter(isUpdate).take(SAMPLE).toArray();
  const spareCells = spareCellsIn(statements.slice(0, 10 * SAMPLE), mapping);
  const returnsKeys = sample.every((update) =>
    numberOf(returnedCell(update)) === numberOf(update.request.key)
  );
  const storedIn = (write: Statement, field: string): number => {
    const returned = returnsKeys ? undefined : returnedCell(write);
    const isDifference = isUpdate(write) && valueFieldOf(write) === field;
    return numberOf(returned ?? (isDifference ? undefined : write.value));
  };
  // The field of the value holds a difference only if RETURNING disagrees with it.
  const fields = new Set(sample.flatMap((update) =>
    [
      fieldOf(update.request, "value"),
      fieldOf(update.request, "input"),
      ...spareCells(update).map(([field]) => field),
    ].filter((field, i) => {
      if (mapping.roleOf(field) === "ignore") return false;
      const stored = storedIn(update, field);
      const repeatsStored = i === 0 &&
        numberOf(update.request.value) === stored;
      return !Number.isNaN(stored + differenceIn(update, field)) &&
        !repeatsStored;
    })
  ));
  for (const field of fields) {
    for (const sign of [1, -1]) {
      const storedBy = (write: Statement): number => storedIn(write, field);
      const baseOf = (update: Statement): number =>
        rounded(storedBy(update) - sign * differenceIn(update, field));
      const update = findSurplus(rows, { storedBy, baseOf, hasRealTime });
      if (update) return lossQuestion(update, baseOf(update), field);
    }
  }
  return undefined;
}

function lossQuestion(
  update: Statement,
  base: number,
  field: string,
): CheckResult {
  const question = unknownResult(
    "ambiguous-input",
    "An increment may have been lost",
    `If "${field}" is a difference, the UPDATE on line ${update.line} started ` +
      `from ${base}, although other statements had replaced that value. ` +
      'For a verdict, record the value that each UPDATE replaced, as "previous".',
  );
  const mayIgnore = field !== fieldOf(update.request, "value");
  return mayIgnore ? { ...question, answers: [ignoring(field)] } : question;
}
