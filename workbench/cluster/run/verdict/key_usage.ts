/**
 * Notes on tests whose keys were hardly contended, or were not empty at first.
 *
 * @module
 */
import { type History, NEMESIS, type Op } from "@glomers/checkers/history";

/** A read or a write of one key. */
type Access = readonly [f: string, key: unknown, value: unknown];

/** The workloads whose operations `accessesOf` understands. */
const KEYED: ReadonlySet<string> = new Set([
  "lin-kv",
  "txn-list-append",
  "txn-rw-register",
]);

/** A test is weak if its overlaps reach neither this count nor this share. */
const ENOUGH_OVERLAPS = 50;
const ENOUGH_SHARE = 0.1;

function accessesOf({ process, f, value }: Op): readonly Access[] {
  if (process === NEMESIS || !Array.isArray(value)) return [];
  if (f === "txn") return value;
  const [key, argument] = value;
  return [[
    f === "read" ? "r" : "w",
    key,
    f === "cas" ? argument[1] : argument,
  ]];
}

function conflict(
  first: readonly Access[],
  second: readonly Access[],
): boolean {
  return first.some(([f, key]) =>
    second.some(([otherF, otherKey]) =>
      key === otherKey && (f !== "r" || otherF !== "r")
    )
  );
}

/** Returns a note if hardly any conflicting operations were concurrent. */
export function lowContentionNotes(
  history: History,
  workload: string,
): string[] {
  if (!KEYED.has(workload)) return [];
  const inFlight = new Map<Op["process"], readonly Access[]>();
  let operations = 0;
  let overlaps = 0;
  for (const event of history) {
    inFlight.delete(event.process);
    if (event.type !== "invoke") continue;
    operations++;
    const accesses = accessesOf(event);
    if ([...inFlight.values()].some((other) => conflict(accesses, other))) {
      overlaps++;
    }
    if (overlaps === ENOUGH_OVERLAPS) return [];
    inFlight.set(event.process, accesses);
  }
  if (overlaps >= ENOUGH_SHARE * operations) return [];
  return [
    `This test was weak: ${overlaps} of ${operations} operations began while ` +
    "a conflicting operation was in flight, and most anomalies need such an " +
    "overlap. Raise --rate and --concurrency.",
  ];
}

/** Returns a note if the first read of a key saw data from before the run. */
export function leftoverNotes(history: History, workload: string): string[] {
  if (!KEYED.has(workload)) return [];
  const written = new Set<string>();
  const readKeys = new Set<unknown>();
  for (const event of history) {
    for (const [f, key, value] of accessesOf(event)) {
      if (f !== "r") {
        written.add(`${key} ${value}`);
      } else if (event.type === "ok" && !readKeys.has(key)) {
        readKeys.add(key);
        const leftover = [value ?? []].flat()
          .find((element) => !written.has(`${key} ${element}`));
        if (leftover === undefined) continue;
        return [
          `The first read of key ${key} returned ${leftover} before any ` +
          "client had tried to write it. If the server has data from an " +
          "earlier run, these findings are not its fault. Name the table or " +
          "the keys after $GLOMERS_RUN_ID, which is new in every run.",
        ];
      }
    }
  }
  return [];
}
