/**
 * Checks committed offsets, which Jepsen ignores. A client that starts
 * consuming a key at its committed offset must not miss any message.
 *
 * By default the requirement is weak: at the end of the run, a node that
 * acknowledged commits must return some offset that was committed. The node may
 * return the most recently committed offset instead of the highest, and it need
 * not know of commits made at other nodes. The default is this weak because
 * many node programs store offsets in the sequentially consistent seq-kv
 * service, or overwrite a higher offset with a lower one. If `checkConvergence`
 * is set, every node must return the highest committed offset at the end, and
 * the offset that a node reports must never decrease. `sharedCommits` only
 * requires every node to return some committed offset at the end.
 *
 * An `assign` operation assigns keys to a client and queries their committed
 * offsets. If it succeeds, it records the node's reply in `committed`. An
 * unsuccessful poll records the offsets that it tried to commit in `commit`.
 * Operations marked `final` begin after the nodes have had time to recover from
 * the faults.
 *
 * @module
 */

import { type Op } from "../history.ts";
import {
  capital,
  countLeading,
  type Integer,
  isInteger,
} from "@glomers/common";
import { type Anomalies, Status } from "../findings/anomalies.ts";
import { assigns, type KafkaCall, type Logs, NONE } from "./logs.ts";
import { type Description } from "../findings/finding.ts";
import { say } from "../findings/sentence.ts";
import { nameOf } from "../findings/words.ts";
import { offsetStep } from "./steps.ts";
import { type Formatter } from "./words.ts";
import { inHistoryOrder } from "../findings/steps.ts";

/** The highest offset of a key that some call committed. */
interface Commit {
  readonly offset: Integer;
  readonly call: KafkaCall;
}

/**
 * An array of commits, indexed by the numeric ID that `Logs` gives each key.
 */
type Commits = Commit[];

/** The commits that precede the invocation of an assign. */
interface Known {
  /** The commits that any node had acknowledged, by key. */
  readonly acknowledged: ReadonlyMap<string, Commit>;
  /** The commits that the queried node had acknowledged or reported. */
  readonly here: ReadonlyMap<string, Commit>;
}

/** @returns the number of reported offsets that were compared with a due commit */
export function findCommitAnomalies(
  logs: Logs,
  format: Formatter,
  anomalies: Anomalies,
  checkConvergence: boolean,
  sharedCommits: boolean,
): number {
  let compared = 0;
  const asked: Commits = [];
  // The lowest offset that any client tried to commit, for each key.
  const lowest: Integer[] = [];
  const acknowledged: Commits = [];
  // For each node, the commits that it acknowledged, and the commits that it
  // either acknowledged or reported.
  const acknowledgedAt = new Map<string, Commits>();
  const knownAt = new Map<string, Commits>();
  const known = new Map<KafkaCall, Known>();
  // The commits that were acknowledged before the first final operation.
  let settled: readonly Commit[] | undefined;
  for (const event of logs.events.view()) {
    const call = logs.calls[event < 0 ? ~event : event];
    if (isFinal(call)) settled ??= acknowledged.slice();
    const isAssign = assigns(call.op.f);
    const isOk = call.status === Status.ok;
    if (event >= 0) {
      if (isAssign) {
        known.set(call, {
          acknowledged: snapshot(acknowledged, call.op),
          here: snapshot(at(knownAt, call.op), call.op),
        });
      } else {
        for (const [key, offset] of isOk ? committedBy(call) : triedBy(call)) {
          raise(asked, key, offset, call);
          if (!(lowest[key] <= offset)) lowest[key] = offset;
        }
      }
    } else if (isOk) {
      if (isAssign) {
        checkCall(call, known.get(call));
        known.delete(call);
      } else {
        for (const [key, offset] of committedBy(call)) {
          raise(acknowledged, key, offset, call);
          raise(at(acknowledgedAt, call.op), key, offset, call);
          raise(at(knownAt, call.op), key, offset, call);
        }
      }
    }
  }
  return compared;

  function raise(
    commits: Commits,
    key: number,
    offset: Integer,
    call: KafkaCall,
  ): void {
    if (offset <= (commits[key]?.offset ?? -Infinity)) return;
    commits[key] = { offset, call };
  }

  /**
   * Yields the offsets that a call committed. A client commits everything that
   * it polls.
   */
  function* committedBy(
    call: KafkaCall,
  ): Iterable<[key: number, offset: Integer]> {
    for (let r = call.firstRun; r < call.endRun; r++) {
      if (logs.runIsSend.at(r) || logs.runEnd.at(r) === -Infinity) continue;
      yield [logs.runKey.at(r), logs.runEnd.at(r)];
    }
  }

  function* triedBy(
    { op }: KafkaCall,
  ): Iterable<[key: number, offset: Integer]> {
    const { commit } = op;
    if (typeof commit !== "object" || commit === null) return;
    for (const [name, offset] of Object.entries(commit)) {
      const key = logs.find(name);
      if (isInteger(offset) && key !== NONE) yield [key, offset];
    }
  }

  /**
   * Returns the commits recorded for the node that handled an operation, or an
   * empty list if that node is unknown.
   */
  function at(nodes: Map<string, Commits>, op: Op): Commits {
    const { node } = op;
    return node === undefined
      ? []
      : nodes.getOrInsertComputed(node, (): Commits => []);
  }

  function snapshot(commits: Commits, op: Op): ReadonlyMap<string, Commit> {
    return new Map(
      keysOf(op).flatMap((name) => {
        const commit = commits[logs.find(name)];
        return commit === undefined ? [] : [[name, commit]];
      }),
    );
  }

  /**
   * Returns the commit that a final assign must reflect, together with the
   * lowest offset that the assign may report.
   */
  function dueOf(call: KafkaCall, key: number): [Commit, Integer] | undefined {
    if (!isFinal(call)) return undefined;
    const commit = checkConvergence || sharedCommits
      ? settled?.[key]
      : at(acknowledgedAt, call.op)[key];
    if (commit === undefined) return undefined;
    return [commit, checkConvergence ? commit.offset : lowest[key]];
  }

  function checkCall(call: KafkaCall, before?: Known): void {
    const { op } = call;
    const { committed } = op;
    if (typeof committed !== "object" || committed === null) return;
    const offsets = new Map<string, unknown>(Object.entries(committed));
    const here = at(knownAt, op);
    for (const key of keysOf(op)) {
      const offset = offsets.get(key) ?? NONE;
      if (!isInteger(offset)) continue;
      const number = logs.find(key);
      if (number !== NONE) raise(here, number, offset, call);
      const description = () =>
        `${capital(format.whoAndWhen(op))}, got ` +
        (offset === NONE ? "no committed offset" : `offset ${offset}`) +
        ` for key "${key}"`;
      const due = dueOf(call, number);
      const earlier = before?.acknowledged.get(key);
      const mine = before?.here.get(key);
      if (due || checkConvergence && mine) compared++;
      if (due && due[1] > offset) {
        const [commit, least] = due;
        anomalies.add("lost-commit", () => ({
          key,
          offset,
          committed: least,
          ops: [commit.call.op.index, op.index],
          describe: () => describeOffsets(key, commit, { call, offset }),
          explanation: `${description()} in the final phase, although ` +
            `${format.whoAndWhen(commit.call.op)}, had committed ` +
            `${commit.offset}` +
            (checkConvergence
              ? "."
              : `, and no client had committed an offset below ${least}.`),
        }));
      } else if (checkConvergence && mine && mine.offset > offset) {
        anomalies.add("nonmonotonic-commit", () => ({
          key,
          offset,
          committed: mine.offset,
          ops: [mine.call.op.index, op.index],
          describe: () => describeOffsets(key, mine, { call, offset }),
          explanation:
            `${description()}, although ${format.whoAndWhen(mine.call.op)}, ` +
            (assigns(mine.call.op.f) ? "had received " : "had committed ") +
            `${mine.offset} at the same node.`,
        }));
      } else if (earlier && earlier.offset > offset) {
        anomalies.add("stale-commit", () => ({
          key,
          offset,
          committed: earlier.offset,
          ops: [earlier.call.op.index, op.index],
          describe: () => describeOffsets(key, earlier, { call, offset }),
          explanation: `${description()}, although ` +
            `${format.whoAndWhen(earlier.call.op)}, had ` +
            `committed ${earlier.offset}.`,
        }));
      }
      const highest = asked[number]?.offset ?? NONE;
      const skipped = missed(key, highest, offset);
      if (skipped === NONE) continue;
      anomalies.add("commit-skip", () => ({
        key,
        offset,
        committed: highest === NONE ? null : highest,
        op: op.index,
        describe: () => ({
          headline: say`The committed offset of ${
            nameOf(key)
          } is ${`${offset}`}, but no client had committed such a high offset`,
          steps: [offsetStep(call, key, offset)],
        }),
        explanation: `${description()}, although ` +
          (highest === NONE
            ? "no client had committed an offset"
            : `the highest committed offset was ${highest}`) +
          `. A client that starts at ${offset} misses ` +
          `${format.message(logs.messageAt.at(skipped))} at offset ` +
          `${logs.offsetAt[skipped]}.\n` +
          format.excerpt(number, [logs.rankAt(skipped)]),
      }));
    }
  }

  /**
   * Finds a log entry whose offset is greater than `committed` and less than
   * `start`.
   */
  function missed(name: string, committed: Integer, start: Integer): number {
    const key = logs.find(name);
    if (key === NONE) return NONE;
    const log = logs.log(key);
    const place = countLeading(
      log.length,
      (i) => logs.offsetAt[log[i]] <= committed,
    );
    const isMissed = place < log.length && logs.offsetAt[log[place]] < start;
    return isMissed ? log[place] : NONE;
  }
}

/** Describes a reported offset that is lower than an earlier one. */
function describeOffsets(
  key: string,
  earlier: Commit,
  reply: Commit,
): Description {
  const node = reply.call.op.node ?? "A node";
  const offset = reply.offset === NONE
    ? "no committed offset"
    : `committed offset ${reply.offset}`;
  const verb = assigns(earlier.call.op.f) ? "reported" : "committed";
  return {
    headline: say`${node} reported ${offset} for ${
      nameOf(key)
    }, after offset ${`${earlier.offset}`} had been ${verb}`,
    steps: inHistoryOrder(
      [earlier, reply].map(({ call, offset }) => offsetStep(call, key, offset)),
    ),
  };
}

/**
 * Checks whether a call belongs to the final phase, which begins once the nodes
 * have had time to recover from the faults.
 */
export function isFinal({ invocation }: KafkaCall): boolean {
  return invocation.final === true;
}

function keysOf({ value }: Op): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}
