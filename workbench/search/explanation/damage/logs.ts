/**
 * Chooses the values to follow for a finding about logs.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { sameJson } from "@glomers/common";
import { isObject } from "@glomers/maelstrom/basics";
import { type Call, has, type Ledger, type Write } from "./ledger.ts";
import {
  callName,
  type DamagingStep,
  failed,
  handled,
  overwritten,
  show,
  staleRead,
  written,
} from "./steps.ts";
import {
  traceMissing,
  traceRepeated,
  traceReplaced,
  traceUnstored,
} from "./values.ts";

const at = (data: unknown, key: unknown): unknown =>
  isObject(data) ? data[`${key}`] : undefined;

/** @param cited the calls that the finding cites */
export function traceLog(
  { type, key, subject }: Finding,
  cited: readonly Call[],
  ledger: Ledger,
): DamagingStep | undefined {
  if (type.includes("commit")) return traceCommit(cited, ledger);
  const value = subject?.value ?? null;
  const source = ledger.calls.find(({ request }) =>
    request.msg === value &&
    (key === undefined || `${request.key}` === `${key}`)
  );
  if (source && /lost|unseen|skip/.test(type)) {
    const { key } = source.request;
    const omits = ({ request, reply }: Call) =>
      request.type === "poll" && reply && !has(reply.msgs, value) &&
      Number(at(request.offsets, key)) <= Number(source.reply?.offset);
    const reader = cited.findLast(omits) ??
      ledger.calls.findLast((call) =>
        omits(call) && call.arrival.index > (source.end?.index ?? Infinity)
      );
    return reader
      ? traceMissing(
        { value, source },
        reader,
        `from offset ${at(reader.request.offsets, key)} without ${show(value)}`,
        ledger.about(key, value),
      )
      : traceUnstored({ value, source }, ledger.about(key, value));
  }
  return (source && type === "duplicate"
    ? traceRepeated(value, ledger)
    : undefined) ??
    traceSharedOffset(cited, ledger) ??
    cited.map(wrongPoll).find(Boolean) ??
    (/duplicate|inconsistent/.test(type)
      ? cited.map((call) => misplaced(call, ledger)).find(Boolean)
      : undefined);
}

/** Describes a send whose message was stored and polled at another offset. */
function misplaced(send: Call, ledger: Ledger): DamagingStep | undefined {
  const { request: { key, msg }, reply } = send;
  const write = ledger.during(send, ledger.writes).find(({ after }) =>
    has(after, msg ?? null)
  );
  if (!reply || !write || !Array.isArray(write.after)) return undefined;
  const position = write.after.indexOf(msg);
  const isPolled = ledger.calls.some(({ reply }) => {
    const entries = at(reply?.msgs, key);
    return Array.isArray(entries) &&
      entries.some((entry) => sameJson(entry, [position, msg]));
  });
  return isPolled && position !== reply.offset
    ? written(
      write,
      `That puts ${show(msg)} at position ${position}, but ${
        callName(send)
      } was acknowledged with offset ${reply.offset}.`,
    )
    : undefined;
}

/** Finds the step because of which two sends got the same offset. */
function traceSharedOffset(
  cited: readonly Call[],
  ledger: Ledger,
): DamagingStep | undefined {
  const sends = Map.groupBy(
    ledger.calls.filter(({ reply }) => reply?.type === "send_ok"),
    ({ request, reply }) => `${request.key} ${reply?.offset}`,
  ).values().find((group) =>
    group.length > 1 && group.some((call) => cited.includes(call))
  );
  if (sends === undefined) return undefined;
  const [first, second] = sends;
  const offset = Number(first.reply?.offset);
  const isClaim = (value: unknown) => value === offset || value === offset + 1;
  const shared = ` with offset ${offset}, which another send also got`;
  const usesService = sends.some((call) =>
    ledger.during(call, ledger.writes).length > 0
  );
  const claims = ledger.writes.filter(({ after }) =>
    typeof after === "number" &&
    !sends.some(({ request }) => request.msg === after)
  );
  const rejected = (isRelevant: (to: unknown, call: Call) => boolean) =>
    sends.toReversed().flatMap((call) =>
      ledger.during(call, ledger.failures).filter(({ request }) =>
        isRelevant(request.to, call)
      )
        .map((failure) => failed(failure, call, shared))
    );
  return [
    ...sends.flatMap((call) => ledger.during(call, claims))
      .filter(({ before, after }) =>
        isClaim(after) && Number(before) >= Number(after)
      )
      .map((write) => overwritten(write, ledger)),
    ...rejected(isClaim),
    ...sends.map((source) =>
      traceUnstored(
        { value: source.request.msg, source },
        ledger.about(source.request.key, source.request.msg),
      )
    ),
    ...rejected((to, { request }) => has(to, request.msg)),
    traceReplaced(
      first.request.msg,
      second,
      ledger.about(first.request.key, first.request.msg),
    ),
  ].find(Boolean) ?? handled(
    second,
    `acknowledged ${
      callName(second)
    } with offset ${offset}, which ${first.arrival.node} also gave to ${
      callName(first)
    }`,
    usesService || first.arrival.node === second.arrival.node
      ? undefined
      : "same-everywhere",
  );
}

/** Describes a reply whose offsets contradict its own request. */
function wrongPoll(call: Call): DamagingStep | undefined {
  for (const [key, entries] of Object.entries(call.reply?.msgs ?? {})) {
    if (!Array.isArray(entries) || !entries.every(Array.isArray)) continue;
    const from = Number(at(call.request.offsets, key));
    const offsets: number[] = entries.map(([offset]) => offset);
    if (offsets.some((offset, i) => offset < (offsets[i - 1] ?? from))) {
      return handled(
        call,
        `answered ${
          callName(call)
        }, which asked for key ${key} from offset ${from}, with the offsets ${
          show(offsets)
        }`,
      );
    }
  }
  return undefined;
}

/** Finds an acknowledged commit that a cited reply falls short of. */
function traceCommit(
  cited: readonly Call[],
  ledger: Ledger,
): DamagingStep | undefined {
  for (const reader of cited.toReversed()) {
    const { request: { keys }, reply, arrival } = reader;
    if (!Array.isArray(keys) || reply === undefined) continue;
    for (const key of keys) {
      const source = ledger.calls.findLast((call) =>
        call.reply?.type === "commit_offsets_ok" && call.end &&
        call.end.index < arrival.index &&
        Number(at(call.request.offsets, key)) >
          Number(at(reply.offsets, key) ?? -1)
      );
      if (source) return traceOffset(key, source, reader, ledger);
    }
  }
  return undefined;
}

function traceOffset(
  key: string,
  source: Call,
  reader: Call,
  ledger: Ledger,
): DamagingStep | undefined {
  const offset = at(source.request.offsets, key);
  const listed = at(reader.reply?.offsets, key);
  const offsetIn = (data: unknown, place: string) =>
    at(data, key) ?? (place.split(/[\W_]+/).includes(key) ? data : undefined);
  const held = ({ before, place }: Write) => {
    const stored = offsetIn(before, place);
    return typeof stored === "number" && stored >= Number(offset);
  };
  const answered = `answered ${callName(reader)} with ${
    show(listed)
  } for key ${key}`;
  const writes = [...ledger.writes, ...ledger.assignments].filter((
    { moment },
  ) =>
    moment.index >= source.arrival.index &&
    moment.index <= (reader.end ?? reader.arrival).index
  );
  const lowering = writes.find((write) =>
    held(write) && offsetIn(write.after, write.place) === listed
  );
  if (lowering) {
    return overwritten(lowering, ledger) ??
      written(
        lowering,
        `${reader.arrival.node} then ${answered}.`,
        "went-back",
      );
  }
  const read = ledger.during(reader, ledger.reads).findLast(held);
  if (read?.moment.message.staleness) return staleRead(read, reader);
  if (read) {
    return handled(
      reader,
      `${answered}, although ${read.place} held ${show(read.before)}`,
    );
  }
  const store = writes.find(({ after, place }) =>
    offsetIn(after, place) === offset
  );
  if (store) {
    return written(store, `${reader.arrival.node} nevertheless ${answered}.`);
  }
  const failure = ledger.during(source, ledger.failures)
    .findLast(({ request, place }) =>
      offsetIn(request.to ?? request.value, place) === offset
    );
  const remark = `, and ${reader.arrival.node} later ${answered}`;
  if (failure) return failed(failure, source, remark);
  return ledger.during(source, ledger.writes).length > 0 ? undefined : handled(
    source,
    `acknowledged offset ${offset} in ${
      callName(source)
    } without having written to a service${remark}`,
  );
}
