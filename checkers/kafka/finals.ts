/**
 * Checks that every node eventually returns every message. Jepsen only requires
 * that some client polled each message, so it detects neither a node that lacks
 * the messages of others nor a log that loses messages after returning them.
 *
 * @module
 */

import { type Op, who } from "../history.ts";
import { type Integer, successor } from "../util/integers.ts";
import { type Anomalies, Status } from "../findings/anomalies.ts";
import { isFinal } from "./commits.ts";
import {
  assigns,
  type Call,
  type Logs,
  NONE,
  seeksToBeginning,
} from "./logs.ts";
import { capital, counted, seconds } from "../findings/words.ts";
import { type Describer } from "./descriptions.ts";
import { type Formatter } from "./words.ts";

/** The number of consecutive empty polls after which a node has no more messages. */
const MIN_EMPTY_POLLS = 5;
/** The time in ns that those polls must span. A node may lag or rotate among keys. */
const MIN_WAIT = 3e9;

/** The progress of a client in the final phase. */
interface Reader {
  /** The offset of the next poll of each key. */
  readonly positions: Map<number, Integer>;
  /** The polls since the last one that returned a message. */
  empty: Call[];
}

export function findMissingAtNodes(
  logs: Logs,
  format: Formatter,
  describer: Describer,
  anomalies: Anomalies,
): void {
  const readers = new Map<Op["process"], Reader>();
  /** The index of the first final invocation. */
  let settled = Infinity;
  for (const event of logs.events.view()) {
    const call = logs.calls[event < 0 ? ~event : event];
    if (isFinal(call)) settled = Math.min(settled, call.invocation.index);
    // The client is replaced by a new one, which starts again.
    if (call.status === Status.info) readers.delete(call.op.process);
    if (event >= 0 || call.status !== Status.ok) continue;
    if (assigns(call.op.f)) {
      // A final assign only queries committed offsets and keeps the positions.
      if (!isFinal(call)) assign(call);
    } else if (isFinal(call)) poll(call);
  }
  for (const reader of readers.values()) judge(reader);

  function assign({ op }: Call): void {
    const { process, value } = op;
    readers.delete(process);
    if (!seeksToBeginning(op) || !Array.isArray(value)) return;
    readers.set(process, {
      positions: new Map(
        value.map((name): [number, Integer] => [logs.find(`${name}`), 0]),
      ),
      empty: [],
    });
  }

  function poll(call: Call): void {
    const reader = readers.get(call.op.process);
    if (reader === undefined) return;
    let isEmpty = true;
    for (let r = call.firstRun; r < call.endRun; r++) {
      if (logs.runEnd[r] === -Infinity) continue;
      isEmpty = false;
      reader.positions.set(logs.runKey.at(r), successor(logs.runEnd[r]));
    }
    if (isEmpty) reader.empty.push(call);
    else reader.empty = [];
  }

  function judge({ positions, empty }: Reader): void {
    const first = empty[0];
    const last = empty[empty.length - 1];
    if (empty.length < MIN_EMPTY_POLLS) return;
    if (last.op.time - first.invocation.time < MIN_WAIT) return;
    for (const [key, position] of positions) {
      if (key === NONE) continue;
      const missing = [...logs.log(key).subarray(logs.placeOf(key, position))]
        .filter((e) => wasKnown(logs.messageAt.at(e)));
      if (missing.length === 0) continue;
      anomalies.add("unseen-at-node", () => ({
        key: logs.keys[key],
        position,
        count: missing.length,
        op: last.op.index,
        describe: () => describer.missingAtNode(missing[0], empty),
        explanation: `${capital(who(last.op))} polled ` +
          `${format.key(key)} from offset ${position} and got nothing, ` +
          `${empty.length} times from ${seconds(first.invocation)} to ` +
          `${seconds(last.op)}, op ${last.op.index}. ` +
          `${counted(missing.length, "message")} from that offset on ` +
          `had been polled earlier.\n` +
          format.excerpt(key, [logs.rankAt(missing[0])]),
      }));
    }
  }

  /** Checks whether a message was polled before the final phase. */
  function wasKnown(message: number): boolean {
    const reader = logs.reader[message];
    return reader !== NONE && logs.calls[reader].op.index < settled;
  }
}
