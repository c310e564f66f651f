/**
 * Follows a wrong sum backward by matching each stored change with additions.
 *
 * @module
 */
import { type Call, type Ledger, numbersOf, type Write } from "./ledger.ts";
import {
  actorOf,
  callName,
  type DamagingStep,
  failed,
  handled,
  overwritten,
  staleRead,
  undelivered,
  written,
} from "./steps.ts";

/** The number of different sums of additions above which matching stops. */
const MAX_SUMS = 20_000;

const sumOf = (data: unknown): number =>
  numbersOf(data).reduce((a, b) => a + b, 0);
const deltaOf = ({ request }: Call): number => sumOf(request.delta);
const growthOf = ({ before, after }: Write): number =>
  sumOf(after) - sumOf(before);

/** Finds the step that made a final read differ from the sum of the additions. */
export function traceSum(
  reader: Call,
  ledger: Ledger,
): DamagingStep | undefined {
  const adds = ledger.calls.filter((call) => deltaOf(call) > 0);
  if (sumOf(adds.map(deltaOf)) > MAX_SUMS) return undefined;
  const answer = sumOf(reader.reply?.value);
  const expected = sumOf(adds.filter(({ reply }) => reply).map(deltaOf));
  const reads = ledger.during(reader, ledger.reads);
  const stale = [...new Map(reads.map((read) => [read.place, read])).values()]
    .filter(({ before, reply }) => sumOf(before) > sumOf(reply.value));
  const missed = sumOf(
    stale.map(({ before, reply }) => sumOf(before) - sumOf(reply.value)),
  );
  if (answer < expected && answer + missed >= expected) {
    return staleRead(stale[0], reader);
  }
  const answered = `answered ${callName(reader)} with ${answer}`;
  if (adds.length === 0) {
    return handled(reader, `${answered}, although nothing had been added`);
  }
  const writes = countingWrites(reader, adds, ledger);
  const pending = new Set(adds);
  for (const write of writes) {
    const known = adds.filter(({ arrival }) =>
      arrival.index <= write.moment.index
    );
    const batch = batchOf(
      known.filter((add) => pending.has(add)),
      growthOf(write),
    );
    if (!batch) return wrongWrite(write, known, answer > expected, ledger);
    for (const add of batch) pending.delete(add);
  }
  if (answer > expected) return redelivered(answer - expected, reader, ledger);
  const missing = [...pending].filter(({ reply }) => reply);
  const isInService = writes.some(({ variable }) => variable === undefined);
  if (missing.length === 0) {
    return isInService
      ? handled(
        reader,
        `${answered}${
          reads.length === 0 ? " without reading a service" : ""
        }, although the stored count was ${sumOf(writes.map(growthOf))}`,
      )
      : undefined;
  }
  const add = batchOf(missing, expected - answer)?.at(0);
  if (add === undefined) return undefined;
  const isEmpty = reads.length > 0 &&
    reads.every(({ before }) => sumOf(before) === 0) &&
    !ledger.writes.some(({ moment }) => ledger.carries(moment, deltaOf(add)));
  if (isInService || isEmpty) {
    return unstored(add, ledger);
  }
  return reads.length === 0 ? unshared(add, reader, ledger) : undefined;
}

/** Returns the writes to the keys, or else to the variable, that hold the count. */
function countingWrites(
  reader: Call,
  adds: readonly Call[],
  ledger: Ledger,
): Write[] {
  const answer = sumOf(reader.reply?.value);
  const isPast = ({ moment }: Write) =>
    moment.index <= (reader.end ?? reader.arrival).index;
  const places = new Set([
    ...ledger.writes.filter((write) =>
      adds.some((add) => deltaOf(add) === growthOf(write))
    ),
    ...ledger.during(reader, ledger.reads).filter(({ reply }) =>
      reply.value === answer
    ),
  ].map(({ place }) => place));
  if (ledger.writes.length > 0) {
    return ledger.writes.filter(({ place }) => places.has(place)).filter(
      isPast,
    );
  }
  const [name] = ledger.variablesAfter(reader)
    .find(([, value]) => answer > 0 && sumOf(value) === answer) ?? [];
  return ledger.assignments.filter(({ moment, variable }) =>
    moment.node === reader.arrival.node && variable === name
  ).filter(isPast);
}

/** Returns some additions that have a given sum. */
function batchOf(adds: readonly Call[], sum: number): Call[] | undefined {
  const single = adds.find((add) => deltaOf(add) === sum);
  if (single) return [single];
  const batches = new Map<number, Call[]>([[0, []]]);
  for (const add of adds) {
    for (const [partial, batch] of [...batches]) {
      const next = partial + deltaOf(add);
      if (next <= sum && !batches.has(next)) batches.set(next, [...batch, add]);
    }
  }
  return batches.get(sum);
}

function wrongWrite(
  write: Write,
  adds: readonly Call[],
  isTooHigh: boolean,
  ledger: Ledger,
): DamagingStep | undefined {
  const growth = growthOf(write);
  const repeated = adds.find((add) => deltaOf(add) === growth);
  if (repeated && isTooHigh) {
    return written(
      write,
      `That adds ${growth} again, the delta of ${callName(repeated)}.`,
      "applied-twice",
    );
  }
  const race = isTooHigh ? undefined : overwritten(write, ledger);
  if (race) return race;
  if (growth < 0) {
    return isTooHigh
      ? undefined
      : written(write, "That lowers the count.", "went-back");
  }
  // With several ways to match the additions, an earlier match may be wrong.
  if (batchOf(adds, growth)) return undefined;
  return written(
    write,
    `That adds ${growth}, which is neither a requested delta nor a sum of them.`,
  );
}

function unstored(add: Call, ledger: Ledger): DamagingStep {
  const delta = deltaOf(add);
  const failure = ledger.failures.findLast(({ request, before, moment }) =>
    moment.message.src === add.arrival.node &&
    moment.index > add.arrival.index &&
    sumOf(request.to ?? request.value) - sumOf(request.from ?? before) === delta
  );
  const remark = `, but the stored count lacks its ${delta}`;
  return failure ? failed(failure, add, remark) : discarded(add, ledger) ??
    handled(add, `acknowledged ${callName(add)}${remark}`);
}

/** Finds the assignment that emptied the variable in which an addition waited. */
function discarded(
  add: Call,
  { assignments }: Ledger,
): DamagingStep | undefined {
  const delta = deltaOf(add);
  const buffering = assignments.find((write) =>
    write.moment === add.arrival && growthOf(write) === delta
  );
  const emptying = assignments.find(({ moment, place, after }) =>
    place === buffering?.place && moment.index > add.arrival.index &&
    sumOf(after) < delta
  );
  return emptying && {
    ...written(
      emptying,
      `${
        callName(add)
      } had added ${delta} there, which the stored count lacks.`,
    ),
    evidence: [add.arrival],
  };
}

function unshared(
  add: Call,
  reader: Call,
  ledger: Ledger,
): DamagingStep | undefined {
  const delta = deltaOf(add);
  const later = ledger.transfers.filter((moment) =>
    ledger.sendingOf(moment) >= add.arrival.index
  );
  const carriers = later.filter((moment) => ledger.carries(moment, delta));
  const arrival = carriers.find(({ node, loss, index }) =>
    node === reader.arrival.node && !loss && index < reader.arrival.index
  );
  if (arrival) {
    const text = `${
      actorOf(arrival)
    } brought ${delta} to ${arrival.node}, which later answered ${
      callName(reader)
    } with only ${reader.reply?.value}.`;
    return { moment: arrival, text };
  }
  return carriers.length > 0
    ? undelivered(add, reader, carriers, `with ${delta}`)
    : undelivered(add, reader, later, `sent since ${callName(add)}`);
}

/** Finds the delta whose repeated arrivals account for the excess exactly. */
function redelivered(
  excess: number,
  reader: Call,
  ledger: Ledger,
): DamagingStep | undefined {
  for (const delta of ledger.calls.map(deltaOf)) {
    const copies = ledger.transfers.filter((moment) =>
      moment.node === reader.arrival.node && !moment.loss &&
      ledger.carries(moment, delta)
    );
    if (copies.length < 2 || (copies.length - 1) * delta !== excess) continue;
    const [first, moment] = copies;
    const text = `${
      actorOf(moment)
    } brought ${delta} to ${moment.node} a second time, and the final count there is ${excess} above the acknowledged sum.`;
    return { moment, text, type: "applied-twice", evidence: [first] };
  }
  return undefined;
}
