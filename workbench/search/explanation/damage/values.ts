/**
 * Follows a unique value between the call that wrote it and a call that read.
 *
 * @module
 */
import {
  type Call,
  countIn,
  has,
  isAmbiguous,
  type Ledger,
  type Write,
} from "./ledger.ts";
import {
  actorOf,
  callName,
  type DamagingStep,
  failed,
  handled,
  overwritten,
  show,
  staleRead,
  undelivered,
  written,
} from "./steps.ts";

/** A value, with the call that wrote it. */
export interface Update {
  readonly value: unknown;
  readonly source: Call;
}

/** Returns the write that removed the last copy of a value for good. */
function removalOf(
  value: unknown,
  writes: readonly Write[],
): Write | undefined {
  const copies = writes.reduce(
    (sum, { before, after }) =>
      sum + countIn(after, value) - countIn(before, value),
    0,
  );
  return copies > 0
    ? undefined
    : writes.findLast(({ before, after }) =>
      has(before, value) && after !== undefined && !has(after, value)
    );
}

/** Finds the step because of which the services do not hold a value. */
export function traceUnstored(
  { value, source }: Update,
  ledger: Ledger,
): DamagingStep | undefined {
  const removal = removalOf(value, ledger.writes);
  if (removal) {
    if (isAmbiguous(value) && removal.before === value) return undefined;
    return overwritten(removal, ledger) ??
      written(
        removal,
        `No later write restored ${show(value)}.`,
        "overwritten",
      );
  }
  if (ledger.writes.some(({ after }) => has(after, value))) return undefined;
  const failure = ledger.failures.findLast(({ moment }) =>
    ledger.carries(moment, value)
  );
  return failure && source.reply &&
    failed(failure, source, `, but no write stored ${show(value)}`);
}

/** Finds the step that overwrote a value in a node's variables. */
export function traceReplaced(
  value: unknown,
  reader: Call,
  ledger: Ledger,
): DamagingStep | undefined {
  const { node, index } = reader.end ?? reader.arrival;
  const own = ledger.assignments.filter(({ moment }) =>
    moment.node === node && moment.index <= index
  );
  const removal = removalOf(value, own);
  return removal &&
    written(
      removal,
      `${node} then answered ${callName(reader)}.`,
      "overwritten",
    );
}

/**
 * Finds the step at which a value left its way to a reader.
 *
 * @param result what the reader got instead, such as "without it"
 */
export function traceMissing(
  update: Update,
  reader: Call,
  result: string,
  ledger: Ledger,
): DamagingStep | undefined {
  const { value, source } = update;
  const { node, index } = reader.end ?? reader.arrival;
  const answered = `answered ${callName(reader)} ${result}`;
  const reads = ledger.during(reader, ledger.reads);
  const seen = reads.find(({ reply }) => has(reply.value, value));
  if (seen) {
    return {
      ...handled(
        reader,
        `${answered}, although ${actorOf(seen.moment)} found ${
          show(value)
        } in ${seen.place}`,
      ),
      evidence: [seen.moment],
    };
  }
  const stale = reads.findLast(({ before }) => has(before, value));
  if (stale) return staleRead(stale, reader);
  const unstored = traceUnstored(update, ledger);
  if (unstored) return unstored;
  const write = ledger.writes.find(({ after }) => has(after, value));
  if (write) {
    const early = reads.findLast(({ place }) => place === write.place);
    if (!early) {
      return handled(
        reader,
        `${answered}. Meanwhile it did not read ${write.place}, where ${
          actorOf(write.moment)
        } stored that value`,
      );
    }
    if (early.moment.index > write.moment.index) return undefined;
    const text = `${actorOf(early.moment)} found ${
      show(early.reply.value)
    } in ${write.place}, before ${actorOf(write.moment)} stored ${
      show(value)
    } there. ${node} ${answered}.`;
    return {
      moment: early.moment,
      text,
      isSending: true,
      evidence: [write.moment],
    };
  }
  const carriers = ledger.transfers.filter((moment) =>
    ledger.carries(moment, value)
  );
  const which = `with ${show(value)}${
    ledger.key ? ` for key ${ledger.key}` : ""
  }`;
  const step = undelivered(source, reader, carriers, which) ??
    traceReplaced(value, reader, ledger);
  if (step) return step;
  const [holder] =
    ledger.variablesAfter(reader).find(([, data]) => has(data, value)) ?? [];
  if (holder && !isAmbiguous(value)) {
    return handled(
      reader,
      `${answered}, although its variable ${holder} held ${
        show(value)
      } after that step`,
    );
  }
  const arrival = carriers.find((moment) =>
    moment.node === node && !moment.loss && moment.index <= index
  );
  if (arrival && node !== source.arrival.node) {
    const text = `${actorOf(arrival)} brought ${
      show(value)
    } to ${node}, which later ${answered}.`;
    return { moment: arrival, text };
  }
  return handled(
    ledger.index.nodesWithVariables.has(node) ? source : reader,
    `received ${show(value)} in ${callName(source)}, but ${answered}`,
  );
}

/** Finds the write that stored a second copy of a value beside the first. */
export function traceRepeated(
  value: unknown,
  ledger: Ledger,
): DamagingStep | undefined {
  if (isAmbiguous(value)) return undefined;
  const copies = new Map<string, number>();
  for (const write of [...ledger.writes, ...ledger.assignments]) {
    // Keys that differ only in a number are the slots of one collection.
    const owner = `${write.moment.node} ${write.place.replaceAll(/\d+/g, "")}`;
    const count = (copies.get(owner) ?? 0) + countIn(write.after, value) -
      countIn(write.before, value);
    if (count > 1) {
      return written(
        write,
        `That is a second copy of ${show(value)}.`,
        "applied-twice",
      );
    }
    copies.set(owner, count);
  }
  return undefined;
}

/** Finds the step that gave a reader a value that had to stay private. */
export function traceExposed(
  value: unknown,
  reader: Call,
  remark: string,
  ledger: Ledger,
): DamagingStep | undefined {
  const { node, index } = reader.end ?? reader.arrival;
  const moment = ledger.transfers.find((moment) =>
    moment.node === node && !moment.loss && moment.index <= index &&
    ledger.carries(moment, value)
  );
  if (moment) {
    const text = `${actorOf(moment)} brought ${
      show(value)
    } to ${node}. ${remark}`;
    return { moment, text, type: "exposed", isSending: true };
  }
  const write = [...ledger.writes, ...ledger.assignments].find(({ after }) =>
    has(after, value)
  );
  return write && written(write, remark, "exposed");
}
