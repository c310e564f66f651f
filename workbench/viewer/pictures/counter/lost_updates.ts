/** Finds the updates of a counter that a store later overwrote. @module */
import {
  amountOf,
  isCount,
  StoreLog,
  type StoreRequest,
  WriteBases,
} from "@glomers/analysis/queries";
import { type RunDocument } from "@glomers/analysis";

export interface LostUpdate {
  /** The update whose effect was lost. */
  readonly victim: StoreRequest;
  /** The next update of the same key, which did not include the victim. */
  readonly overwrite: StoreRequest;
  /**
   * The read on which the overwrite was based. Absent if the overwrite is an
   * older write of the same node that arrived late.
   */
  readonly basis?: StoreRequest;
  /** The numbers whose sum the key should hold after both updates. */
  readonly expected: readonly number[];
}

/**
 * Returns the lost updates of the given keys in the order in which they were
 * overwritten. A valid run has none, because a program that passes must have
 * repaired any update that it overwrote.
 */
export function lostUpdatesOf(
  run: RunDocument,
  locations: ReadonlySet<string>,
): LostUpdate[] {
  if (run.valid !== false) return [];
  const races = racesOf(run, locations);
  const explained = new Set(races.map(({ overwrite }) => overwrite));
  const late = StoreLog.of(run).updates
    .filter((update) =>
      locations.has(update.location) && !explained.has(update)
    )
    .flatMap((update) => lateWrite(update) ?? []);
  return [...races, ...late].sort((a, b) =>
    a.overwrite.reply.id - b.overwrite.reply.id
  );
}

/** Finds writes that were computed from a value that was no longer current. */
function racesOf(
  run: RunDocument,
  locations: ReadonlySet<string>,
): LostUpdate[] {
  const log = StoreLog.of(run);
  /** The amounts of the adds that were in progress when each request was sent. */
  const deltas = new Map<StoreRequest, unknown[]>();
  for (const add of run.operations.filter(({ f }) => f === "add")) {
    for (const request of log.during(add)) {
      deltas.getOrInsert(request, []).push(add.value);
    }
  }
  const bases = new WriteBases(
    log,
    (write, read) =>
      deltas.get(read)?.includes(
        amountOf(write.value) - amountOf(read.value),
      ) ?? false,
  );
  const executions = Map.groupBy(log.updates, ({ request }) => request);
  // The expected sum would count the add of a duplicated message twice.
  const isDuplicate = (update: StoreRequest): boolean =>
    executions.get(update.request)?.[0] !== update;
  return log.updates.flatMap((overwrite): LostUpdate[] => {
    const { previous: victim, location, value } = overwrite;
    const basis = bases.outdatedOf(overwrite);
    if (!basis || !victim || !locations.has(location)) return [];
    const base = amountOf(
      victim.type === "cas" ? victim.from : (bases.of(victim) ?? victim).value,
    );
    const lost = amountOf(victim.value) - base;
    if (!lost || isDuplicate(victim) || isDuplicate(overwrite)) return [];
    const expected = [base, lost, amountOf(value) - amountOf(basis.value)];
    return [{ victim, overwrite, basis, expected }];
  });
}

/** Recognizes a write that arrived after a newer write of the same node. */
function lateWrite(update: StoreRequest): LostUpdate | undefined {
  const { type, node, request, value, previous } = update;
  if (type !== "write" || previous?.node !== node) return undefined;
  if (previous.request.id <= request.id) return undefined;
  if (!isCount(previous.value) || previous.value === value) return undefined;
  return { victim: previous, overwrite: update, expected: [previous.value] };
}
