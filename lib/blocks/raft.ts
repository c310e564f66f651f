/**
 * Raft: a log on a majority of the nodes, which all nodes apply in the same
 * order.
 *
 * @module
 */
import { type Disk } from "../disk.ts";
import { ErrorCode, RpcError } from "../errors.ts";
import { message } from "../messages.ts";
import { type Node } from "../node.ts";
import {
  entryOf,
  type Position,
  position,
  type RaftEntry,
  RaftLog,
  type RaftLogView,
  snapshot,
} from "./raft_log.ts";
import { RoundTrip } from "./round_trip.ts";
import {
  array,
  boolean,
  natural,
  type Of,
  optional,
  type Shape,
  tuple,
} from "../shapes.ts";

/**
 * The state machine that the log is for. Every node has a copy, and only the
 * commands in the log change it.
 */
export interface RaftMachine<C, R> {
  /** The shape of a command. */
  readonly command: Shape<C>;
  /**
   * Applies a command. Its effect may depend only on the command and the state.
   */
  apply(command: C): R;
  /** The whole state, as JSON. */
  snapshot(): unknown;
  /** Replaces the state by that of a snapshot. */
  restore(state: unknown): void;
}

/** The settings of a Raft server. */
export interface RaftOptions {
  /** Where the log is kept. Without a disk, a killed node forgets it. */
  readonly disk?: Disk;
  /**
   * How long the leader may be silent before an election, in ms. The actual
   * time is random, and up to twice as long.
   *
   * @default 1000
   */
  readonly electionTimeout?: number;
  /**
   * The least time between two rounds of messages, in ms. Requests that come in
   * between share the next round.
   *
   * @default 10
   */
  readonly batchInterval?: number;
  /**
   * Whether each round goes to all servers at once. Otherwise it goes to the
   * fewest that make a majority, and to the rest only if these don't reply in
   * time.
   *
   * @default false
   */
  readonly eager?: boolean;
  /**
   * How many entries are applied before a snapshot replaces them.
   *
   * @default 2000
   */
  readonly snapshotEvery?: number;
}

/** The role of a server. */
export type RaftRole = "follower" | "candidate" | "leader";

/** Asks for a vote. */
const vote = message("vote", {
  term: natural,
  /**
   * Whether this is a pre-vote, which only asks how the server would vote:
   * Ongaro's thesis, 9.6.
   */
  pre: boolean,
  last: position,
});
const voted = message("voted", {
  term: natural,
  pre: boolean,
  granted: boolean,
});

/** A part of the leader's log. Without entries it is a heartbeat. */
const append = <C>(command: Shape<C>) =>
  message("append", {
    term: natural,
    /**
     * The number of the leader's round. A reply confirms that this server was
     * the leader in that round.
     */
    round: natural,
    /** The position of the entry before these. */
    prev: position,
    entries: array(entryOf(command)),
    commit: natural,
  });
/**
 * A snapshot, for a follower that lacks entries which the leader has deleted.
 */
const install = message("install", { term: natural, round: natural, snapshot });
const appended = message("appended", {
  term: natural,
  round: natural,
  /**
   * Up to this index the follower's log equals the leader's, and is on its
   * disk.
   */
  match: optional(natural),
  /**
   * The follower has no entry `prev`, whose index is `at`. Up to the index
   * `hint` its log may equal the leader's.
   */
  conflict: optional(tuple<[at: number, hint: number]>(natural, natural)),
});
/** Asks the leader for the last index of its log. */
const extent = message("extent", {}, { index: natural });

/** What the leader knows about another server. */
interface Follower {
  /** The index of the next entry to send. */
  next: number;
  /** Up to this index its log equals the leader's, and is on its disk. */
  match: number;
  /** The round in which the leader learned `match`. */
  matchedIn: number;
  /** The last round that it has answered. */
  round: number;
  /** Ticks since the last message from it, and since the last one to it. */
  silence: number;
  rest: number;
  /**
   * Whether the leader is looking for the place where the logs differ. Until it
   * is found, the leader sends one message at a time.
   */
  isProbed: boolean;
  /** Whether the reply to that message is missing. */
  isAwaited: boolean;
}

/**
 * One period as a leader, from an election to its end. Code that has waited for
 * a disk, a reply or a timer may go on only if the leadership is still the
 * same.
 */
interface Leadership {
  readonly term: number;
}

interface Waiting<T> {
  readonly resolve: (value: T) => void;
  readonly reject: (error: RpcError) => void;
}

interface Proposal<C, R> extends Waiting<R> {
  readonly command: C;
}

/** A change of the members that is not committed yet. */
interface Change extends Waiting<void> {
  readonly index: number;
}

interface Read extends Waiting<void> {
  /**
   * The read is answered once a majority has confirmed this round and this
   * index is applied.
   */
  readonly round: number;
  readonly index: number;
}

/** The shortest election timeout, and the time between heartbeats, in ticks. */
const ELECTION = 10;
const HEARTBEAT = 2;
/** How many times failed elections may double the election timeout. */
const MAX_BACKOFF = 4;
/**
 * The value of `#lostUpTo` while the server waits for the leader's last index.
 */
const ASKED = Number.MAX_SAFE_INTEGER;
/** The most entries in one message. */
const MAX_ENTRIES = 1000;

/**
 * One server of Raft: Ongaro and Ousterhout, "In Search of an Understandable
 * Consensus Algorithm", ATC 2014; Ongaro, "Consensus: Bridging Theory and
 * Practice", 2014 (below: the thesis). It follows Figure 2 of the paper, and
 * adds:
 *
 * - pre-votes (9.6), and leaders that step down when they can't reach a
 *   majority (6.2), so that a node that was cut off does not disturb the
 *   others;
 * - batches and pipelining (10.2): a leader sends entries while it writes them
 *   to its own disk, and sends further ones before the reply;
 * - reads without an entry in the log (6.4): a round of messages after the read
 *   came shows that there is no later leader. Reads and writes share rounds;
 * - rounds that first go to the fewest servers that make a majority. The rest
 *   get the entries if these don't reply in time, or with the next heartbeat;
 * - snapshots (5), and changes of one member at a time (4.1). A change waits
 *   until an entry of the leader's own term is committed (Ongaro's correction
 *   of 2015);
 * - recovery of a damaged log: a server whose disk has lost the end of its log
 *   does not vote before a leader has sent the lost entries again (Alagappan et
 *   al., "Protocol-Aware Recovery for Consensus-Based Storage", FAST 2018).
 *
 * Safety does not depend on a clock. Time is counted in ticks, and late or
 * early ticks only make elections more or less likely.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { integer, type Node, Raft } from "glomers";
 * import { TestCluster } from "glomers/testing";
 *
 * const sums = new Map<string, number>();
 * const program = (node: Node) => {
 *   const add = (delta: number) => {
 *     const sum = (sums.get(node.id) ?? 0) + delta;
 *     sums.set(node.id, sum);
 *     return sum;
 *   };
 *   const raft = new Raft(node, {
 *     command: integer,
 *     apply: add,
 *     snapshot: () => sums.get(node.id),
 *     restore: (sum) => void sums.set(node.id, Number(sum)),
 *   });
 *   node.after(3000, async () => {
 *     if (raft.isLeader) assert.equal(await raft.propose(42), 42);
 *   });
 * };
 * await new TestCluster(program, { nodes: 3 }).pass(4000);
 * assert.deepEqual([...sums.values()], [42, 42, 42]);
 * ```
 */
export class Raft<C, R> {
  readonly #node: Node;
  readonly #machine: RaftMachine<C, R>;
  readonly #options: Required<Omit<RaftOptions, "disk">>;
  readonly #append: ReturnType<typeof append<C>>;
  readonly #log: RaftLog<C>;
  #isOpen = false;
  #role: RaftRole = "follower";
  #leader: string | undefined;
  /** The last entry known to be committed, and the last applied one. */
  #commit = 0;
  #applied = 0;
  /** The members as of the last applied entry. */
  #appliedMembers: readonly string[] = [];

  // Followers and candidates
  /** Ticks without a leader, and how many of them start an election. */
  #silence = 0;
  #electionTicks = 0;
  /** The number of consecutive elections that failed despite enough support. */
  #failures = 0;
  /**
   * The servers whose vote or pre-vote for this server has arrived since the
   * last election began, even if it came too late to count.
   */
  readonly #supporters = new Set<string>();
  #isPreVote = false;
  #votes = new Set<string>();
  /**
   * Entries up to this index may be lost. The server does not vote without
   * them.
   */
  #lostUpTo = 0;

  // The leader
  #leadership: Leadership | undefined;
  readonly #followers = new Map<string, Follower>();
  /** The index of the first entry of its term. */
  #first = 0;
  #round = 0;
  /** Up to this index its own log is on its disk. */
  #saved = 0;
  #proposed: Proposal<C, R>[] = [];
  #newReads: Waiting<void>[] = [];
  #isResting = false;
  readonly #proposals = new Map<number, Waiting<R>>();
  #reads: Read[] = [];
  #change: Change | undefined;
  readonly #trip: RoundTrip;
  #roundSince = 0;
  #elected: (() => void)[] = [];

  /** Creates a server, which starts once its node knows its name. */
  constructor(
    node: Node,
    machine: RaftMachine<C, R>,
    { disk, ...options }: RaftOptions = {},
  ) {
    this.#node = node;
    this.#machine = machine;
    this.#options = {
      electionTimeout: 1000,
      batchInterval: 10,
      eager: false,
      snapshotEvery: 2000,
      ...options,
    };
    const { electionTimeout } = this.#options;
    this.#log = new RaftLog(machine.command);
    this.#append = append(machine.command);
    this.#trip = new RoundTrip({
      initial: electionTimeout / ELECTION,
      min: 20,
      granularity: 10,
      max: 5 * electionTimeout,
    });
    const ifOpen =
      <B>(handle: (body: B, from: string) => void) =>
      (body: B, { src }: { readonly src: string }) => {
        if (this.#isOpen) return handle(body, src);
      };
    node.on(vote, ifOpen((body, from) => this.#onVote(body, from)));
    node.on(voted, ifOpen((body, from) => this.#onVoted(body, from)));
    node.on(this.#append, ifOpen((body, from) => this.#onAppend(body, from)));
    node.on(install, ifOpen((body, from) => this.#onInstall(body, from)));
    node.on(appended, ifOpen((body, from) => this.#onAppended(body, from)));
    node.on(extent, () => {
      if (!this.isLeader) throw noLeader();
      return { type: "extent_ok", index: this.#log.last[0] };
    });
    node.onInit(async () => {
      this.#appliedMembers = node.ids;
      if (disk) await this.#open(disk);
      node.reveal("raft", this);
      this.#isOpen = true;
      this.#resetElectionTimeout();
      // No leader is known yet, so the first election may begin early.
      this.#electionTicks = 1 + Math.floor(this.#node.random() * ELECTION);
      node.every(electionTimeout / ELECTION, () => this.#tick());
    });
  }

  async #open(disk: Disk): Promise<void> {
    const isDamaged = await this.#log.open(disk, this.#node.id);
    if (isDamaged) this.#lostUpTo = Infinity;
    this.#restore();
  }

  #restore(): void {
    const { snapshot } = this.#log;
    if (snapshot === undefined) return;
    this.#machine.restore(snapshot.state);
    this.#appliedMembers = snapshot.members;
    [this.#applied] = snapshot.at;
    this.#commit = Math.max(this.#commit, this.#applied);
  }

  // ---------------------------------------------------------------------- state

  /** A read-only view of the log. */
  get log(): RaftLogView<C> {
    return this.#log;
  }

  /** How often this server has started with its disk, this time included. */
  get lives(): number {
    return this.#log.lives;
  }

  /** The current role of this server. */
  get role(): RaftRole {
    return this.#role;
  }

  /** Whether this server leads, as far as it knows. */
  get isLeader(): boolean {
    return this.#role === "leader";
  }

  /** The leader, as far as this node knows. */
  get leader(): string | undefined {
    return this.#leader;
  }

  /** The index of the last entry that is known to be committed. */
  get commit(): number {
    return this.#commit;
  }

  /** The index of the last entry that was applied. */
  get applied(): number {
    return this.#applied;
  }

  /**
   * A leader's followers, and up to which index each has the leader's log on
   * its disk.
   */
  get followers(): ReadonlyMap<string, { readonly match: number }> {
    return this.#followers;
  }

  /**
   * The servers that vote and count for a majority, as this node's log says.
   */
  get members(): readonly string[] {
    return this.#log.members ?? this.#node.ids;
  }

  /** Whether this server is one of the {@linkcode members}. */
  get isMember(): boolean {
    return this.members.includes(this.#node.id);
  }

  /**
   * Resolves to the leader, as soon as one is known.
   *
   * @example
   * ```ts
   * import { type Node, type Raft } from "glomers";
   *
   * export async function tell(node: Node, raft: Raft<string, void>) {
   *   node.log(`${await raft.elected()} leads`);
   * }
   * ```
   */
  async elected(): Promise<string> {
    while (this.#leader === undefined) {
      await new Promise<void>((resolve) => this.#elected.push(resolve));
    }
    return this.#leader;
  }

  #setLeader(leader: string | undefined): void {
    this.#leader = leader;
    if (leader !== undefined) this.#elected.splice(0).forEach((it) => it());
  }

  /** The size of a majority. Any two majorities have a member in common. */
  get #quorum(): number {
    return Math.floor(this.members.length / 2) + 1;
  }

  /**
   * How many other members make a majority, with this server if it is a member.
   */
  get #needed(): number {
    return this.#quorum - Number(this.isMember);
  }

  get #others(): string[] {
    return this.members.filter((id) => id !== this.#node.id);
  }

  /**
   * The highest value that a majority of the members has reached. This server's
   * own value is `own`.
   */
  #reached(own: number, of: (follower: Follower) => number): number {
    const all = this.members.map((id) => {
      const follower = this.#followers.get(id);
      return id === this.#node.id ? own : follower ? of(follower) : 0;
    });
    return all.sort((a, b) => b - a)[this.#quorum - 1] ?? 0;
  }

  /**
   * Calls a function once all changes so far are on the disk, if the term is
   * still the same. A server may send a vote or a match only then: both hold
   * for one term, and must survive a crash.
   */
  async #whenSaved(then: () => void): Promise<void> {
    const { term } = this.#log;
    await this.#log.saved();
    if (this.#log.term === term) then();
  }

  // ------------------------------------------------------------------ elections

  #tick(): void {
    if (this.isLeader) return this.#tickAsLeader();
    this.#silence++;
    // A server that is being removed may be needed until the change is
    // committed (4.2.2): it may be the only one with all entries.
    const isGone = !this.isMember && this.#log.changedAt <= this.#commit;
    if (this.#silence < this.#electionTicks || isGone) return;
    if (this.#lostUpTo > 0) return;
    if (this.#supporters.size >= this.#needed) this.#failures++;
    this.#supporters.clear();
    this.#resetElectionTimeout();
    this.#follow(this.#log.term); // also ends an earlier candidacy
    this.#role = "candidate";
    this.#requestVotes(true);
  }

  /**
   * Sets a new election timeout. It doubles if a majority supported this server
   * and still no leader was elected, because then the replies come too late or
   * there are several candidates (the paper, 5.2). Silence and refusals, such as
   * those of a server with a damaged log, do not lengthen it. Waiting longer
   * would not help, and would delay the election once a majority can vote.
   */
  #resetElectionTimeout(): void {
    const backoff = 2 ** Math.min(this.#failures, MAX_BACKOFF);
    this.#silence = 0;
    this.#electionTicks = Math.ceil(
      ELECTION * (1 + this.#node.random()) * backoff,
    );
  }

  /** Forgets past elections, because one of them has produced a leader. */
  #resetBackoff(): void {
    this.#failures = 0;
    this.#supporters.clear();
  }

  /** Asks all other members for their votes. The server votes for itself. */
  #requestVotes(pre: boolean): void {
    this.#isPreVote = pre;
    this.#votes = new Set([this.#node.id]);
    const term = this.#log.term + (pre ? 1 : 0);
    for (const id of this.#others) {
      this.#node.send(id, vote({ term, pre, last: this.#log.last }));
    }
    this.#count();
  }

  #count(): void {
    const votes = this.members.filter((id) => this.#votes.has(id)).length;
    if (votes < this.#quorum) return;
    if (!this.#isPreVote) return this.#lead();
    this.#beginTerm(this.#log.term + 1, this.#node.id);
    this.#isPreVote = false;
    this.#votes.clear();
    this.#fail(this.#whenSaved(() => {
      if (this.#role === "candidate") this.#requestVotes(false);
    }));
  }

  /** Whether there is a leader, as far as this server knows. */
  get #hasLeader(): boolean {
    return this.isLeader ||
      this.#leader !== undefined && this.#silence < ELECTION;
  }

  /**
   * Handles a request for a vote. It may be late, repeated, or from a server
   * that is not a member. A server gives one vote a term, and replies once the
   * vote is on its disk. A pre-vote promises nothing.
   */
  #onVote({ term, pre, last }: Of<typeof vote.request>, from: string) {
    const [index, lastTerm] = this.#log.last;
    // 5.4.1: a vote needs a log at least as up to date as this one, so that a
    // leader has all committed entries.
    const isUpToDate = last[1] > lastTerm ||
      last[1] === lastTerm && last[0] >= index;
    const mayVote = isUpToDate && this.#lostUpTo === 0;
    if (pre) {
      const granted = mayVote && term > this.#log.term && !this.#hasLeader;
      const of = granted ? term : this.#log.term;
      return this.#node.send(from, voted({ term: of, pre, granted }));
    }
    // A server that was removed or cut off must not depose a leader (4.2.3).
    if (term > this.#log.term) {
      if (this.#hasLeader) return;
      this.#follow(term);
    }
    const { vote } = this.#log;
    const granted = mayVote && term === this.#log.term &&
      (vote === undefined || vote === from);
    if (granted) {
      this.#log.cast(term, from);
      this.#silence = 0;
    }
    return this.#whenSaved(() =>
      this.#node.send(from, voted({ term: this.#log.term, pre, granted }))
    );
  }

  /**
   * Handles the reply to a request for a vote. A granted vote is on the
   * sender's disk, and the sender votes for nobody else in that term. The vote
   * counts only for the election that is going on.
   */
  #onVoted({ term, pre, granted }: Of<typeof voted.request>, from: string) {
    if (granted) this.#supporters.add(from);
    const asked = this.#log.term + (this.#isPreVote ? 1 : 0);
    // A granted pre-vote names the next term, which has not begun.
    if (term > (granted ? asked : this.#log.term)) return this.#follow(term);
    if (this.#role !== "candidate" || pre !== this.#isPreVote) return;
    if (term !== asked || !granted) return;
    this.#votes.add(from);
    this.#count();
  }

  /** Begins a later term, with a vote for this server or for nobody. */
  #beginTerm(term: number, vote?: string): void {
    this.#log.cast(term, vote);
    // The new leader's log may be shorter than that of the leader that was
    // asked.
    if (this.#lostUpTo > 0 && this.#lostUpTo < ASKED) this.#lostUpTo = Infinity;
  }

  /** Becomes a follower, in this term or a later one. */
  #follow(term: number, leader?: string): void {
    if (term > this.#log.term) this.#beginTerm(term);
    const wasLeader = this.isLeader;
    this.#leadership = undefined;
    this.#role = "follower";
    if (leader !== this.#leader) this.#setLeader(leader);
    if (!wasLeader) return;
    this.#followers.clear();
    for (const { reject } of this.#proposals.values()) reject(unknownOutcome());
    this.#change?.reject(unknownOutcome());
    const unheard = [...this.#proposed, ...this.#reads, ...this.#newReads];
    for (const { reject } of unheard) reject(noLeader());
    this.#proposals.clear();
    this.#change = undefined;
    [this.#proposed, this.#reads, this.#newReads] = [[], [], []];
    this.#resetBackoff();
    this.#resetElectionTimeout();
  }

  // ----------------------------------------------------------------- the leader

  #lead(): void {
    const leadership = { term: this.#log.term };
    this.#leadership = leadership;
    this.#role = "leader";
    this.#setLeader(this.#node.id);
    const [index] = this.#log.last;
    this.#saved = 0;
    // The first replies may take as long as the votes did.
    const patience = 2 * this.#silence;
    for (const id of this.#others) this.#addFollower(id, index + 1, -patience);
    this.#first = index + 1;
    // An entry of its own term shows the leader what is committed (5.4.2).
    this.#add(leadership, [{}]);
    this.#beginRound();
    this.#sendAll();
  }

  #addFollower(id: string, next: number, silence = 0): void {
    this.#followers.set(id, {
      next,
      match: 0,
      matchedIn: 0,
      round: 0,
      silence,
      rest: 0,
      isProbed: false,
      isAwaited: false,
    });
  }

  /**
   * A tick of the leader: sends heartbeats, and steps down without a majority.
   */
  #tickAsLeader(): void {
    for (const follower of this.#followers.values()) follower.silence++;
    const silence = this.#others.map((id) =>
      this.#followers.get(id)?.silence ?? 0
    );
    const heard = silence.filter((ticks) => ticks <= ELECTION).length;
    if (heard < this.#needed) return this.#follow(this.#log.term);
    for (const [id, follower] of this.#followers) {
      // A removed server still gets the entry that removes it, and nothing
      // after.
      const isGone = !this.members.includes(id) &&
        (follower.match >= this.#log.changedAt || follower.silence > ELECTION);
      if (isGone && this.#commit >= this.#log.changedAt) {
        this.#followers.delete(id);
      } else if (++follower.rest >= HEARTBEAT) {
        follower.isAwaited = false;
        this.#send(id, follower);
      }
    }
  }

  /**
   * Adds entries to the leader's log. Nothing else creates entries, and no
   * other server may do so in this term. The entries belong to the leadership
   * in which the caller began. If that is over, none are added.
   *
   * @throws {RpcError} {@linkcode ErrorCode.temporarilyUnavailable}: the
   * leadership is over
   */
  #add(
    leadership: Leadership,
    entries: readonly Omit<RaftEntry<C>, "term">[],
  ): void {
    this.#checkLeads(leadership);
    const { term } = leadership;
    if (entries.length > 0) {
      const whole = entries.map((it) => ({ term, ...it }));
      this.#log.put(this.#log.last[0] + 1, whole);
    }
    for (const id of this.#others) {
      if (!this.#followers.has(id)) {
        this.#addFollower(id, this.#log.last[0] + 1);
      }
    }
    const [index] = this.#log.last;
    this.#fail(this.#whenSaved(() => {
      if (leadership !== this.#leadership) return;
      this.#saved = Math.max(this.#saved, index);
      this.#advance();
    }));
  }

  /**
   * Puts a command into the log.
   *
   * @returns the state machine's result, once the command is committed
   * @throws {RpcError} {@linkcode ErrorCode.temporarilyUnavailable}: this node
   * does not lead; {@linkcode ErrorCode.timeout}: it has lost the leadership,
   * and another leader may still commit the command
   *
   * @example
   * ```ts
   * import { type Node, type Raft, workloads } from "glomers";
   *
   * export const serve = (node: Node, raft: Raft<number, void>) =>
   *   node.on(workloads["g-counter"].add, async ({ delta }) => {
   *     await raft.propose(delta);
   *     return { type: "add_ok" };
   *   });
   * ```
   */
  propose(command: C): Promise<R> {
    return new Promise((resolve, reject) => {
      if (!this.isLeader) return reject(noLeader());
      this.#proposed.push({ command, resolve, reject });
      this.#wake();
    });
  }

  /**
   * Resolves when this node's state has everything that was committed before
   * the call. Then the state may be read.
   *
   * @throws {RpcError} {@linkcode ErrorCode.temporarilyUnavailable}: this node
   * does not lead, or has lost the leadership
   *
   * @example
   * ```ts
   * import { type Node, type Raft, workloads } from "glomers";
   *
   * let sum = 0; // of what was applied
   *
   * export const serve = (node: Node, raft: Raft<number, void>) =>
   *   node.on(workloads["g-counter"].read, async () => {
   *     await raft.confirm();
   *     return { type: "read_ok", value: sum };
   *   });
   * ```
   */
  confirm(): Promise<void> {
    return new Promise((resolve, reject) => {
      if (!this.isLeader) return reject(noLeader());
      this.#newReads.push({ resolve, reject });
      this.#wake();
    });
  }

  /**
   * Adds a server to the members, or removes one.
   *
   * @returns a promise that resolves when the change is committed
   * @throws {RpcError} the errors of {@linkcode propose};
   * {@linkcode ErrorCode.temporarilyUnavailable} also if another change is not
   * committed yet; {@linkcode ErrorCode.preconditionFailed} if no member would
   * be left
   *
   * @example
   * ```ts
   * import { type Raft } from "glomers";
   *
   * // Puts one server in another's place.
   * export async function replace(raft: Raft<unknown, unknown>) {
   *   await raft.change("n5", true);
   *   await raft.change("n1", false);
   * }
   * ```
   */
  async change(id: string, isMember: boolean): Promise<void> {
    const leadership = this.#leadership;
    if (leadership === undefined) throw noLeader();
    await this.confirm(); // also waits for a committed entry of this term
    this.#checkLeads(leadership);
    if (this.#change !== undefined || this.#log.changedAt > this.#commit) {
      throw new RpcError(
        ErrorCode.temporarilyUnavailable,
        "another change of the members is not committed yet",
      );
    }
    if (this.members.includes(id) === isMember) return;
    const members = isMember
      ? [...this.members, id]
      : this.members.filter((it) => it !== id);
    if (members.length === 0) {
      throw new RpcError(
        ErrorCode.preconditionFailed,
        `${id} is the only member that is left`,
      );
    }
    await new Promise<void>((resolve, reject) => {
      this.#add(leadership, [{ members }]);
      this.#change = { index: this.#log.last[0], resolve, reject };
      this.#beginRound();
      this.#sendAll();
    });
  }

  /** @throws {RpcError} the leadership is over */
  #checkLeads(leadership: Leadership): void {
    if (leadership !== this.#leadership) throw noLeader();
  }

  /**
   * Begins a round for all requests of this moment, unless one has just begun.
   */
  #wake(): void {
    if (this.#isResting) return;
    this.#isResting = true;
    this.#fail(Promise.resolve().then(() => this.#sendRound()));
  }

  #sendRound(): void {
    this.#node.after(this.#options.batchInterval, () => {
      this.#isResting = false;
      if (this.#proposed.length + this.#newReads.length > 0) this.#wake();
    });
    const leadership = this.#leadership;
    if (leadership === undefined) return;
    const proposed = this.#proposed.splice(0);
    const [index] = this.#log.last;
    proposed.forEach((it, i) => this.#proposals.set(index + 1 + i, it));
    this.#add(leadership, proposed.map(({ command }) => ({ command })));
    const round = this.#beginRound();
    // Up to this index the log has all that was committed before the reads
    // (6.4).
    const at = Math.max(this.#commit, this.#first);
    for (const it of this.#newReads.splice(0)) {
      this.#reads.push({ ...it, round, index: at });
    }
    if (this.#options.eager) return this.#sendAll();
    this.#sendTo(this.#likelyMajority());
    this.#node.after(this.#trip.timeout, () => {
      if (leadership !== this.#leadership) return;
      if (this.#isDone(round, index + proposed.length)) return;
      this.#trip.expired();
      this.#sendAll();
    });
  }

  /** Begins a new round. The replies to all later messages count for it. */
  #beginRound(): number {
    this.#roundSince = this.#node.now();
    return ++this.#round;
  }

  #isDone(round: number, index: number): boolean {
    return this.#commit >= index &&
      this.#reached(Infinity, (it) => it.round) >= round;
  }

  /** The fewest followers that make a majority: those that replied last. */
  #likelyMajority(): [string, Follower][] {
    return [...this.#followers]
      .filter(([id]) => this.members.includes(id))
      .sort(([, a], [, b]) =>
        Number(a.isProbed) - Number(b.isProbed) || b.round - a.round
      )
      .slice(0, this.#needed);
  }

  #sendAll(): void {
    this.#sendTo([...this.#followers]);
  }

  #sendTo(followers: readonly [string, Follower][]): void {
    for (const [id, follower] of followers) this.#send(id, follower);
    this.#answerReads();
  }

  #send(id: string, follower: Follower): void {
    if (follower.isProbed && follower.isAwaited) return;
    follower.isAwaited = follower.isProbed;
    follower.rest = 0;
    const log = this.#log;
    const { term } = log;
    const round = this.#round;
    const before = follower.next - 1;
    const prevTerm = log.termAt(before);
    if (prevTerm === undefined && log.snapshot) {
      follower.next = log.snapshot.at[0] + 1;
      follower.isProbed = follower.isAwaited = true;
      const { snapshot } = log;
      return this.#node.send(id, install({ term, round, snapshot }));
    }
    const prev: Position = [before, prevTerm ?? 0];
    const entries = [...log.from(follower.next, MAX_ENTRIES)];
    this.#node.send(
      id,
      this.#append({ term, round, prev, entries, commit: this.#commit }),
    );
    // Further entries don't wait for the reply, unless it decides which to
    // send.
    if (!follower.isProbed) follower.next += entries.length;
  }

  /**
   * Handles a follower's reply. In one term a match stays valid, since it is on
   * the follower's disk. A late reply never lowers it, and only rounds of this
   * term count.
   *
   * The exception is a follower that has lost the end of its log, or all of it.
   * It then reports a conflict below its match, in a round after the one in
   * which the match was learned. Until it has all entries again, it does not
   * count. Entries that were committed with its help stay committed, since a
   * server that has noticed a loss does not vote.
   */
  #onAppended(
    { term, round, match, conflict }: Of<typeof appended.request>,
    from: string,
  ): void {
    if (term > this.#log.term) return this.#follow(term);
    const follower = this.#followers.get(from);
    if (term < this.#log.term || follower === undefined) return;
    follower.silence = 0;
    if (round === this.#round && follower.round < round) {
      this.#trip.answered(this.#node.now() - this.#roundSince);
    }
    follower.round = Math.max(follower.round, round);
    if (match !== undefined) {
      if (match > follower.match) {
        [follower.match, follower.matchedIn] = [match, this.#round];
      }
      follower.next = Math.max(follower.next, match + 1);
      follower.isProbed = false;
      const lacks = this.#log.last[0] - match;
      if (lacks > MAX_ENTRIES && follower.next === match + 1) {
        this.#send(from, follower); // the follower catches up
      }
      this.#advance();
    } else if (conflict !== undefined) {
      const [at, hint] = conflict;
      if (at <= follower.match) {
        if (round > follower.matchedIn) follower.match = 0;
        // The reply may be old. If it is not, the reply to a later round shows
        // the loss.
        else if (this.#round === follower.matchedIn) {
          this.#beginRound();
          this.#send(from, follower);
        }
      }
      // A reply to an earlier message says nothing new.
      const isOld = at <= follower.match ||
        follower.isProbed && at !== follower.next - 1;
      if (!isOld) {
        follower.next = Math.max(follower.match, Math.min(hint, at - 1)) + 1;
        follower.isProbed = true;
        follower.isAwaited = false;
        this.#send(from, follower);
      }
    }
    this.#answerReads();
  }

  /** Commits what a majority has on its disks. */
  #advance(): void {
    if (!this.isLeader) return;
    const index = this.#reached(this.#saved, ({ match }) => match);
    // Entries of earlier terms are committed only together with one of the
    // leader's own term (5.4.2, Figure 8).
    if (index <= this.#commit || this.#log.termAt(index) !== this.#log.term) {
      return;
    }
    this.#commitTo(index);
    if (!this.isLeader) return;
    this.#answerReads();
  }

  /** Answers the reads whose round a majority has confirmed. */
  #answerReads(): void {
    if (this.#reads.length === 0) return;
    const round = this.#reached(Infinity, (it) => it.round);
    const [ready, rest]: [Read[], Read[]] = [[], []];
    for (const read of this.#reads) {
      const isReady = read.round <= round && read.index <= this.#applied;
      (isReady ? ready : rest).push(read);
    }
    this.#reads = rest;
    for (const { resolve } of ready) resolve();
  }

  // ------------------------------------------------------------------ followers

  /**
   * Handles entries from a leader. A term has only one leader, and its log has
   * all committed entries. The message may be late or repeated. The reply
   * reports a match once the entries are on the disk, and only as far as the
   * message goes: behind that the logs may differ.
   *
   * @returns a promise that resolves when the reply is sent
   */
  #onAppend(
    { term, round, prev, entries, commit }: {
      readonly term: number;
      readonly round: number;
      readonly prev: Position;
      readonly entries: readonly RaftEntry<C>[];
      readonly commit: number;
    },
    from: string,
  ): Promise<void> | void {
    if (!this.#acceptLeader(term, from)) return;
    const log = this.#log;
    const answer = (
      said: Pick<Of<typeof appended.request>, "match" | "conflict">,
    ) => this.#node.send(from, appended({ term, round, ...said }));
    let [index] = prev;
    const skipped = Math.max(0, log.after[0] - index); // in the snapshot
    if (skipped === 0 && log.termAt(index) !== prev[1]) {
      return answer({ conflict: [index, this.#hint(index)] });
    }
    index += skipped;
    const fresh = entries.slice(skipped);
    // Equal entries stay: the message may be old, and the log longer by now.
    const same = fresh.findIndex((it, i) =>
      log.termAt(index + 1 + i) !== it.term
    );
    const match = Math.max(prev[0] + entries.length, log.after[0]);
    if (same >= 0) {
      if (index + same < this.#commit) {
        throw new Error(
          `${from} contradicts the committed ${index + same + 1}`,
        );
      }
      log.put(index + 1 + same, fresh.slice(same));
    }
    this.#commitTo(Math.min(commit, match));
    return this.#whenSaved(() => {
      if (this.#lostUpTo > 0 && match >= this.#lostUpTo) {
        this.#lostUpTo = 0;
        log.repair();
      }
      answer({ match });
    });
  }

  /**
   * Up to which index the log may equal the leader's: to the last entry before
   * the term that differs.
   */
  #hint(index: number): number {
    const term = this.#log.termAt(index);
    if (term === undefined) return this.#log.last[0];
    while (index > this.#commit && this.#log.termAt(index) === term) index--;
    return index;
  }

  /**
   * Whether the sender leads, in this term or a later one. A sender of an
   * earlier term gets the current term as a reply.
   */
  #acceptLeader(term: number, from: string): boolean {
    if (term < this.#log.term) {
      // The message's round belongs to another term, and perhaps to another
      // incarnation of its sender. Round 0 confirms no round of this term.
      this.#node.send(from, appended({ term: this.#log.term, round: 0 }));
      return false;
    }
    this.#follow(term, from);
    this.#resetBackoff();
    this.#resetElectionTimeout();
    if (this.#lostUpTo === Infinity) this.#askExtent(from);
    return true;
  }

  /**
   * Asks the leader for its last index, after this server has lost entries that
   * may have counted for a majority. The leader has those that were committed,
   * so this server votes again once its log goes as far. An RPC never takes an
   * old reply for a new one.
   */
  #askExtent(leader: string): void {
    const { term } = this.#log;
    this.#lostUpTo = ASKED;
    const heard = (index: number) => void (this.#lostUpTo = index);
    const again = () => heard(Infinity); // the next append asks again
    this.#node.rpc(leader, extent()).then(
      ({ index }) => this.#log.term === term ? heard(index) : again(),
      again,
    );
  }

  /**
   * Handles a snapshot from a leader. Everything in it is committed. If this
   * server knows that already, the snapshot changes nothing.
   */
  #onInstall(
    { term, round, snapshot }: Of<typeof install.request>,
    from: string,
  ): Promise<void> | void {
    if (!this.#acceptLeader(term, from)) return;
    const [index] = snapshot.at;
    if (index > this.#commit) {
      this.#log.install(snapshot);
      this.#restore();
    }
    return this.#whenSaved(() =>
      this.#node.send(from, appended({ term, round, match: index }))
    );
  }

  // ---------------------------------------------------------- the state machine

  #commitTo(index: number): void {
    this.#commit = Math.max(this.#commit, index);
    while (this.#applied < this.#commit) {
      const index = this.#applied + 1;
      const entry = this.#log.at(index);
      if (entry === undefined) return; // a snapshot will bring it
      this.#applied = index;
      this.#apply(entry, index);
    }
    this.#compact();
    if (!this.isLeader || this.isMember || this.#log.changedAt > this.#commit) {
      return;
    }
    this.#sendAll(); // reports its own removal, then steps down (4.2.2)
    this.#follow(this.#log.term);
  }

  #apply({ command, members }: RaftEntry<C>, index: number): void {
    if (command !== undefined) {
      const result = this.#machine.apply(command);
      this.#proposals.get(index)?.resolve(result);
      this.#proposals.delete(index);
    }
    if (members === undefined) return;
    this.#appliedMembers = members;
    if (this.#change?.index !== index) return;
    this.#change.resolve();
    this.#change = undefined;
  }

  #compact(): void {
    const log = this.#log;
    const { snapshotEvery } = this.#options;
    if (this.#applied - (log.snapshot?.at[0] ?? 0) < snapshotEvery) return;
    // The leader keeps entries that reachable followers lack.
    const wanted = this.isLeader
      ? [...this.#followers.values()]
        .filter(({ silence }) => silence <= ELECTION)
        .map(({ match }) => match)
      : [];
    const oldest = Math.max(
      log.after[0],
      this.#applied - snapshotEvery,
    );
    const upTo = Math.max(oldest, Math.min(this.#applied, ...wanted));
    const at: Position = [this.#applied, log.termAt(this.#applied) ?? 0];
    const state = this.#machine.snapshot();
    log.compact({ at, members: [...this.#appliedMembers], state }, upTo);
  }

  /** Passes an error on to the node, which ends if it is one of the disk. */
  #fail(work: Promise<void>): void {
    work.catch((error) =>
      this.#node.after(0, () => {
        throw error;
      })
    );
  }
}

const noLeader = () =>
  new RpcError(ErrorCode.temporarilyUnavailable, "this node does not lead");
const unknownOutcome = () =>
  new RpcError(
    ErrorCode.timeout,
    "this node leads no more: ask the next leader",
  );
