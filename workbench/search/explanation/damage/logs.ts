/**
 * Finds the step that lost a message of a log or gave it a wrong offset.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { FIRST_PROBE_VALUE } from "@glomers/cluster/workloads";
import { isObject } from "@glomers/maelstrom/basics";
import { type ClientCall, has, type Ledger } from "./ledger.ts";
import {
  actorOf,
  callName,
  type DamagingStep,
  failed,
  followedBy,
  handled,
  lostUpdate,
  replaced,
  show,
  staleRead,
} from "./steps.ts";

const at = (data: unknown, key: unknown): unknown =>
  isObject(data) ? data[`${key}`] : undefined;

/** Outside a plain list, a small number could be an offset or a version. */
const holds = (data: unknown, { request: { msg } }: ClientCall): boolean =>
  Number(msg) >= FIRST_PROBE_VALUE
    ? has(data, msg)
    : Array.isArray(data) && data.includes(msg);

/** @param cited the calls that the finding cites */
export function traceLog(
  { type, key, subject }: Finding,
  cited: readonly ClientCall[],
  ledger: Ledger,
): DamagingStep | undefined {
  if (type.includes("commit")) return undefined;
  if (type.includes("nonmonotonic-poll")) {
    return cited.map(wrongPoll).find(Boolean);
  }
  const sends = ledger.calls.filter(({ request, reply }) =>
    reply?.type === "send_ok" &&
    (key === undefined || `${request.key}` === `${key}`)
  );
  if (/lost|unseen|skip/.test(type)) {
    const send = sends.find(({ request }) => request.msg === subject?.value);
    return send &&
      (unstored(send, ledger) ??
        cited.map((poll) => omitted(send, poll, ledger)).findLast(Boolean));
  }
  if (type !== "inconsistent-offsets") return undefined;
  const rivals = Map.groupBy(
    sends,
    ({ request, reply }) => `${request.key} ${reply?.offset}`,
  )
    .values().find((group) =>
      group.length > 1 && group.some((call) => cited.includes(call))
    );
  return rivals &&
    (sharedOffset(rivals, ledger) ??
      rivals.map((send) => unstored(send, ledger)).find(Boolean));
}

/** Finds the step because of which no service holds an acknowledged message. */
function unstored(send: ClientCall, ledger: Ledger): DamagingStep | undefined {
  const { msg } = send.request;
  if (ledger.isStored(msg)) return undefined;
  const store = ledger.updatesDuring(send).find(({ value }) =>
    holds(value, send)
  );
  const removal = ledger.stores.updates.findLast(({ location, previous }) =>
    location === store?.location && holds(previous?.value, send)
  );
  const basis = removal && ledger.bases.outdatedOf(removal);
  const failure = ledger.failures.find(({ value, reply }) =>
    reply.ended === send.end?.index && holds(value, send)
  );
  const step = removal
    ? basis ? lostUpdate(removal, basis) : replaced(removal)
    : failure && failed(failure, send);
  return step &&
    followedBy(
      step,
      `In the end, no key held the message ${show(msg)} of ${callName(send)}.`,
      send.arrival,
    );
}

/** Explains a poll that read the key in which a message was, but lacks it. */
function omitted(
  send: ClientCall,
  poll: ClientCall,
  ledger: Ledger,
): DamagingStep | undefined {
  const { key, msg } = send.request;
  const entries = at(poll.reply?.msgs, key) ?? [];
  const isDue = poll.reply?.type === "poll_ok" &&
    Number(at(poll.request.offsets, key)) <= Number(send.reply?.offset);
  if (
    !isDue || !Array.isArray(entries) ||
    entries.some((entry) => entry?.[1] === msg)
  ) return undefined;
  const store = ledger.updatesDuring(send).find(({ value }) =>
    holds(value, send)
  );
  const reads = ledger.readsDuring(poll).filter(({ location }) =>
    location === store?.location
  );
  // Of several reads, some may belong to other handlers.
  if (reads.length !== 1 || !holds(reads[0].previous?.value, send)) {
    return undefined;
  }
  const [read] = reads;
  const answered = `answered ${callName(poll)} without ${
    show(msg)
  } for key ${key}`;
  return holds(read.value, send)
    ? handled(
      poll,
      `${answered}, although ${actorOf(read)} had returned it`,
      read,
    )
    : followedBy(
      staleRead(read),
      `${poll.arrival.node} ${answered}.`,
      poll.arrival,
    );
}

/** Finds the step because of which two sends got the same offset. */
function sharedOffset(
  [first, second]: readonly ClientCall[],
  ledger: Ledger,
): DamagingStep | undefined {
  const offset = Number(first.reply?.offset);
  const shared = `acknowledged ${
    callName(second)
  } with offset ${offset}, which ${first.arrival.node} also gave to ${
    callName(first)
  }`;
  // With replication, the reply may merely follow from an earlier mistake.
  if (ledger.isLocal) {
    return {
      ...handled(second, shared, first.arrival),
      ...first.arrival.node !== second.arrival.node &&
        { type: "same-everywhere" },
    };
  }
  for (
    const write of [first, second].flatMap((send) => ledger.updatesDuring(send))
  ) {
    const [before, after] = [write.previous?.value, write.value];
    const basis = ledger.bases.outdatedOf(write);
    if (
      basis && before === after && (after === offset || after === offset + 1)
    ) {
      return followedBy(
        lostUpdate(write, basis),
        `${second.arrival.node} ${shared}.`,
        first.arrival,
        second.arrival,
      );
    }
  }
  return undefined;
}

/** Describes a reply whose offsets contradict its own request. */
function wrongPoll(call: ClientCall): DamagingStep | undefined {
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
