/**
 * Replays the commits of a history, to pair each committed offset that a node
 * reported with the commits that preceded it. `commits.ts` checks the pairs.
 *
 * @module
 */

import { type Integer, isInteger } from "@glomers/common";
import { Status } from "../../findings/anomalies.ts";
import { type Op } from "../../history/history.ts";
import { assigns, isFinal, type KafkaCall, type Logs, NONE } from "./logs.ts";

/** The highest offset of a key that some call committed. */
export interface Commit {
  readonly offset: Integer;
  readonly call: KafkaCall;
}

/**
 * An array of commits, indexed by the numeric ID that `Logs` gives each key.
 */
type Commits = Commit[];

/** The commits of a key that precede the invocation of an assign. */
interface PriorCommits {
  /** The highest commit that any node had acknowledged. */
  readonly acknowledged?: Commit;
  /** The highest commit that the queried node had acknowledged or reported. */
  readonly knownHere?: Commit;
}

/** The committed offset that a node reported for one key of an assign. */
export interface OffsetReport {
  readonly call: KafkaCall;
  readonly key: string;
  /** The reported offset, or `NONE` if the reply had none. */
  readonly offset: Integer;
  readonly prior: PriorCommits;
  /** The highest commit that the node had acknowledged before its reply. */
  readonly acknowledgedHere?: Commit;
  /** The highest commit that was acknowledged before the final phase. */
  readonly settled?: Commit;
  /** The range of offsets that clients had tried to commit, or `NONE`. */
  readonly lowestTried: Integer;
  readonly highestTried: Integer;
}

/** Calls `visit` for each reported offset, in the order of the replies. */
export function forEachOffsetReport(
  logs: Logs,
  visit: (report: OffsetReport) => void,
): void {
  const tracker = new CommitTracker(logs);
  for (const event of logs.events.view()) {
    const isInvocation = event >= 0;
    const call = logs.calls[isInvocation ? event : ~event];
    if (isFinal(call)) tracker.enterFinalPhase();
    const isAssign = assigns(call.op.f);
    if (isInvocation) {
      if (isAssign) tracker.beginAssign(call);
      else tracker.beginCommit(call);
    } else if (call.status === Status.ok) {
      if (isAssign) tracker.completeAssign(call).forEach(visit);
      else tracker.completeCommit(call);
    }
  }
}

/** The commits up to some event of a history. */
class CommitTracker {
  readonly #logs: Logs;
  readonly #lowestTried: Integer[] = [];
  readonly #highestTried: Commits = [];
  readonly #acknowledged: Commits = [];
  /** The commits that each node acknowledged. */
  readonly #acknowledgedAt = new Map<string, Commits>();
  /** The commits that each node either acknowledged or reported. */
  readonly #knownAt = new Map<string, Commits>();
  /** The commits that precede each assign in flight, by the name of the key. */
  readonly #prior = new Map<KafkaCall, ReadonlyMap<string, PriorCommits>>();
  /** The commits that were acknowledged before the first final operation. */
  #settled: Commits | undefined;

  constructor(logs: Logs) {
    this.#logs = logs;
  }

  enterFinalPhase(): void {
    this.#settled ??= this.#acknowledged.slice();
  }

  beginCommit(call: KafkaCall): void {
    const offsetsOf = call.status === Status.ok ? committedBy : triedBy;
    for (const [key, offset] of offsetsOf(this.#logs, call)) {
      raise(this.#highestTried, key, offset, call);
      if (offset < (this.#lowestTried[key] ?? Infinity)) {
        this.#lowestTried[key] = offset;
      }
    }
  }

  completeCommit(call: KafkaCall): void {
    for (const [key, offset] of committedBy(this.#logs, call)) {
      raise(this.#acknowledged, key, offset, call);
      raise(atNode(this.#acknowledgedAt, call.op), key, offset, call);
      raise(atNode(this.#knownAt, call.op), key, offset, call);
    }
  }

  beginAssign(call: KafkaCall): void {
    const known = atNode(this.#knownAt, call.op);
    const prior = new Map<string, PriorCommits>();
    for (const name of keysOf(call.op)) {
      const key = this.#logs.find(name);
      prior.set(name, {
        acknowledged: this.#acknowledged[key],
        knownHere: known[key],
      });
    }
    this.#prior.set(call, prior);
  }

  /** Records the offsets that a node reported, and returns them. */
  completeAssign(call: KafkaCall): OffsetReport[] {
    const prior = this.#prior.get(call);
    this.#prior.delete(call);
    const known = atNode(this.#knownAt, call.op);
    const acknowledged = atNode(this.#acknowledgedAt, call.op);
    const reports: OffsetReport[] = [];
    for (const [name, offset] of reportedBy(call)) {
      const key = this.#logs.find(name);
      if (key !== NONE) raise(known, key, offset, call);
      reports.push({
        call,
        key: name,
        offset,
        prior: prior?.get(name) ?? {},
        acknowledgedHere: acknowledged[key],
        settled: this.#settled?.[key],
        lowestTried: this.#lowestTried[key] ?? NONE,
        highestTried: this.#highestTried[key]?.offset ?? NONE,
      });
    }
    return reports;
  }
}

/** Records a commit if it is the highest of its key. */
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
 * Returns the commits recorded for the node that handled an operation, or an
 * empty list if that node is unknown.
 */
function atNode(nodes: Map<string, Commits>, op: Op): Commits {
  const { node } = op;
  return node === undefined
    ? []
    : nodes.getOrInsertComputed(node, (): Commits => []);
}

/**
 * Yields the offsets that a call committed. A client commits everything that
 * it polls.
 */
function* committedBy(
  logs: Logs,
  call: KafkaCall,
): Iterable<[key: number, offset: Integer]> {
  for (let r = call.firstRun; r < call.endRun; r++) {
    if (logs.runIsSend.at(r) || logs.runEnd.at(r) === -Infinity) continue;
    yield [logs.runKey.at(r), logs.runEnd.at(r)];
  }
}

/** Yields the offsets that an unsuccessful call tried to commit. */
function* triedBy(
  logs: Logs,
  { op }: KafkaCall,
): Iterable<[key: number, offset: Integer]> {
  const { commit } = op;
  if (typeof commit !== "object" || commit === null) return;
  for (const [name, offset] of Object.entries(commit)) {
    const key = logs.find(name);
    if (isInteger(offset) && key !== NONE) yield [key, offset];
  }
}

/** Yields the offset that an assign received for each key, or `NONE`. */
function* reportedBy(
  { op }: KafkaCall,
): Iterable<[name: string, offset: Integer]> {
  const { committed } = op;
  if (typeof committed !== "object" || committed === null) return;
  const offsets = new Map<string, unknown>(Object.entries(committed));
  for (const name of keysOf(op)) {
    const offset = offsets.get(name) ?? NONE;
    if (isInteger(offset)) yield [name, offset];
  }
}

function keysOf({ value }: Op): string[] {
  return Array.isArray(value) ? value.map(String) : [];
}
