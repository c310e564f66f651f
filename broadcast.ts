#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Broadcast: https://fly.io/dist-sys/3a/ to 3e
 *
 * One node, the root, collects values and sends them to the others in batches:
 *
 * 1. A client broadcasts a value to n3, which stores it and replies at once.
 * 2. n3 sends the value to the root, n0, in a `submit` message.
 * 3. At most once per 115 ms, the root sends one `batch` to all other nodes.
 * 4. Those nodes, called followers, store the values of the batch.
 *
 * Even under partitions, message loss, duplication, reordering and pauses:
 *
 * - Delivery: Every acknowledged value reaches every node and appears once in a
 *   read.
 * - Partitions: Values spread among the nodes that can reach each other.
 * - Kills: A killed node loses only the values that no other node has.
 * - Durability: With `--durable`, an acknowledged value survives even if all
 *   nodes are killed.
 *
 * The function `broadcast` implements the four steps in order, and `Replica`
 * stores the values. The rest of the file is needed only for faults and flags:
 *
 * - `startRepair` replaces lost messages, and finds a way around cut links.
 * - `startFailover` sends heartbeats and replaces a root that is unreachable.
 * - `startProbes` lets a new root reach nodes that its batches do not reach.
 * - `chooseMode` replaces step 2 if `--max-wait` is very short or long.
 * - `openLog` lets values survive a crash, with `--durable`.
 *
 * docs/solutions.md describes the guarantees and the flags.
 */
import {
  appendRun,
  canonicalJson,
  GossipRepair,
  HeapTrees,
  json,
  message,
  type Node,
  optional,
  type Run,
  run,
  runsOf,
  Sequences,
  type Timer,
  type VersionVector,
  versionVector,
  WriteAheadLog,
} from "./lib/maelstrom.ts";

/**
 * Values in transit, as a list of `[origin, firstNumber, values]`. The origin
 * identifies the node that accepted the values and numbered them.
 */
type Runs = Run<unknown>[];

/** The default `--max-wait` and the shortest time between batches, in ms. */
const BATCH_INTERVAL = 115;

export default function broadcast(node: Node): void {
  const { maxWait, fanOut, isDurable } = readFlags(node);
  const replica = new Replica(node, isDurable);
  /**
   * The trees along which batches are forwarded. Each node is at the top of one
   * tree, and that node's index identifies the tree. With the default
   * `--fan-out` and up to 25 nodes, the top node sends directly to all other
   * nodes.
   */
  const trees = new HeapTrees(node, fanOut);

  /** New values, from a follower to the root. */
  const submit = message("submit", { runs: runsOf(json) });
  /**
   * New values that travel down a tree. A root adds `have`, its version vector,
   * which is a compact description of all the values that it has.
   */
  const batch = message("batch", {
    tree: trees.index,
    runs: runsOf(json),
    have: optional(versionVector),
  });

  // The steps use three objects from the end of this function. By default, the
  // write-ahead `log` is undefined, `root` refers to n0, and `mode` calls the
  // functions `forwardHeld` and `batchDelay` below.

  // ------------------------------------------------- 1. a node accepts a value

  node.serve("broadcast", {
    broadcast: async ({ message }) => {
      if (log) await log.append(message); // Calls `accept` once written.
      else accept([message]);
      return { type: "broadcast_ok" };
    },
    read: async () => {
      await log?.recovered;
      return { type: "read_ok", messages: replica.values() };
    },
    topology: () => ({ type: "topology_ok" }),
  });

  function accept(values: readonly unknown[]): void {
    replica.hold(values);
    mode.forwardHeld();
  }

  // --------------------------------------------- 2. the value goes to the root

  function forwardHeld(): void {
    if (root.isSelf()) publishWithin(mode.batchDelay());
    else submitHeld();
  }

  function submitHeld(): void {
    const runs = replica.releaseHeld();
    if (runs.length > 0) node.send(node.ids[root.index()], submit({ runs }));
  }

  node.on(submit, ({ runs }) => enqueue(replica.learn(runs)));

  // --------------------------------------------- 3. the root publishes a batch

  /** The values for the next batch. */
  let pending: Runs = [];
  let nextBatch: { readonly at: number; readonly timer: Timer } | undefined;
  let lastBatchAt = -Infinity;

  function enqueue(runs: Runs): void {
    for (const submitted of runs) appendRun(pending, ...submitted);
    if (runs.length > 0) publishWithin(mode.batchDelay());
  }

  /** Returns how long a value that reaches the root now may wait, in ms. */
  function batchDelay(): number {
    const elapsed = Math.abs(node.now() - lastBatchAt); // The clock may jump.
    return Math.max(0, Math.max(maxWait, BATCH_INTERVAL) - elapsed);
  }

  /** Schedules the next batch, unless it is already due sooner. */
  function publishWithin(delay: number): void {
    const at = node.now() + delay;
    if (nextBatch && nextBatch.at <= at) return;
    nextBatch?.timer.cancel();
    nextBatch = { at, timer: node.after(delay, publish) };
  }

  function publish(): void {
    const runs = [...pending, ...replica.releaseHeld()];
    pending = [];
    nextBatch?.timer.cancel();
    nextBatch = undefined;
    lastBatchAt = node.now();
    if (root.isSelf()) {
      const have = replica.known.versions();
      root.onBatchSent(have);
      sendDown(trees.self, runs, have);
    } else {
      // This node is no longer the root, but it still received these values.
      sendDown(trees.self, runs);
    }
  }

  function sendDown(tree: number, runs: Runs, have?: VersionVector): void {
    const outgoing = batch({ tree, runs, have });
    for (const child of trees.children(tree)) node.send(child, outgoing);
  }

  // ------------------------------------------ 4. the followers store the batch

  node.on(batch, ({ tree, runs, have }, { src }) => {
    replica.learn(runs);
    sendDown(tree, runs, have); // A follower has children only in a deep tree.
    if (have === undefined) return; // The batch is not from a root.
    root.onHeartbeat(tree, have, src);
    if (tree === root.index()) mode.onBatch?.();
  });

  // --------------------------------------- the mechanisms for faults and flags

  const log = isDurable ? openLog(node, replica, accept) : undefined;
  const repair = startRepair(node, replica, publishRepaired);
  const root = startFailover(node, { trees, replica, repair, publish });
  const mode = chooseMode(node, {
    maxWait,
    batched: { forwardHeld, batchDelay, tick: TICK },
    root,
    submitHeld,
    publishWithin,
    sendHeldToAll: () => sendDown(trees.self, replica.releaseHeld()),
  });
  node.onInit(() => void node.every(mode.tick, root.tick));

  /** Passes on values that reached the root in a repair. */
  function publishRepaired(fresh: Runs, isBulk: boolean): void {
    if (!root.isSelf()) return;
    // After a large transfer, send only the new version vector. Each follower
    // then requests the values that it lacks.
    if (isBulk) publishWithin(mode.batchDelay());
    else enqueue(fresh);
  }
}

// --------------------------------------------------------------------- storage

/** One node's copy of the broadcast values. */
class Replica {
  /**
   * The values that clients read, keyed by canonical JSON to remove duplicates.
   */
  readonly #values = new Map<string, unknown>();
  /**
   * The same values in the form in which nodes exchange them, as a numbered
   * sequence for each origin.
   */
  readonly known = new Sequences<unknown>();
  /** Values from this node's clients that are not yet numbered or sent. */
  #held: unknown[] = [];
  #nextNumber = 0;

  /**
   * The version vector of two ticks ago (see `TICK`). The values that it covers
   * should no longer be in flight, so a repair may resend them.
   */
  settledVersions: VersionVector = {};
  #versionsAtLastTick: VersionVector = {};

  constructor(
    private readonly node: Node,
    private readonly isDurable: boolean,
  ) {
    // Lets the simulator check that values are never lost.
    node.reveal("sets", { elements: this.#values, isLasting: isDurable });
  }

  values(): unknown[] {
    return [...this.#values.values()];
  }

  /** Stores values from clients and holds them until they can be sent. */
  hold(values: readonly unknown[]): void {
    for (const value of values) {
      this.#store(value);
      this.#held.push(value);
    }
  }

  /** Numbers the held values and returns them for the caller to send. */
  releaseHeld(): Runs {
    if (this.#held.length === 0) return [];
    // Numbering restarts at 0 after a crash, so a restarted node must use a new
    // origin. A durable node can keep its origin, because its log replays the
    // same values in the same order.
    const origin = this.isDurable ? this.node.id : this.node.incarnation;
    const runs: Runs = [[origin, this.#nextNumber, this.#held]];
    this.#nextNumber += this.#held.length;
    this.#held = [];
    this.known.add(runs);
    return runs;
  }

  /** Stores values from another node and returns those that were new. */
  learn(runs: Runs): Runs {
    const fresh = this.known.add(runs);
    for (const [, , values] of fresh) {
      for (const value of values) this.#store(value);
    }
    return fresh;
  }

  #store(value: unknown): void {
    const key = canonicalJson(value);
    if (!this.#values.has(key)) this.#values.set(key, value);
  }

  /** Advances `settledVersions` by one tick. */
  tick(): void {
    this.settledVersions = this.#versionsAtLastTick;
    this.#versionsAtLastTick = this.known.versions();
  }

  /**
   * Restores the logged values after a restart. If the root lacks any of these
   * values, the next repair sends them.
   */
  recover(logged: readonly unknown[]): void {
    this.hold(logged);
    this.releaseHeld();
    // None of these values is in flight, so a repair can send them immediately.
    this.#versionsAtLastTick = this.known.versions();
    this.settledVersions = this.#versionsAtLastTick;
  }
}

// ------------------------------------------------------- faults: lost messages

/**
 * Handles repair messages.
 *
 * Nodes do not acknowledge each other's messages. Instead, a follower calls
 * `sync` whenever it receives the root's version vector, which sends nothing if
 * no value is missing. If a difference remains for seconds, or a node cannot
 * hear n0, all nodes gossip so that values take whichever links still work.
 */
function startRepair(
  node: Node,
  replica: Replica,
  onRepaired: (fresh: Runs, isBulk: boolean) => void,
): GossipRepair<unknown> {
  return new GossipRepair(node, replica.known, {
    value: json,
    onValues: (runs, { isBulk }) => onRepaired(replica.learn(runs), isBulk),
  });
}

// ------------------------------------------------- faults: an unreachable root

/**
 * The time between two calls of `tick`, in ms. A longer tick means fewer
 * heartbeats. A follower measures the root's silence in ticks instead of clock
 * time. Ticks stop while the follower is paused, so it does not mistake its own
 * pause for a failure of the root.
 */
const TICK = 225;
/**
 * The number of ticks that a root waits after its last batch before it sends a
 * heartbeat.
 */
const HEARTBEAT_TICKS = 4;
/**
 * The number of ticks that a follower waits for a batch before it takes over as
 * root.
 */
const TAKEOVER_TICKS = 6;

/**
 * A handler for a heartbeat from the root at position `index` in `node.ids`.
 * `has` is its version vector, and `src` is the node that delivered it.
 */
type HeartbeatHandler = (
  index: number,
  has: VersionVector,
  src: string,
) => void;

/** The node that this node currently treats as the root. */
interface Root {
  /** Returns the root's position in `node.ids`. */
  index(): number;
  isSelf(): boolean;
  /** Postpones the next heartbeat after this node has sent a batch as root. */
  onBatchSent(has: VersionVector): void;
  /** Decides whether to follow a root, and repairs any differences from it. */
  onHeartbeat: HeartbeatHandler;
  /** Sends a heartbeat, repeats a repair or takes over, if that is due. */
  tick(): void;
}

/** A node's latest information about its root. */
interface RootState {
  /** The root's position in `node.ids`. */
  readonly index: number;
  /** The root's version vector, as of its last message. */
  readonly has: VersionVector;
  /**
   * A version vector of the values that this node has had for long enough that
   * they should have reached the root before it sent its last message.
   */
  readonly shouldHave: VersionVector;
  /**
   * The number of ticks since the root's last message arrived. On the root
   * itself, this is the number of ticks since it last sent a batch.
   */
  silentTicks: number;
}

interface FailoverOptions {
  readonly trees: HeapTrees;
  readonly replica: Replica;
  readonly repair: GossipRepair<unknown>;
  /** Sends a batch now, even if it is empty. */
  readonly publish: () => void;
}

/**
 * Keeps track of the root. Every batch from a root counts as a heartbeat, and
 * an idle root sends empty batches.
 *
 * A follower that stops receiving batches takes over as root. There is no
 * election, because having two roots is safe. When two roots hear from each
 * other, the root with the higher node index steps down.
 */
function startFailover(
  node: Node,
  { trees, replica, repair, publish }: FailoverOptions,
): Root {
  /**
   * The current root. Initially this is n0, which sends its first heartbeat
   * after two ticks.
   */
  let myRoot: RootState = {
    index: 0,
    has: {},
    shouldHave: {},
    silentTicks: HEARTBEAT_TICKS - 2,
  };
  const probes = startProbes(node, trees, onHeartbeat);

  function isSelf(): boolean {
    return myRoot.index === trees.self;
  }

  function onBatchSent(has: VersionVector): void {
    myRoot = { ...myRoot, has, silentTicks: 0 };
  }

  function onHeartbeat(index: number, has: VersionVector, src: string): void {
    const isMyRootOverdue = myRoot.silentTicks > HEARTBEAT_TICKS;
    if (index <= myRoot.index || isMyRootOverdue) {
      follow(index, has);
    } else if (src === node.ids[index]) {
      // The sender is a second root that has not stepped down, so it may be cut
      // off from this node's root. Exchanging values with it connects the two
      // groups of nodes.
      repair.sync(src, has);
    }
  }

  function follow(index: number, has: VersionVector): void {
    myRoot = {
      index,
      has,
      shouldHave: replica.settledVersions,
      silentTicks: 0,
    };
    repairWithRoot();
  }

  function repairWithRoot(): void {
    repair.sync(node.ids[myRoot.index], myRoot.has, myRoot.shouldHave);
  }

  function tick(): void {
    const isCutOff = isSelf() && myRoot.index > 0;
    replica.tick();
    repair.tick(replica.settledVersions, { isCutOff });
    myRoot.silentTicks++;
    if (isSelf()) {
      if (myRoot.silentTicks >= HEARTBEAT_TICKS) publish();
      if (isCutOff) probes.sendNext(myRoot.has);
    } else if (myRoot.silentTicks >= TAKEOVER_TICKS) {
      takeOver();
    } else if (myRoot.silentTicks > 1) {
      repairWithRoot(); // The previous repair messages may have been lost.
    }
  }

  function takeOver(): void {
    myRoot = { ...myRoot, index: trees.self };
    probes.rewind();
    publish();
  }

  return { index: () => myRoot.index, isSelf, onBatchSent, onHeartbeat, tick };
}

// ------------------------------------------------------- faults: a broken tree

/**
 * The number of nodes to which a replacement root (any root but n0) sends a
 * direct heartbeat per tick.
 */
const PROBES_PER_TICK = 24;

interface Probes {
  /** Probes the next few nodes that are not this root's children. */
  sendNext(have: VersionVector): void;
  /** Makes `sendNext` start again from the first node. */
  rewind(): void;
}

/**
 * Sends and receives probes, which are heartbeats that bypass the tree. A
 * replacement root needs them, because the fault that caused the takeover may
 * also have broken its tree.
 */
function startProbes(
  node: Node,
  trees: HeapTrees,
  onHeartbeat: HeartbeatHandler,
): Probes {
  const probe = message("probe", { tree: trees.index, have: versionVector });
  node.on(probe, ({ tree, have }, { src }) => onHeartbeat(tree, have, src));

  let nextProbe = 0;
  return {
    sendNext(have) {
      const children = new Set(trees.children(trees.self));
      const others = node.peers.filter((peer) => !children.has(peer));
      if (nextProbe >= others.length) nextProbe = 0;
      for (const peer of others.slice(nextProbe, nextProbe + PROBES_PER_TICK)) {
        node.send(peer, probe({ tree: trees.self, have }));
      }
      nextProbe += PROBES_PER_TICK;
    },
    rewind() {
      nextProbe = 0;
    },
  };
}

// ----------------------------------------------------------------------- flags

interface Flags {
  /** The longest total time that a value may spend in buffers, in ms. */
  readonly maxWait: number;
  /** The maximum number of children that a node has in a tree. */
  readonly fanOut: number;
  readonly isDurable: boolean;
}

function readFlags(node: Node): Flags {
  const maxWait = node.option("max-wait", {
    description: "the longest time that a value may spend in buffers, in ms",
    default: BATCH_INTERVAL,
    max: 3000,
  });
  return {
    maxWait,
    fanOut: node.option("fan-out", {
      description: "the maximum number of children of a node in the tree",
      default: 24,
      min: 1,
      integer: true,
    }),
    isDurable: node.flag("durable", "store each value in lin-kv first"),
  };
}

// --------------------------------------------- --max-wait: the other two modes

/**
 * The `--max-wait`, in ms, above which synchronized rounds send fewer messages
 * than the default mode.
 */
const SYNCHRONIZE_ABOVE = 600;
/** The `TICK` of the other two modes, in ms. */
const SLOW_TICK = 450;

/** The decisions about when values travel. */
interface Mode {
  /** Ensures that the held values are sent within `--max-wait`. */
  forwardHeld(): void;
  /** Returns how long a value that reaches the root now may wait, in ms. */
  batchDelay(): number;
  /** Reacts to a batch from this node's root. */
  onBatch?(): void;
  /** The time between two ticks, in ms. */
  readonly tick: number;
}

interface ModeOptions {
  readonly maxWait: number;
  /** The default mode. */
  readonly batched: Mode;
  readonly root: Root;
  readonly submitHeld: () => void;
  readonly publishWithin: (delay: number) => void;
  readonly sendHeldToAll: () => void;
}

/**
 * Chooses the mode that sends the fewest messages within `--max-wait`.
 *
 * - Direct: each node sends its own values to all others immediately.
 * - Batched: followers submit values immediately, and the root batches them.
 * - Synchronized: followers also buffer their values and then all submit them
 *   at the same moment, so that a round costs one message to and from each
 *   follower.
 */
function chooseMode(node: Node, options: ModeOptions): Mode {
  const { maxWait, batched, sendHeldToAll } = options;
  if (maxWait < BATCH_INTERVAL) {
    return { ...batched, forwardHeld: sendHeldToAll, tick: SLOW_TICK };
  }
  if (maxWait <= SYNCHRONIZE_ABOVE) return batched;
  return synchronizeRounds(node, options);
}

// -------------------------------------- a long --max-wait: synchronized rounds

/** How long the root waits for the rest of a round's submissions, in ms. */
const ROUND_WINDOW = 50;
/**
 * How long a follower waits for the root's batch after submitting a round's
 * values, in ms.
 */
const ROUND_TIMEOUT = 300;

/**
 * Delays step 2, so that a follower submits many values in one message. All
 * followers start a round when they receive the same batch. They therefore
 * submit at about the same time, and the root responds with a single batch.
 */
function synchronizeRounds(
  node: Node,
  { maxWait, root, submitHeld, publishWithin }: ModeOptions,
): Mode {
  /**
   * The follower's phase.
   *
   * - `idle`: values are submitted immediately. A batch starts a round.
   * - `collecting`: values are held until the round ends.
   * - `submitted`: values are held because the next batch should arrive soon.
   */
  let round: "idle" | "collecting" | "submitted" = "idle";
  let roundTimer: Timer | undefined;

  function startRound(): void {
    round = "collecting";
    roundTimer?.cancel();
    // Leave room in `maxWait` for the other two delays of a value: up to
    // ROUND_TIMEOUT before this round started, and ROUND_WINDOW at the root.
    roundTimer = node.after(maxWait - ROUND_TIMEOUT - ROUND_WINDOW, endRound);
  }

  function endRound(): void {
    round = "submitted";
    submitHeld();
    roundTimer = node.after(ROUND_TIMEOUT, becomeIdle);
  }

  function becomeIdle(): void {
    round = "idle";
    submitHeld();
  }

  return {
    tick: SLOW_TICK,
    batchDelay: () => ROUND_WINDOW,
    forwardHeld() {
      // On the root, the followers' next round usually triggers a batch sooner.
      if (root.isSelf()) publishWithin(maxWait);
      else if (round === "idle") submitHeld();
    },
    onBatch() {
      if (round !== "collecting") startRound();
    },
  };
}

// ------------------------------------------------ --durable: surviving a crash

/**
 * Opens this node's write-ahead log in the lin-kv service. The log passes each
 * value to `accept` only after writing it, and restores its values to the
 * replica after a restart.
 */
function openLog(
  node: Node,
  replica: Replica,
  accept: (values: readonly unknown[]) => void,
): WriteAheadLog<unknown> {
  return new WriteAheadLog(node, {
    kv: node.linKv,
    name: "broadcast",
    value: json,
    apply: accept,
    recover: (logged) => replica.recover(logged),
  });
}

if (import.meta.main) await run(broadcast);
