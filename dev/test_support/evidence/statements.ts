/**
 * Verifies claims about the single statements of transactions.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { type Op } from "@glomers/checkers/history";
import { type Recorded } from "./recorded.ts";
import { contains, isSame } from "./values.ts";

interface Access {
  readonly isRead: boolean;
  readonly key: unknown;
  readonly value: unknown;
  readonly offset: number;
}

/** Returns the statements of an invocation that access a finding's subject. */
export function statementsAbout(
  { key, subject }: Finding,
  event: Op | undefined,
): { isRead: boolean; at: number }[] {
  if (event === undefined || subject === undefined) return [];
  const accesses: Access[] = Object(event)[Symbol.for("timed accesses")] ?? [];
  return accesses.filter((access) => isSame(access.key, key))
    .filter(({ isRead, value }) =>
      (isRead ? contains : isSame)(value, subject.value)
    )
    .map(({ isRead, offset }) => ({ isRead, at: (event.time + offset) / 1e6 }));
}

/** Checks whether a read of a finding precedes every write of its value. */
export function hasPrematureStatement(
  finding: Finding,
  { history }: Recorded,
): boolean {
  const writes = history.flatMap((event) => statementsAbout(finding, event))
    .filter(({ isRead }) => !isRead);
  return writes.length > 0 &&
    finding.operations.flatMap((index) =>
      statementsAbout(finding, history[index])
    )
      .some(({ isRead, at }) =>
        isRead && writes.every((write) => at < write.at)
      );
}

/** A clause about one key, with a number, null or nothing as its value. */
const ACCESS =
  /\b(?:(wrote|read) (\d*|null|undefined) (?:to|from)|deleted) key (\d+)\b/g;
const FOUND = /\b(insert|update|delete) of key (\d+) found (no|a) /g;

/** Describes each statement in a step that its transaction does not contain. */
export function inventedStatements(
  text: string,
  events: readonly Op[],
): string[] {
  const txns = events.filter(({ f }) => f === "txn");
  if (txns.length === 0) return [];
  const steps = txns.flatMap(({ value }) => value).filter(Array.isArray);
  const observations = txns.flatMap((txn) =>
    Object(txn).observedByWrites ?? []
  );
  return [
    ...text.matchAll(ACCESS).filter(([, verb, shown = "null", name]) =>
      !steps.some(([f, key, value = null]) =>
        f.startsWith("r") === (verb === "read") && `${key}` === name &&
        `${value}` === shown
      )
    ),
    ...text.matchAll(FOUND).filter(([, verb, name, article]) =>
      !observations.some(({ f, key, seen }) =>
        f === verb && `${key}` === name &&
        seen === (article === "no" ? "absent" : "present")
      )
    ),
  ].map(([clause]) => `"${clause}" is not a statement of the transaction`);
}
