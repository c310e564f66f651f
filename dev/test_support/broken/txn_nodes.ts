/**
 * Transactional nodes for registers and lists. `oneRegister` is correct, and
 * every other node has one bug. Most of the broken nodes misuse an in-memory
 * database that the whole cluster shares.
 *
 * @module
 */

import {
  array,
  ErrorCode,
  json,
  message,
  type Node,
  type Program,
  RpcError,
  string,
  tuple,
} from "@glomers/maelstrom";

type Mop = [f: string, key: unknown, value: unknown];
type State = ReadonlyMap<unknown, unknown>;

const transaction = message(
  "txn",
  { txn: array(tuple<Mop>(string, json, json)) },
  { txn: array(tuple<Mop>(string, json, json)) },
);

function serve(
  node: Node,
  execute: (txn: readonly Mop[]) => Promise<Mop[]>,
): void {
  node.on(transaction, async ({ txn }) => ({
    type: "txn_ok",
    txn: await execute(txn),
  }));
}

/** Applies a micro-operation and returns it in the form used in the reply. */
function perform(state: Map<unknown, unknown>, [f, key, value]: Mop): Mop {
  const old = state.get(key) ?? null;
  if (f === "r") return [f, key, old];
  const list = Array.isArray(old) ? old : [];
  state.set(key, f === "w" ? value : [...list, value]);
  return [f, key, value];
}

function performAll(state: Map<unknown, unknown>, txn: readonly Mop[]): Mop[] {
  return txn.map((mop) => perform(state, mop));
}

const written = (txn: readonly Mop[]) =>
  new Set(txn.filter(([f]) => f !== "r").map(([, key]) => key));

const pause = (node: Node) => node.sleep(10 * node.random());

/** A mutex that runs tasks sequentially. */
class Lock {
  #last: Promise<unknown> = Promise.resolve();

  run<T>(task: () => Promise<T>): Promise<T> {
    const result = this.#last.then(task);
    this.#last = result.catch(() => {});
    return result;
  }
}

/** Creates a correct node that keeps the whole database in one lin-kv key. */
export function oneRegister(): Program {
  return (node) =>
    serve(node, async (txn) => {
      let result: Mop[] = [];
      await node.linKv.update("database", (entries) => {
        const state = new Map(Array.isArray(entries) ? entries : []);
        result = performAll(state, txn);
        return [...state];
      }, []);
      return result;
    });
}

/** Creates nodes that never replicate their local state. */
export function isolated(): Program {
  return (node) => {
    const state = new Map<unknown, unknown>();
    serve(node, (txn) => Promise.resolve(performAll(state, txn)));
  };
}

/**
 * Creates nodes that apply micro-operations without isolation and pause between
 * them.
 */
export function torn(): Program {
  const state = new Map<unknown, unknown>();
  return (node) =>
    serve(node, async (txn) => {
      const result: Mop[] = [];
      for (const mop of txn) {
        result.push(perform(state, mop));
        await pause(node);
      }
      return result;
    });
}

/**
 * Creates nodes that serialize writing transactions but publish their writes
 * one key at a time.
 */
export function fractured(): Program {
  const state = new Map<unknown, unknown>();
  const lock = new Lock();
  return (node) =>
    serve(node, (txn) => {
      const keys = written(txn);
      if (keys.size === 0) return Promise.resolve(performAll(state, txn));
      return lock.run(async () => {
        const after = new Map(state);
        const result = performAll(after, txn);
        for (const key of keys) {
          state.set(key, after.get(key));
          await pause(node);
        }
        return result;
      });
    });
}

/**
 * Creates nodes that expose writes immediately and then roll some transactions
 * back.
 */
export function dirtyReads(): Program {
  const state = new Map<unknown, unknown>();
  return (node) =>
    serve(node, async (txn) => {
      const before = new Map(state);
      const result = performAll(state, txn);
      await pause(node);
      if (node.random() > 0.1) return result;
      for (const [f, key, value] of txn) {
        const now = state.get(key);
        if (f === "append" && Array.isArray(now)) {
          state.set(key, now.filter((element) => element !== value));
        } else if (f === "w" && now === value) state.set(key, before.get(key));
      }
      throw new RpcError(ErrorCode.txnConflict, "changed my mind");
    });
}

/**
 * Creates nodes that read from a snapshot and commit without checking for
 * conflicts.
 */
export function lostUpdates(): Program {
  const state = new Map<unknown, unknown>();
  return (node) =>
    serve(node, async (txn) => {
      const localState = new Map(state);
      const result = performAll(localState, txn);
      await pause(node);
      for (const key of written(txn)) state.set(key, localState.get(key));
      return result;
    });
}

/**
 * Creates nodes that provide snapshot isolation, where the first committer wins
 * a write conflict.
 */
export function writeSkew(): Program {
  const state = new Map<unknown, unknown>();
  return (node) =>
    serve(node, async (txn) => {
      const snapshot = new Map(state);
      const localState = new Map(state);
      const result = performAll(localState, txn);
      await pause(node);
      const keys = written(txn);
      if ([...keys].some((key) => state.get(key) !== snapshot.get(key))) {
        throw new RpcError(ErrorCode.txnConflict, "another one was first");
      }
      for (const key of keys) state.set(key, localState.get(key));
      return result;
    });
}

/** Creates nodes whose transactions do not see their own writes. */
export function forgetful(): Program {
  const state = new Map<unknown, unknown>();
  return (node) =>
    serve(node, (txn) => {
      const before: State = new Map(state);
      performAll(state, txn);
      return Promise.resolve(
        txn.map(([f, key, value]): Mop => [
          f,
          key,
          f === "r" ? before.get(key) ?? null : value,
        ]),
      );
    });
}

/**
 * Creates nodes whose read-only transactions see an old state.
 *
 * @param isMonotonic Whether each node's reads only move forward in time.
 */
function stale(isMonotonic: boolean): Program {
  const states: State[] = [new Map()];
  return (node) => {
    let seen = 0;
    serve(node, (txn) => {
      const last = states.length - 1;
      if (written(txn).size > 0) {
        const state = new Map(states[last]);
        const result = performAll(state, txn);
        seen = states.push(state) - 1;
        return Promise.resolve(result);
      }
      const age = Math.floor(10 * node.random());
      const version = Math.max(isMonotonic ? seen : 0, last - age);
      seen = Math.max(seen, version);
      return Promise.resolve(performAll(new Map(states[version]), txn));
    });
  };
}

/** Creates nodes whose reads are stale but monotonic. */
export const laggingReplicas = (): Program => stale(true);

/** Creates nodes whose reads jump between newer and older states. */
export const jumpingReplicas = (): Program => stale(false);

/** Creates replicas that see each other's writes only after a delay. */
export function longForks(): Program {
  const copies = new Map<string, Map<unknown, unknown>>();
  return (node) => {
    const localState = new Map<unknown, unknown>();
    node.onInit(() => void copies.set(node.id, localState));
    serve(node, (txn) => {
      // Each node writes a separate set of keys, so writes never conflict.
      const nodeIndex = node.ids.indexOf(node.id);
      const isMine = ([, key]: Mop) =>
        Number(key) % node.ids.length === nodeIndex;
      if (!txn.every((mop) => mop[0] === "r" || isMine(mop))) {
        throw new RpcError(ErrorCode.txnConflict, "not my key");
      }
      const result = performAll(localState, txn);
      const writes = txn.filter(([f]) => f !== "r");
      for (const [id, copy] of copies) {
        if (id !== node.id) node.after(50, () => void performAll(copy, writes));
      }
      return Promise.resolve(result);
    });
  };
}

/**
 * Creates nodes that sometimes apply writes twice, as an unsafe retry would.
 */
export function eagerRetries(): Program {
  const state = new Map<unknown, unknown>();
  return (node) =>
    serve(node, (txn) => {
      const result = performAll(state, txn);
      const writes = txn.filter(([f]) => f !== "r");
      if (node.random() < 0.05) performAll(state, writes);
      return Promise.resolve(result);
    });
}

/** Creates nodes that return a number for every read of a list. */
export function scalars(): Program {
  return (node) =>
    serve(node, (txn) =>
      Promise.resolve(
        txn.map(([f, key, value]): Mop => [f, key, f === "r" ? 0 : value]),
      ));
}
