#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Transactions on lists and registers, with a configurable consistency model
 * (`--consistency MODEL`; see https://jepsen.io/consistency).
 *
 * Three models order writes through a shared log in lin-kv:
 *
 * - `strict-serializable`: every transaction runs at its position in the log.
 * - `serializable`: writers use the log, but read-only transactions run
 *   locally.
 * - `snapshot-isolation`: a transaction runs on the local snapshot, and runs
 *   again at its position in the log if a concurrent write conflicts with it.
 *
 * The other four run transactions locally and replicate their writes later:
 *
 * - `causal`: a transaction's writes become visible together, and only after
 *   the writes on which they depend.
 * - `monotonic-atomic-view`: a transaction's writes become visible together.
 * - `read-committed`: a transaction's last write to each key is replicated
 *   separately.
 * - `read-uncommitted`: every write is replicated separately.
 *
 * The first three keep their guarantees and lose no acknowledged write under
 * any fault, even if all nodes are killed, but they must wait for lin-kv. The
 * other four reply immediately even during a partition, but they keep their
 * data in memory and do not tolerate kills. As an exception, `causal` sends any
 * transaction that appends to a list through the log, because all nodes must
 * agree on the order of appends.
 *
 * The shared log is lib/blocks/kv_logs/state_machine.ts. The other models send
 * their writes with lib/blocks/selective_repeat.ts.
 */
import {
  array,
  canonicalJson,
  checkSize,
  either,
  inBatches,
  integer,
  json,
  literal,
  message,
  natural,
  type Node,
  record,
  run,
  SelectiveRepeat,
  StateMachine,
  string,
  tuple,
} from "../lib/maelstrom.ts";

/** `["r", key, null]`, `["append", key, element]` or `["w", key, value]`. */
type Op = [f: "r" | "append" | "w", key: unknown, value: unknown];

const f = either(literal("r"), either(literal("append"), literal("w")));
const ops = array(tuple<Op>(f, json, json));
const txn = message("txn", { txn: ops }, { txn: ops });

const nameOf = ([, key]: Op) => canonicalJson(key);
const isWrite = ([f]: Op) => f !== "r";
const isAppend = ([f]: Op) => f === "append";

/**
 * A write's position in the order of writes. If two writes conflict, the write
 * with the later stamp wins.
 */
type Stamp = [time: number, origin: string];

/** An append that has been received but not yet added to its list. */
interface PendingAppend {
  readonly stamp: Stamp;
  readonly op: Op;
}

/**
 * The state that the node exposes to the simulator's invariant checks
 * (`workbench/cluster/state/invariants/solutions/lists.ts`).
 */
interface Revealed {
  /** Whether a node recovers its lists after a kill. */
  readonly isLasting: boolean;
  readonly unsettled: readonly PendingAppend[];
  /**
   * Reports a write to the simulator, along with the key's new value and the
   * stamp of that value. In models that use the log, the stamp is a log
   * position with an empty origin. The stamp is omitted if a transaction's
   * writes to one register become visible one at a time, because those writes
   * share a stamp, which therefore cannot identify the value.
   */
  came?(write: Op, shown: unknown, version?: Stamp): void;
}

/**
 * A first-in, first-out queue. It avoids `Array.shift`, which is slow on long
 * arrays because it copies the remaining items.
 */
class Queue<T> {
  #items: T[] = [];
  /** The number of items at the start of `#items` that have been removed. */
  #removed = 0;

  get first(): T | undefined {
    return this.#items[this.#removed];
  }

  push(item: T): void {
    this.#items.push(item);
  }

  /** Returns the first `count` items without removing them. */
  peek(count = Infinity): T[] {
    return this.#items.slice(this.#removed, this.#removed + count);
  }

  /** Removes the first `count` items, in amortized constant time per item. */
  drop(count = 1): void {
    this.#removed += count;
    if (2 * this.#removed < this.#items.length) return;
    this.#items = this.peek();
    this.#removed = 0;
  }
}

/** Returns the queue with this name, and creates it if necessary. */
function queueOf<T>(queues: Map<string, Queue<T>>, name: string): Queue<T> {
  const queue = queues.get(name) ?? new Queue<T>();
  queues.set(name, queue);
  return queue;
}

/** One node's copy of the data. */
class State {
  /**
   * The visible registers and lists, indexed by the canonical JSON of their
   * keys.
   */
  readonly #values = new Map<string, unknown>();
  /** Lists that no reply or message refers to, so they can grow in place. */
  readonly #unshared = new Map<string, unknown[]>();
  /**
   * The appends that are not visible yet, in one queue per originating node.
   * Each queue is sorted by stamp.
   */
  readonly pending = new Map<string, Queue<PendingAppend>>();

  /** Returns a key's value. Later appends do not modify the returned list. */
  read(name: string): unknown {
    this.#unshared.delete(name);
    return this.#values.get(name) ?? null;
  }

  /**
   * Returns a key's value. Later appends may modify the returned list in place.
   */
  peek(name: string): unknown {
    return this.#values.get(name) ?? null;
  }

  /** Applies a write or an append. */
  apply(op: Op): void {
    const name = nameOf(op);
    const [, , value] = op;
    if (isAppend(op)) this.#append(name, value);
    else this.set(name, value);
  }

  set(name: string, value: unknown): void {
    this.#unshared.delete(name);
    this.#values.set(name, value);
  }

  #append(name: string, element: unknown): void {
    const list = this.#unshared.get(name) ?? copyList(this.peek(name));
    list.push(element);
    this.#unshared.set(name, list);
    this.#values.set(name, list);
  }
}

/** Copies a list. Any other value is treated as an empty list. */
const copyList = (value: unknown): unknown[] =>
  Array.isArray(value) ? [...value] : [];

// --------------------------------------------------------- consistency models

const models = [
  "read-uncommitted",
  "read-committed",
  "monotonic-atomic-view",
  "causal",
  "snapshot-isolation",
  "serializable",
  "strict-serializable",
] as const;

export default function listAppend(node: Node): void {
  const model = node.choice("consistency", models, "strict-serializable");
  /** The minimum time between messages to a peer, in ms. */
  const interval = node.option("interval", { default: 20, min: 1 });
  /** The minimum time between writes to the log, in ms. */
  const commitInterval = node.option("commit-interval", { default: 3 });
  const state = new State();
  // Lists survive a kill in the models that store them in the log.
  const isLasting = model === "causal" || !(model in splitWrites);
  const revealed: Revealed = {
    isLasting,
    get unsettled() {
      return [...state.pending.values()].flatMap((queue) => queue.peek());
    },
  };
  node.reveal("lists", revealed);
  const ordered = () =>
    createOrderedRunner(node, commitInterval, state, revealed);
  const serve = (run: (txn: Op[]) => Op[] | Promise<Op[]>) =>
    node.on(txn, async ({ txn }) => {
      checkSize(txn);
      return { type: "txn_ok", txn: await run(txn) };
    });
  switch (model) {
    case "strict-serializable":
      return serve(ordered().strictly);
    case "serializable": {
      const { strictly, onSnapshot } = ordered();
      return serve((txn) => (txn.some(isWrite) ? strictly : onSnapshot)(txn));
    }
    case "snapshot-isolation":
      return serve(ordered().onSnapshot);
    case "causal": {
      // Transactions that append go through the log. A transaction must see its
      // own appends, so it must know their positions in the list, and
      // partitioned nodes cannot choose those positions independently.
      const { onSnapshot } = ordered();
      const run = createAvailableRunner(node, model, interval, state, revealed);
      return serve((txn) => (txn.some(isAppend) ? onSnapshot : run)(txn));
    }
    default:
      return serve(
        createAvailableRunner(node, model, interval, state, revealed),
      );
  }
}

// ------------------------------------------------------------ local execution

/** Returns a transaction with the results of its reads, without applying it. */
function execute(txn: readonly Op[], state: State, seesAppends = true): Op[] {
  const keysRead = new Set(txn.filter((op) => !isWrite(op)).map(nameOf));
  /** A private copy of the values that the transaction reads. */
  const view = new State();
  for (const name of keysRead) view.set(name, state.read(name));
  return txn.map((op): Op => {
    const [f, key] = op;
    const name = nameOf(op);
    if (f === "r") return [f, key, view.read(name)];
    if (keysRead.has(name) && (f === "w" || seesAppends)) view.apply(op);
    return op;
  });
}

// ----------------------------------------------------- models that use the log

/**
 * A transaction and the log position of the snapshot that it ran on, if any.
 */
type Command = [snapshot: number | null, txn: Op[]];

/** Implements the strong models, in which all nodes apply one shared log. */
function createOrderedRunner(
  node: Node,
  interval: number,
  state: State,
  revealed: Revealed,
) {
  /** The number of transactions applied from the log. */
  let position = 0;
  /** The log position of the last write to each key. */
  const written = new Map<string, number>();

  const log = new StateMachine(node, "txn", {
    command: tuple<Command>(either(integer, literal(null)), ops),
    interval,
    patience: 0,
    apply([snapshot, txn]: Command) {
      position++;
      const result = execute(txn, state);
      const writes = txn.filter(isWrite);
      let isConflict = snapshot === null;
      for (const name of new Set(writes.map(nameOf))) {
        isConflict ||= (written.get(name) ?? 0) > (snapshot ?? 0);
        written.set(name, position);
      }
      for (const op of writes) state.apply(op);
      if (revealed.came) {
        for (const op of writes) {
          revealed.came(op, state.peek(nameOf(op)), [position, ""]);
        }
      }
      return { result, isConflict };
    },
  });

  /**
   * Runs a transaction at its position in the log. That position is assigned
   * after the request arrives and before the reply is sent, so the log respects
   * real-time order.
   */
  const strictly = async (txn: Op[]) => (await log.submit([null, txn])).result;

  /**
   * Runs a transaction on the local snapshot. If two transactions conflict, the
   * first committer wins (Berenson et al., "A Critique of ANSI SQL Isolation
   * Levels", 1995). The other transaction runs again at its position in the log
   * and returns that result instead.
   */
  async function onSnapshot(txn: Op[]): Promise<Op[]> {
    const snapshotResult = execute(txn, state);
    if (!txn.some(isWrite)) return snapshotResult;
    const { result, isConflict } = await log.submit([position, txn]);
    return isConflict ? result : snapshotResult;
  }

  return { strictly, onSnapshot };
}

// ---------------------------------------------------- totally available models

/**
 * A group of writes that become visible atomically. `time` is their Lamport
 * timestamp. `after` lists the unit's causal dependencies: for each originating
 * node, the number of that node's units that must be visible first.
 */
type Unit = [time: number, after: Record<string, number>, writes: Op[]];

const units = array(tuple<Unit>(integer, record(natural), ops));
/**
 * A message that carries consecutive units, starting at index `first` of the
 * sender's stream. `by` is the sender's incarnation ID, which changes on every
 * restart.
 */
const news = message("news", { by: string, first: natural, units });
/** Acknowledges the first `count` units from the incarnation `by`. */
const received = message("received", { by: string, count: natural });
const MAX_UNITS_PER_MESSAGE = 1000;
/** The maximum time between retransmissions to a silent peer, in ms. */
const MAX_GAP = 1000;
/** The units in a retransmission. The first message may only be queued. */
const RESENT_UNITS = 4;

/** The outgoing stream of this node's units to one peer. */
interface Link {
  enqueue(unit: Unit): void;
  /** Records that the peer has acknowledged the first `count` units. */
  received(count: number): void;
}

/**
 * Creates a link that sends units to a peer in order, one batch at a time. It
 * resends the start of a batch until that is acknowledged, so a lost message
 * delays all later units.
 */
function linkTo(node: Node, peer: string, interval: number): Link {
  const unacknowledged = new Queue<Unit>();
  let first = 0;
  let isThrottled = false;
  const sender = new SelectiveRepeat<"batch">(node, {
    max: MAX_GAP,
    transmit(_, last) {
      const count = last ? RESENT_UNITS : MAX_UNITS_PER_MESSAGE;
      const [batch = []] = inBatches(unacknowledged.peek(count));
      node.send(peer, news({ by: node.incarnation, first, units: batch }));
    },
  });
  const send = () => {
    if (unacknowledged.first && !isThrottled) sender.send(["batch"]);
  };
  return {
    enqueue(unit) {
      unacknowledged.push(unit);
      send();
    },
    received(count) {
      if (count <= first) return; // This acknowledgment is a duplicate.
      unacknowledged.drop(count - first);
      first = count;
      sender.acknowledge("batch");
      isThrottled = true;
      node.after(interval, () => {
        isThrottled = false;
        send();
      });
    },
  };
}

const compare = ([a, x]: Stamp, [b, y]: Stamp): number =>
  a - b || (x < y ? -1 : Number(x > y));

/**
 * Drops each register write that is overwritten by a later write to the same
 * key.
 */
function finalWrites(writes: readonly Op[]): Op[] {
  const lastIndex = new Map(writes.map((op, i) => [nameOf(op), i]));
  return writes.filter((op, i) =>
    isAppend(op) || lastIndex.get(nameOf(op)) === i
  );
}

/**
 * The function that splits a transaction's writes into units, for each model.
 */
const splitWrites = {
  "read-uncommitted": (writes: Op[]) => writes.map((op) => [op]),
  "read-committed": (writes: Op[]) => finalWrites(writes).map((op) => [op]),
  "monotonic-atomic-view": (writes: Op[]) => [writes],
  "causal": (writes: Op[]) => [writes],
};

type AvailableModel = keyof typeof splitWrites;

/**
 * Adds appends to their lists in stamp order. An append must wait until every
 * peer has sent a unit with a later time, because only then is it certain that
 * no earlier append can still arrive (Lamport, "Time, Clocks, and the Ordering
 * of Events", 1978). Lists are therefore stale during a partition, but never in
 * the wrong order.
 */
class AppendOrder {
  readonly #node: Node;
  readonly #state: State;
  readonly #revealed: Revealed;
  /** The Lamport timestamp of the last unit applied from each node. */
  readonly #latest = new Map<string, number>();
  /** The time of the latest known append, whether or not it is visible yet. */
  #newest = -1;

  constructor(node: Node, state: State, revealed: Revealed) {
    this.#node = node;
    this.#state = state;
    this.#revealed = revealed;
  }

  add(append: PendingAppend): void {
    const [time, origin] = append.stamp;
    queueOf(this.#state.pending, origin).push(append);
    this.#newest = Math.max(this.#newest, time);
  }

  /** Whether a node has yet to send a unit that is later than every append. */
  isWaitingFor(id: string): boolean {
    return this.#timeOf(id) <= this.#newest;
  }

  /** Records a node's time, and applies the appends whose order is final. */
  advance(src: string, time: number): void {
    this.#latest.set(src, time);
    const horizon = Math.min(...this.#node.peers.map((id) => this.#timeOf(id)));
    for (let next = this.#oldest(); next; next = this.#oldest()) {
      const { stamp, op } = next;
      if (stamp[0] >= horizon) return;
      queueOf(this.#state.pending, stamp[1]).drop();
      this.#state.apply(op);
      this.#revealed.came?.(op, this.#state.peek(nameOf(op)));
    }
  }

  #timeOf(id: string): number {
    return this.#latest.get(id) ?? 0;
  }

  /** Returns the pending append with the lowest stamp. */
  #oldest(): PendingAppend | undefined {
    let oldest: PendingAppend | undefined;
    for (const { first } of this.#state.pending.values()) {
      if (first === undefined) continue;
      if (!oldest || compare(first.stamp, oldest.stamp) < 0) oldest = first;
    }
    return oldest;
  }
}

/**
 * Implements the totally available models. Concurrent writes to a register are
 * resolved by last-writer-wins on Lamport time.
 */
function createAvailableRunner(
  node: Node,
  model: AvailableModel,
  interval: number,
  state: State,
  revealed: Revealed,
) {
  /** Lamport clock. */
  let time = 0;
  /** The stamp of the last write to each register. */
  const stamps = new Map<string, Stamp>();
  /** The number of units received from each incarnation. */
  const receivedCounts = new Map<string, number>();
  /** The number of visible units from each incarnation. */
  const visible = new Map<string, number>();
  /**
   * Received units whose dependencies are not visible yet, in one queue per
   * origin.
   */
  const waiting = new Map<string, Queue<{ src: string; unit: Unit }>>();
  const appends = new AppendOrder(node, state, revealed);

  function run(txn: Op[]): Op[] {
    const result = execute(txn, state, false);
    const writes = txn.filter(isWrite);
    if (writes.length === 0) return result;
    // All units of a transaction share one timestamp, so every register orders
    // the writes of two transactions the same way. This rules out write cycles
    // (G0).
    time++;
    for (const unit of splitWrites[model](writes)) publish(unit);
    return result;
  }

  function applyUnit(src: string, by: string, [when, , writes]: Unit): void {
    time = Math.max(time, when);
    visible.set(by, (visible.get(by) ?? 0) + 1);
    for (const op of writes) {
      const stamp: Stamp = [when, by];
      const last = stamps.get(nameOf(op)) ?? [0, ""];
      if (isAppend(op)) {
        appends.add({ stamp, op });
      } else if (compare(last, stamp) <= 0) {
        stamps.set(nameOf(op), stamp);
        state.apply(op);
      }
    }
    if (revealed.came) {
      for (const op of writes.filter((op) => !isAppend(op))) {
        const name = nameOf(op);
        const version = model === "read-uncommitted"
          ? undefined
          : stamps.get(name);
        revealed.came(op, state.peek(name), version);
      }
    }
    appends.advance(src, when);
  }

  // -------------------------------------------------------------------- links

  const links = new Map<string, Link>();

  function publish(writes: Op[]): void {
    const after = model === "causal" ? Object.fromEntries(visible) : {};
    const unit: Unit = [time, after, writes];
    applyUnit(node.id, node.incarnation, unit);
    for (const link of links.values()) link.enqueue(unit);
  }

  node.on(received, ({ by, count }, { src }) => {
    if (by === node.incarnation) links.get(src)?.received(count);
  });

  node.on(news, ({ by, first, units }, { src }) => {
    const known = receivedCounts.get(by) ?? 0;
    // A gap means that this node has restarted. The sender will not resend
    // units that were acknowledged before the restart, so count them as
    // visible.
    if (first > known) visible.set(by, first);
    const fresh = units.slice(Math.max(0, known - first));
    for (const unit of fresh) queueOf(waiting, by).push({ src, unit });
    receivedCounts.set(by, Math.max(known, first + units.length));
    applyReadyUnits();
    node.send(src, received({ by, count: receivedCounts.get(by) ?? 0 }));
  });

  const isReady = ([, after]: Unit) =>
    Object.entries(after).every(([by, n]) => n <= (visible.get(by) ?? 0));

  /**
   * Applies every waiting unit whose dependencies are visible. A unit depends
   * on all earlier units from the same origin, so only the head of each queue
   * needs to be checked.
   */
  function applyReadyUnits(): void {
    let hasProgressed = true;
    while (hasProgressed) {
      hasProgressed = false;
      for (const [by, queue] of waiting) {
        while (queue.first && isReady(queue.first.unit)) {
          applyUnit(queue.first.src, by, queue.first.unit);
          queue.drop();
          hasProgressed = true;
        }
      }
    }
  }

  node.onInit(() => {
    for (const peer of node.peers) {
      links.set(peer, linkTo(node, peer, interval));
    }
    node.every(interval, () => {
      if (!appends.isWaitingFor(node.id)) return;
      time++;
      publish([]); // An empty unit lets peers apply their pending appends.
    });
  });

  return run;
}

if (import.meta.main) await run(listAppend);
