/**
 * Explains why two operations obtained the same number, such as an ID or an
 * offset, from a counter in a key-value store.
 *
 * @module
 */
import { type Cause, say } from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../run/document.ts";
import { outcomeFact } from "./steps.ts";
import { storeFacts, StoreLog, type StoreRequest } from "./store_requests.ts";
import { formatStoredValue } from "./store_steps.ts";

/**
 * A node's read of a key, paired with its subsequent request to update that
 * key.
 */
interface ReadModifyWrite {
  readonly operation: Operation;
  readonly read: StoreRequest;
  readonly update: StoreRequest;
}

/**
 * Returns a cause if both operations derived their number from the same stored
 * value and neither operation retried.
 */
export function raceInStore(
  run: RunDocument,
  operations: readonly [Operation, Operation],
  number: number,
): Cause | undefined {
  const [firsts, seconds] = operations.map((operation) =>
    readModifyWrites(run, operation, number)
  );
  for (const first of firsts) {
    const second = seconds.find(({ read, update }) =>
      read.location === first.read.location && read !== first.read &&
      update !== first.update &&
      JSON.stringify(read.value) === JSON.stringify(first.read.value)
    );
    const cause = second && causeOf(first, second);
    if (cause !== undefined) return cause;
  }
  return undefined;
}

/**
 * Returns the value of a counter or the length of a list. A missing key counts
 * as 0.
 */
function sizeOf(value: unknown): number {
  if (value === undefined || value === null) return 0;
  if (Array.isArray(value)) return value.length;
  return typeof value === "number" ? value : NaN;
}

/**
 * Returns the read-modify-write sequences during an operation that increment
 * the counter from or to `number`.
 */
function readModifyWrites(
  run: RunDocument,
  operation: Operation,
  number: number,
): ReadModifyWrite[] {
  const log = StoreLog.of(run);
  const requests = log.during(operation);
  return log.readsDuring(operation).flatMap((read) => {
    const size = sizeOf(read.value);
    if (size !== number && size + 1 !== number) return [];
    // There may be several candidates, because the messages do not show which
    // of a node's concurrent operations an update belongs to.
    const updates = requests.filter(({ type, location, request, value }) =>
      type !== "read" && location === read.location &&
      request.id > read.reply.id && sizeOf(value) === size + 1
    );
    return updates.map((update) => ({ operation, read, update }));
  });
}

function causeOf(a: ReadModifyWrite, b: ReadModifyWrite): Cause | undefined {
  const { store, key, value } = a.read;
  const readers = a.read.node === b.read.node
    ? `Two requests on ${a.read.node}`
    : `${a.read.node} and ${b.read.node}`;
  const both = say`${readers} both read ${
    formatStoredValue(value)
  } from the key ${formatStoredValue(key)} of ${store}`;
  const facts = [
    ...storeFacts(a.read, a.update, b.read, b.update),
    outcomeFact(a.operation),
    outcomeFact(b.operation),
  ];
  if (a.update.type === "write" && b.update.type === "write") {
    return {
      type: "lost-update",
      text:
        say`${both} and then overwrote it. A read followed by a write is not atomic, so use compare-and-set.`,
      facts,
    };
  }
  const loser = [a, b].find(({ update }) =>
    update.type === "cas" && !update.isOk
  );
  return loser && {
    type: "cas-not-retried",
    text:
      say`${both}. The compare-and-set of ${loser.read.node} failed, but the node used the number anyway. After a failure, read the key again and retry.`,
    facts,
  };
}
