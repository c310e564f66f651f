#!/usr/bin/env -S deno run --no-config --cached-only --no-prompt
/**
 * Transactions on lists and registers, on every rung of the ladder of
 * consistency (`--consistency MODEL`; https://jepsen.io/consistency).
 *
 * | model                 | what happens to a transaction                      |
 * | --------------------- | -------------------------------------------------- |
 * | strict-serializable   | it is carried out at its place in a log of all     |
 * | serializable          | so if it writes; else here, on the node's own copy |
 * | snapshot-isolation    | here, unless others wrote the same in the meantime |
 * | causal                | here; its writes go to others after their causes   |
 * | monotonic-atomic-view | ... together, in any order                         |
 * | read-committed        | ... each key's last write by itself                |
 * | read-uncommitted      | ... each write by itself                           |
 *
 * Promises: the upper three keep their model, and what is acknowledged, under
 * all faults, kill of all nodes included; they wait for lin-kv. The lower four
 * answer at once, whoever is cut off, and live in memory: no kill. Lists need an
 * order of appends, see below; causal ones take part in the log.
 */
import {
  array,
  canonicalJson,
  either,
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

/** A write's position in the order of writes. Of two writes, the later wins. */
type Stamp = [time: number, origin: string];

/** An append that no list shows yet. */
interface PendingAppend {
  readonly stamp: Stamp;
  readonly op: Op;
}

/** The state that a simulation checks (`workbench/cluster/invariants/lists.ts`). */
interface Revealed {
  /** Whether a node recovers its lists after a kill. */
  readonly isLasting: boolean;
  readonly unsettled: readonly PendingAppend[];
  /**
   * Reports a write, the key's new value, and the stamp of that value. A stamp
   * from the log has no origin. The stamp is omitted when the writes of one
   * transaction to a register, which share a stamp, become visible one by one.
   */
  came?(write: Op, shown: unknown, version?: Stamp): void;
}

/** A first-in, first-out queue. `Array.shift` would copy a long array. */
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
  /** The visible registers and lists, by the names of their keys. */
  readonly #values = new Map<string, unknown>();
  /** Lists that no reply or message refers to, so they can grow in place. */
  readonly #unshared = new Map<string, unknown[]>();
  /** The appends that are not visible yet, by origin and in stamp order. */
  readonly pending = new Map<string, Queue<PendingAppend>>();

  /** Returns a key's value, which later appends leave unchanged. */
  read(name: string): unknown {
    this.#unshared.delete(name);
    return this.#values.get(name) ?? null;
  }

  /** Returns a key's value, which later appends may extend. */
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

/** Copies a list. Any other value counts as an empty list. */
const copyList = (value: unknown): unknown[] =>
  Array.isArray(value) ? [...value] : [];

// ----------------------------------------------------------------- the ladder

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
  /** Least time between two messages to a peer, in ms. */
  const interval = node.option("interval", { default: 20, min: 1 });
  /** Least time between two slots of the log, in ms. */
  const commitInterval = node.option("commit-interval", { default: 3 });
  const state = new State();
  const isLasting = model === "causal" || !(model in unitsOf); // in the log
  const revealed: Revealed = {
    isLasting,
    get unsettled() {
      return [...state.pending.values()].flatMap((queue) => queue.peek());
    },
  };
  node.reveal("lists", revealed);
  const ordered = () => inOrder(node, commitInterval, state, revealed);
  const serve = (run: (txn: Op[]) => Op[] | Promise<Op[]>) =>
    node.on(txn, async ({ txn }) => ({ type: "txn_ok", txn: await run(txn) }));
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
      // A transaction must see its own appends, and so where they are in their
      // lists; two that are cut off from each other can't both say.
      const { onSnapshot } = ordered();
      const run = atOnce(node, model, interval, state, revealed);
      return serve((txn) => (txn.some(isAppend) ? onSnapshot : run)(txn));
    }
    default:
      return serve(atOnce(node, model, interval, state, revealed));
  }
}

// --------------------------------------------------- a transaction, by itself

/** Returns a transaction with the results of its reads, without applying it. */
function execute(txn: readonly Op[], state: State, seesAppends = true): Op[] {
  const keysRead = new Set(txn.filter((op) => !isWrite(op)).map(nameOf));
  /** A private copy of the keys that the transaction reads. */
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

// ----------------------------------------------------- with a log of them all

/** A transaction, and the state that it was answered from, or null. */
type Command = [snapshot: number | null, txn: Op[]];

/** The upper rungs: every node carries out one log of transactions. */
function inOrder(
  node: Node,
  interval: number,
  state: State,
  revealed: Revealed,
) {
  /** How many transactions the log has had, and when keys were written. */
  let position = 0;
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

  /** Its place in the log is between its request and its answer. */
  const strictly = async (txn: Op[]) => (await log.submit([null, txn])).result;

  /**
   * First committer wins (Berenson et al., "A Critique of ANSI SQL Isolation
   * Levels", 1995); who has lost runs at its place in the log, a newer snapshot.
   */
  async function onSnapshot(txn: Op[]): Promise<Op[]> {
    const early = execute(txn, state);
    if (!txn.some(isWrite)) return early;
    const { result, isConflict } = await log.submit([position, txn]);
    return isConflict ? result : early;
  }

  return { strictly, onSnapshot };
}

// ------------------------------------------------------ available without one

/**
 * What others see all of or nothing of: writes of a transaction, its Lamport
 * time, and how many units of each node come before.
 */
type Unit = [time: number, after: Record<string, number>, writes: Op[]];

const units = array(tuple<Unit>(integer, record(natural), ops));
/** Units of an incarnation, and how many of it came before. */
const news = message("news", { by: string, first: natural, units });
/** How many units of an incarnation have come. */
const received = message("received", { by: string, count: natural });
const BATCH = 1000; // units in a message, at most
/** A peer that is silent is told at least so often, in ms. */
const MAX_GAP = 1000;

/** What a peer is told of this node's units. */
interface Link {
  tell(unit: Unit): void;
  /** The peer has so many. */
  received(count: number): void;
}

const compare = ([a, x]: Stamp, [b, y]: Stamp): number =>
  a - b || (x < y ? -1 : Number(x > y));

/** Drops each write to a register that a later write to the same key replaces. */
function finalWrites(writes: readonly Op[]): Op[] {
  const lastIndex = new Map(writes.map((op, i) => [nameOf(op), i]));
  return writes.filter((op, i) =>
    isAppend(op) || lastIndex.get(nameOf(op)) === i
  );
}

/** How the writes of a transaction travel. */
const unitsOf = {
  "read-uncommitted": (writes: Op[]) => writes.map((it) => [it]),
  "read-committed": (writes: Op[]) => finalWrites(writes).map((it) => [it]),
  "monotonic-atomic-view": (writes: Op[]) => [writes],
  "causal": (writes: Op[]) => [writes],
};

type Lower = keyof typeof unitsOf;

/** The lower rungs: the later write of a register stays, by Lamport time. */
function atOnce(
  node: Node,
  model: Lower,
  interval: number,
  state: State,
  revealed: Revealed,
) {
  /** Lamport clock. */
  let time = 0;
  /** When registers were written, and by whom. */
  const stamps = new Map<string, Stamp>();
  /** How many units of each incarnation were heard of, and are visible. */
  const heard = new Map<string, number>();
  const visible = new Map<string, number>();
  /** Received units that wait for their causes, by origin and in its order. */
  const waiting = new Map<string, Queue<{ src: string; unit: Unit }>>();

  function run(txn: Op[]): Op[] {
    const result = execute(txn, state, false);
    const writes = txn.filter(isWrite);
    if (writes.length === 0) return result;
    time++; // of all units: no two transactions overwrite each other in a circle
    for (const unit of unitsOf[model](writes)) tell(unit);
    return result;
  }

  function show(src: string, by: string, [when, , writes]: Unit): void {
    time = Math.max(time, when);
    latest.set(src, when);
    visible.set(by, (visible.get(by) ?? 0) + 1);
    for (const op of writes) {
      const stamp: Stamp = [when, by];
      const last = stamps.get(nameOf(op)) ?? [0, ""];
      if (isAppend(op)) {
        queueOf(state.pending, by).push({ stamp, op });
        newest = Math.max(newest, when);
      } else if (compare(last, stamp) <= 0) {
        stamps.set(nameOf(op), stamp);
        state.apply(op);
      }
    }
    if (revealed.came) {
      for (const op of writes.filter((it) => !isAppend(it))) {
        const name = nameOf(op);
        const version = model === "read-uncommitted"
          ? undefined
          : stamps.get(name);
        revealed.came(op, state.peek(name), version);
      }
    }
    settle();
  }

  // -------------------------------------------------------------------- links

  const links = new Map<string, Link>();

  function tell(writes: Op[]): void {
    const after = model === "causal" ? Object.fromEntries(visible) : {};
    const unit: Unit = [time, after, writes];
    show(node.id, node.incarnation, unit);
    for (const link of links.values()) link.tell(unit);
  }

  /**
   * Tells a peer all units in their order, one batch at a time, again and again
   * until it has them: a lost message holds up all that come after it.
   */
  function linkTo(peer: string): Link {
    const unacknowledged = new Queue<Unit>();
    let first = 0;
    let isResting = false;
    const sender = new SelectiveRepeat<"batch">(node, {
      max: MAX_GAP,
      transmit() {
        const units = unacknowledged.peek(BATCH);
        node.send(peer, news({ by: node.incarnation, first, units }));
      },
    });
    const send = () => {
      if (unacknowledged.first && !isResting) sender.send(["batch"]);
    };
    return {
      tell(unit) {
        unacknowledged.push(unit);
        send();
      },
      received(count) {
        if (count <= first) return; // of a batch that came twice
        unacknowledged.drop(count - first);
        first = count;
        sender.acknowledge("batch");
        isResting = true;
        node.after(interval, () => {
          isResting = false;
          send();
        });
      },
    };
  }

  node.on(received, ({ by, count }, { src }) => {
    if (by === node.incarnation) links.get(src)?.received(count);
  });

  node.on(news, ({ by, first, units }, { src }) => {
    const known = heard.get(by) ?? 0;
    if (first > known) visible.set(by, first); // a killed node knew of those
    const fresh = units.slice(Math.max(0, known - first));
    for (const unit of fresh) queueOf(waiting, by).push({ src, unit });
    heard.set(by, Math.max(known, first + units.length));
    showReadyUnits();
    node.send(src, received({ by, count: heard.get(by) ?? 0 }));
  });

  const isReady = ([, after]: Unit) =>
    Object.entries(after).every(([by, n]) => n <= (visible.get(by) ?? 0));

  /**
   * Shows every waiting unit whose causes are visible. A unit depends on the
   * earlier units of its origin, so only the first of each queue can be next.
   */
  function showReadyUnits(): void {
    let hasProgressed = true;
    while (hasProgressed) {
      hasProgressed = false;
      for (const [by, queue] of waiting) {
        while (queue.first && isReady(queue.first.unit)) {
          show(queue.first.src, by, queue.first.unit);
          queue.drop();
          hasProgressed = true;
        }
      }
    }
  }

  // -------------------------------------------------------------------- lists

  /** The time of each node's last unit. */
  const latest = new Map<string, number>();
  /** The time of the last append that is known here, settled or not. */
  let newest = -1;

  /** Returns the pending append with the lowest stamp. */
  function oldestPending(): PendingAppend | undefined {
    let oldest: PendingAppend | undefined;
    for (const { first } of state.pending.values()) {
      if (first === undefined) continue;
      if (!oldest || compare(first.stamp, oldest.stamp) < 0) oldest = first;
    }
    return oldest;
  }

  /**
   * Adds pending appends to their lists in stamp order. An append must wait until
   * every peer has sent a later unit, because no earlier append can arrive after
   * that (Lamport, "Time, Clocks, and the Ordering of Events", 1978). Lists are
   * therefore stale during a partition, but never in the wrong order.
   */
  function settle(): void {
    const horizon = Math.min(...node.peers.map((id) => latest.get(id) ?? 0));
    for (let next = oldestPending(); next; next = oldestPending()) {
      const { stamp, op } = next;
      if (stamp[0] >= horizon) return;
      queueOf(state.pending, stamp[1]).drop();
      state.apply(op);
      revealed.came?.(op, state.peek(nameOf(op)));
    }
  }

  node.onInit(() => {
    for (const peer of node.peers) links.set(peer, linkTo(peer));
    node.every(interval, () => {
      if ((latest.get(node.id) ?? 0) > newest) return;
      time++;
      tell([]); // so that others can show what came before
    });
  });

  return run;
}

if (import.meta.main) await run(listAppend);
