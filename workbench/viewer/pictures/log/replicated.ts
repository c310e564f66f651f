/**
 * Compares the copies of a replicated log, such as Raft's, that the nodes
 * revealed.
 *
 * @module
 */
import { type RunDocument } from "@glomers/analysis";
import { type LogChange, type LogEntry } from "@glomers/cluster";
import { ClusterStates } from "../../ring/state.ts";
import {
  type EntryState,
  type LogCallout,
  type LogsNow,
  type NodeLog,
} from "./logs_now.ts";
import { isSameEntry, type LogState, LogTimeline } from "./timeline.ts";

/** The first occasion on which a node considered an entry committed. */
interface Commit {
  readonly entry: LogEntry;
  readonly node: string;
  readonly time: number;
}

const ROLES: ReadonlyMap<string | undefined, string> = new Map([
  ["leader", "Leader"],
  ["candidate", "Candidate"],
  ["follower", "Follower"],
]);

export class ReplicatedLogs {
  readonly #timelines = new Map<string, LogTimeline>();
  /** The entries committed at each index. A correct run has at most one. */
  readonly #commits = new Map<number, Commit[]>();
  /** The changes that raised the cluster's highest commit index. */
  readonly #advances: LogChange[] = [];
  /** The changes that showed a leader of a higher term than any before. */
  readonly #elections: LogChange[] = [];
  #start = 1;
  #reportsCommits = false;

  constructor(
    private readonly run: RunDocument,
    changes: readonly LogChange[],
  ) {
    const previous = new Map<string, LogChange>();
    for (const change of changes) {
      const { node, first, commit, role, term = 0 } = change;
      this.#timelines.getOrInsertComputed(node, () => new LogTimeline())
        .add(change);
      this.#start = Math.min(this.#start, first);
      this.#reportsCommits ||= commit !== undefined;
      this.#addCommits(change, previous.get(node)?.commit ?? 0);
      previous.set(node, change);
      const latestTerm = this.#elections.at(-1)?.term ?? 0;
      if (role === "leader" && term > latestTerm) this.#elections.push(change);
    }
  }

  #addCommits(change: LogChange, previousCommit: number): void {
    const { node, time, commit = 0, first } = change;
    const log = this.#timelines.get(node)?.at(time);
    if (log === undefined) return;
    if (commit > (this.#advances.at(-1)?.commit ?? 0)) {
      this.#advances.push(change);
    }
    const from = Math.max(first, Math.min(change.from, previousCommit + 1));
    for (let index = from; index <= Math.min(commit, log.end - 1); index++) {
      const entry = log.at(index)?.entry;
      if (entry === undefined || this.#commitOf(index, entry, time)) continue;
      this.#commits.getOrInsert(index, []).push({ entry, node, time });
    }
  }

  #commitOf(index: number, entry: LogEntry, time: number): Commit | undefined {
    return this.#commits.get(index)
      ?.find((commit) =>
        commit.time <= time && isSameEntry(commit.entry, entry)
      );
  }

  at(time: number): LogsNow {
    const states = this.run.nodes.flatMap((node) =>
      this.#timelines.get(node)?.at(time) ?? []
    );
    const isPast = (change: LogChange) => change.time <= time;
    const leaderTerm = this.#elections.findLast(isPast)?.term ?? 0;
    const { nodes } = ClusterStates.of(this.run).at(time);
    const leads = ({ node, role, term = leaderTerm }: LogState) =>
      role === "leader" && term >= leaderTerm && nodes.get(node)?.is !== "down";
    const reference = states.find(leads) ?? mostUpToDate(states);
    const logs = this.run.nodes.map((node): NodeLog => {
      const state = states.find((state) => state.node === node);
      const isLeader = state !== undefined && leads(state);
      const isDeposed = state?.role === "leader" && !isLeader;
      return {
        node,
        role: isDeposed ? "Old leader" : ROLES.get(state?.role),
        isLeader,
        term: state?.term,
        first: state?.first ?? this.#start,
        end: state?.end ?? this.#start,
        at: (index) => {
          const entry = state?.at(index)?.entry;
          return entry &&
            { ...entry, state: this.#stateOf(index, entry, reference, time) };
        },
      };
    });
    const commit = this.#advances.findLast(isPast)?.commit;
    const referenceLog = logs.find(({ node }) => node === reference?.node);
    const callout = reference &&
      this.#findProblem(states, reference, leads(reference), time);
    return {
      unit: "index",
      start: this.#start,
      nameOf: String,
      logs,
      reference: referenceLog,
      commit,
      callout,
      caption: "Each node’s log, as the program reveals it",
      legend: {
        settled: this.#reportsCommits ? "Committed" : "Stored",
        pending: "Not yet committed",
        wrong: describeWrong(referenceLog, callout),
      },
    };
  }

  #stateOf(
    index: number,
    entry: LogEntry,
    reference: LogState | undefined,
    time: number,
  ): EntryState {
    const expected = reference?.at(index)?.entry;
    if (expected !== undefined && !isSameEntry(entry, expected)) return "wrong";
    const isSettled = !this.#reportsCommits ||
      this.#commitOf(index, entry, time) !== undefined;
    return isSettled ? "settled" : "pending";
  }

  /**
   * Finds the lowest index at which the logs differ or lost a committed entry.
   */
  #findProblem(
    states: readonly LogState[],
    reference: LogState,
    isLeader: boolean,
    time: number,
  ): LogCallout | undefined {
    const from = Math.min(...states.map(({ first }) => first));
    const end = Math.max(...states.map(({ end }) => end));
    // The loop includes `end`, where a lost entry may have had no replacement.
    for (let index = from; index <= end; index++) {
      const problem = this.#findLoss(states, index, time) ??
        findDivergence(states, reference, isLeader, index);
      if (problem !== undefined) return problem;
    }
    return undefined;
  }

  #findLoss(
    states: readonly LogState[],
    index: number,
    time: number,
  ): LogCallout | undefined {
    const mayHold = (state: LogState, entry: LogEntry): boolean => {
      const held = state.at(index)?.entry;
      return held === undefined
        ? index < state.first
        : isSameEntry(held, entry);
    };
    const lost = this.#commits.get(index)?.find((commit) =>
      commit.time <= time &&
      !states.some((state) => mayHold(state, commit.entry))
    );
    if (lost === undefined) return undefined;
    const { node, entry } = lost;
    const current = states.find((state) => state.node === node)?.at(index);
    const outcome = current === undefined
      ? "No node has it now."
      : `It was overwritten with ${nameOf(current.entry)}.`;
    return {
      type: "lost",
      node,
      position: index,
      title: `The committed entry at index ${index} was lost`,
      text: `${node} had committed ${nameOf(entry)}. ${outcome}`,
    };
  }
}

function findDivergence(
  states: readonly LogState[],
  reference: LogState,
  isLeader: boolean,
  index: number,
): LogCallout | undefined {
  // If the reference log lacks the index, compare the other logs.
  const holders = [reference, ...states].flatMap((state) => {
    const entry = state.at(index)?.entry;
    return entry === undefined ? [] : [{ state, entry }];
  });
  const [expected] = holders;
  const differing = holders
    .filter(({ entry }) => !isSameEntry(entry, expected.entry));
  if (differing.length === 0) return undefined;
  const hasCommitted = ({ commit = 0 }: LogState) => commit >= index;
  const marked = differing.find(({ state }) => hasCommitted(state)) ??
    differing[0];
  const describe = ({ state, entry }: typeof marked): string =>
    `${hasCommitted(state) ? "committed" : "has"} ${nameOf(entry)}`;
  const other = isLeader && expected.state === reference
    ? `The leader, ${reference.node},`
    : expected.state.node;
  return {
    type: "diverged",
    node: marked.state.node,
    position: index,
    title: `The logs diverge at index ${index}`,
    text: `${marked.state.node} ${describe(marked)}. ` +
      `${other} ${describe(expected)}.`,
  };
}

/** Returns the legend's text for the entries that are marked as wrong. */
function describeWrong(
  reference: NodeLog | undefined,
  callout: LogCallout | undefined,
): string {
  if (callout?.type === "lost") return "Lost or conflicting entry";
  return reference?.isLeader
    ? "Conflicts with the leader’s log"
    : `Conflicts with the log of ${reference?.node}`;
}

/** Names an entry in a sentence. */
function nameOf({ label, term }: LogEntry): string {
  return term === undefined ? `“${label}”` : `“${label}” from term ${term}`;
}

/** Returns the log that Raft considers most up to date (section 5.4.1). */
function mostUpToDate(states: readonly LogState[]): LogState | undefined {
  const lastTerm = (state: LogState) =>
    state.at(state.end - 1)?.entry.term ?? 0;
  return states.toSorted((a, b) => lastTerm(b) - lastTerm(a) || b.end - a.end)
    .at(0);
}
