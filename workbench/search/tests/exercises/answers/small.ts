/**
 * Short answers to the exercises on IDs and transactions.
 *
 * @module
 */
import {
  array,
  integer,
  json,
  message,
  type Node,
  type Program,
  string,
} from "@glomers/maelstrom";

export const nameAndMillisecond: Program = (node) => {
  node.serve("unique-ids", {
    generate: () => ({
      type: "generate_ok",
      id: `${node.id}-${Math.floor(node.now())}`,
    }),
  });
};

/** Applies a transaction's writes only after all of its reads. */
export function ignoreOwnWrites(node: Node): void {
  const store = new Map<unknown, unknown>();
  node.serve("txn-rw-register", {
    txn({ txn }) {
      for (const op of txn) if (op[0] === "r") op[2] = store.get(op[1]) ?? null;
      for (const [f, key, value] of txn) if (f === "w") store.set(key, value);
      return { type: "txn_ok", txn };
    },
  });
}

export function storeNothing(node: Node): void {
  node.serve("txn-rw-register", {
    txn: ({ txn }) => ({ type: "txn_ok", txn }),
  });
}

const update = message("update", {
  clock: integer,
  origin: string,
  writes: array(array(json)),
}, {});

/** Follows the hints of stage 6b or, with "final writes", those of 6c. */
export const replicate =
  (unit: "every write" | "final writes"): Program => (node) => {
    const store = new Map<
      unknown,
      { value: unknown; clock: number; origin: string }
    >();
    let latest = 0;

    async function deliver(clock: number, writes: unknown[][]): Promise<void> {
      const request = update({ clock, origin: node.id, writes });
      let isAcknowledged = false;
      while (!isAcknowledged) {
        isAcknowledged = await node.rpc(node.peers[0], request, {
          timeout: 500,
        }).then(() => true, () => false);
      }
    }

    node.on(update, ({ clock, origin, writes }) => {
      latest = Math.max(latest, clock);
      for (const [key, value] of writes) {
        const old = store.get(key);
        const isNewer = old === undefined || clock > old.clock ||
          clock === old.clock && origin >= old.origin;
        if (isNewer) store.set(key, { value, clock, origin });
      }
      return { type: "update_ok" };
    });

    node.serve("txn-rw-register", {
      txn({ txn }) {
        const clock = ++latest;
        const writes = new Map<unknown, unknown>();
        for (const op of txn) {
          const [f, key, value] = op;
          if (f === "r") {
            op[2] = store.get(key)?.value ?? null;
            continue;
          }
          store.set(key, { value, clock, origin: node.id });
          if (unit === "every write") deliver(clock, [[key, value]]);
          else writes.set(key, value);
        }
        if (writes.size > 0) deliver(clock, [...writes]);
        return { type: "txn_ok", txn };
      },
    });
  };
