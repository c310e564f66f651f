/**
 * Reference implementations of registers, locks, collections and counters.
 *
 * @module
 */
import {
  failing,
  PHANTOM,
  query,
  REFUSED,
  type Request,
  request,
  type SequentialRequest,
  update,
  type Workload,
} from "./workload.ts";

export function register({ hasCas }: { hasCas: boolean }): Workload {
  return {
    allowsKeys: true,
    aliases: { read: "get", write: "put", cas: "compare_and_set" },
    create({ random, fresh }) {
      let state: number | null = null;
      const read = () => request("read", "query", undefined, () => state);
      const found = (value: unknown) => query("read", "query", value);
      const write = (value = fresh()) =>
        update("write", value, () => state = value);
      const remove = (): Request => ({
        ...update("delete", undefined, () => state = null),
        // A pending deletion would explain a lost write.
        isDefinite: true,
      });
      const cas = (from = state ?? fresh(), to = fresh()) =>
        request("cas", "decision", [from, to], () => {
          if (state !== from) return REFUSED;
          state = to;
          return undefined;
        });
      const staleCas = () => cas(fresh());
      const casViolations = {
        "cas of another value": () => [
          write(),
          request("cas", "decision", [PHANTOM, fresh()], () => {}),
        ],
        "refused cas is visible": () => {
          const refused = fresh();
          return [write(), cas(PHANTOM, refused), found(refused)];
        },
      };
      const requests = [read, read, write, write, remove];
      if (hasCas) requests.push(cas, cas, staleCas);
      return {
        next: () => random.pick(requests)(),
        closing: () => [write(), read()],
        violations: {
          "stale read": () => {
            const old = write();
            return [old, write(), found(old.argument)];
          },
          "lost write": () => [write(), found(null)],
          "phantom read": () => [write(), found(PHANTOM)],
          "failed write is visible": () => {
            const failed = failing(write());
            return [write(), failed, found(failed.argument)];
          },
          "deleted value is visible": () => {
            const deleted = write();
            return [deleted, remove(), found(deleted.argument)];
          },
          ...hasCas && casViolations,
        },
      };
    },
  };
}

export const keyValue: Workload = {
  allowsKeys: true,
  aliases: { get: "read", put: "set" },
  create({ random, fresh }) {
    let state = "";
    const get = () => request("get", "query", undefined, () => state);
    const found = (value: unknown) => query("get", "query", value);
    const put = (text = `p${fresh()}`) =>
      update("put", text, () => state = text);
    const append = (text = `a${fresh()}`) =>
      update("append", text, () => state += text);
    return {
      next: () => random.pick([get, put, append])(),
      closing: () => [append(), get()],
      violations: {
        "lost append": () => {
          const old = put();
          return [old, append(), found(old.argument)];
        },
        "lost put": () => [put(), found("")],
        "failed put is visible": () => {
          const failed = failing(put());
          return [put(), failed, found(failed.argument)];
        },
      },
    };
  },
};

export interface LockOptions {
  /** Whether operations name the client. */
  readonly hasOwner?: boolean;
  readonly hasFence?: boolean;
  readonly isReentrant?: boolean;
  readonly permits?: number;
}

/** The number of times that the holder of a reentrant lock can acquire it. */
const REENTRANT_DEPTH = 2;

export function lock(options: LockOptions): Workload {
  const { hasOwner, hasFence, isReentrant, permits = 1 } = options;
  return {
    allowsKeys: true,
    aliases: { acquire: "lock", release: "unlock" },
    create({ random, fresh, newProcess }) {
      const holders: number[] = [];
      let fence = 0;
      let releases = 0;
      const owner = (client: number) => hasOwner ? { client } : undefined;
      const grant = (client: number) => {
        if (!holders.includes(client)) fence = fresh();
        holders.push(client);
        return hasFence ? { client, fence } : undefined;
      };
      const canAcquire = (client: number) =>
        holders.length < permits ||
        isReentrant && holders[0] === client &&
          holders.length < REENTRANT_DEPTH;
      const acquire = (
        client: number,
        isForced = false,
      ): SequentialRequest => ({
        ...request(
          "acquire",
          "decision",
          owner(client),
          () => isForced || canAcquire(client) ? grant(client) : REFUSED,
        ),
        process: client,
      });
      const release = (client: number): SequentialRequest => {
        releases++;
        const apply = () => {
          if (!holders.includes(client)) return REFUSED;
          holders.splice(holders.indexOf(client), 1);
          return undefined;
        };
        return {
          ...request("release", "decision", owner(client), apply),
          process: client,
        };
      };
      return {
        next: (client) =>
          holders.includes(client) && random.chance(2 / 3)
            ? release(client)
            : acquire(client),
        opening: () => {
          const client = newProcess();
          return [acquire(client), release(client)];
        },
        violations: {
          // Each earlier release may still be pending, and admit one client.
          "too many holders": () =>
            Array.from(
              { length: permits + releases + 1 },
              () => acquire(newProcess(), true),
            ),
        },
      };
    },
  };
}

export function set({ add: f }: { add: "add" | "write" }): Workload {
  return {
    allowsKeys: true,
    aliases: { add: "insert", read: "get" },
    create({ random, fresh }) {
      const elements = new Set<number>();
      const read = () =>
        request("read", "list", undefined, () => [...elements]);
      const add = (element = fresh()) =>
        update(f, element, () => elements.add(element));
      // These faults persist, so that a later final read cannot repair them.
      const lost = () => [update(f, fresh()), add(), read()];
      const failedIsVisible = () => {
        const element = fresh();
        elements.add(element);
        return [failing(add(element)), read()];
      };
      return {
        next: () => random.pick([read, add, add])(),
        closing: () => [add(), read()],
        violations: {
          "lost element": lost,
          ...f === "add" && { "failed add is visible": failedIsVisible },
        },
      };
    },
  };
}

export interface QueueOptions {
  readonly order: "fifo" | "lifo" | "any";
  /** Whether a history ends with a `drain`. */
  readonly isDrained?: boolean;
  readonly allowsDuplicates?: boolean;
}

export function queue(options: QueueOptions): Workload {
  const { order, isDrained, allowsDuplicates } = options;
  const putName = order === "lifo" ? "push" : "enqueue";
  const takeName = order === "lifo" ? "pop" : "dequeue";
  return {
    allowsKeys: true,
    aliases: { enqueue: "push", dequeue: "pop" },
    create({ random, fresh }) {
      const items: number[] = [];
      const put = (item = fresh()) =>
        update(putName, item, () => items.push(item));
      const remove = () => {
        if (items.length === 0) return null;
        if (order === "any") {
          return items.splice(random.integer(items.length), 1)[0];
        }
        return order === "fifo" ? items.shift() : items.pop();
      };
      let takes = 0;
      const take = (): Request => {
        takes++;
        return {
          ...request(takeName, "query", undefined, remove),
          // A drained queue must account for every item.
          isDefinite: isDrained,
        };
      };
      // Each earlier request may still be pending, and take one item.
      const falselyEmpty = () => [
        ...Array.from({ length: takes + 1 }, () => put()),
        taken(null),
      ];
      const taken = (item: unknown) => query(takeName, "query", item);
      const drain = () =>
        request("drain", "list", undefined, () => items.splice(0));
      const duplicate = () => {
        const item = fresh();
        return [update(putName, item), taken(item), taken(item)];
      };
      return {
        next: () => random.pick([put, take])(),
        closing: () => isDrained ? [put(), take(), drain()] : [put(), take()],
        violations: {
          "phantom item": () => [put(), taken(PHANTOM)],
          ...!isDrained && { "falsely empty": falselyEmpty },
          ...allowsDuplicates
            ? { "lost item": () => [update(putName, fresh())] }
            : { "duplicate item": duplicate },
        },
      };
    },
  };
}

export interface CounterOptions {
  readonly deltas: readonly number[];
  /** Whether the closing read is marked as final. */
  readonly hasFinalRead?: boolean;
}

export function counter({ deltas, hasFinalRead }: CounterOptions): Workload {
  return {
    allowsKeys: true,
    aliases: { read: "get" },
    create({ random }) {
      let total = 0;
      const read = () => request("read", "query", undefined, () => total);
      const add = (delta = random.pick(deltas)) =>
        update("add", delta, () => total += delta);
      return {
        next: () => random.pick([read, add, add])(),
        opening: () => [read()],
        closing: () => [add(), { ...read(), isFinal: hasFinalRead }],
        violations: {
          "lost add": () => [update("add", PHANTOM), read()],
          "failed add is visible": () => {
            total += PHANTOM;
            return [failing(add(PHANTOM)), read()];
          },
        },
      };
    },
  };
}
