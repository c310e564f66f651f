/**
 * Reference implementations for transactions and for Jepsen's special tests.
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
  update,
  type Workload,
} from "./workload.ts";

/** A read or a write inside a transaction. */
export type MicroOperation = readonly [f: string, key: number, value: unknown];

const KEYS = [1, 2, 3];
const MAX_TRANSACTION_LENGTH = 3;

export function transactions(
  names: { read: string; write: string },
): Workload {
  const isList = names.write === "append";
  return {
    allowsKeys: false,
    aliases: { txn: "transaction" },
    create({ random, fresh }) {
      const written = new Map(KEYS.map((key) => [key, [] as unknown[]]));
      const read = (key: number): MicroOperation => [names.read, key, null];
      const write = (key: number): MicroOperation => [
        names.write,
        key,
        fresh(),
      ];
      const visible = (values: readonly unknown[]) =>
        isList ? [...values] : values.at(-1) ?? null;
      const execute = ([f, key, value]: MicroOperation): MicroOperation => {
        const values = written.get(key)!;
        if (f === names.read) return [f, key, visible(values)];
        values.push(value);
        return [f, key, value];
      };
      const txn = (...steps: MicroOperation[]) =>
        request("txn", "opaque", steps, () => steps.map(execute));
      const misread = (key: number, change: (values: unknown[]) => unknown[]) =>
        request("txn", "opaque", [read(key)], () => [
          [names.read, key, visible(change(written.get(key)!))],
        ]);
      const randomStep = () => random.pick([read, write])(random.pick(KEYS));
      const [key] = KEYS;
      return {
        next: () => {
          const length = 1 + random.integer(MAX_TRANSACTION_LENGTH);
          return txn(...Array.from({ length }, randomStep));
        },
        closing: () => [txn(write(key)), txn(...KEYS.map(read))],
        violations: {
          "stale read": () => [
            txn(write(key)),
            txn(read(key), write(key)),
            misread(key, (values) => values.slice(0, -1)),
          ],
          "aborted read": () => {
            const aborted = write(key);
            return [
              txn(write(key)),
              failing(txn(aborted)),
              misread(key, (values) => [...values, aborted[2]]),
            ];
          },
        },
      };
    },
  };
}

export const kafka: Workload = {
  allowsKeys: false,
  create({ random, fresh }) {
    const log: [offset: number, value: number][] = [];
    const positions = new Map<number, number>();
    const send = (value = fresh()) =>
      request("send", "opaque", [["send", "k", value]], () => {
        log.push([log.length, value]);
        return [["send", "k", log.at(-1)]];
      });
    const poll = (process?: number) =>
      request("poll", "opaque", [["poll"]], () => {
        if (process === undefined) return [["poll", { k: [...log] }]];
        const messages = log.slice(positions.get(process) ?? 0);
        positions.set(process, log.length);
        return [["poll", messages.length > 0 ? { k: messages } : {}]];
      });
    return {
      next: (process) => random.chance(1 / 2) ? send() : poll(process),
      closing: () => [send(), poll()],
      violations: {
        "offset used twice": () => {
          const value = fresh();
          const reuse = () => [["send", "k", [log.length - 1, value]]];
          return [
            send(),
            request("send", "opaque", [["send", "k", value]], reuse),
          ];
        },
      },
    };
  },
};

export const monotonic: Workload = {
  allowsKeys: false,
  create({ random }) {
    let x = 0;
    const inc = () =>
      request("inc", "opaque", undefined, () => {
        x++;
        return { x };
      });
    const read = (lag = 0) =>
      request("read", "opaque", undefined, () => ({ x: x - lag }));
    return {
      next: () => random.pick([inc, read])(),
      closing: () => [inc(), read()],
      violations: { "counter goes back": () => [inc(), read(), read(1)] },
    };
  },
};

export const uniqueIds: Workload = {
  allowsKeys: false,
  create({ fresh }) {
    const generate = (id = `id-${fresh()}`) => query("generate", "query", id);
    return {
      next: () => generate(),
      closing: () => [generate()],
      violations: {
        "duplicate id": () => {
          const first = generate();
          return [first, generate(), first];
        },
      },
    };
  },
};

const ACCOUNTS = [0, 1, 2];
const OPENING_BALANCE = 100;
const MAX_AMOUNT = 3;

export const bank: Workload = {
  allowsKeys: false,
  create({ random }) {
    const balances = ACCOUNTS.map(() => OPENING_BALANCE);
    const read = () =>
      request("read", "opaque", undefined, () => ({ ...balances }));
    const transfer = () => {
      const [from, to] = random.shuffle(ACCOUNTS);
      const amount = 1 + random.integer(MAX_AMOUNT);
      return update("transfer", { from, to, amount }, () => {
        balances[from] -= amount;
        balances[to] += amount;
      });
    };
    return {
      next: () => random.pick([read, transfer])(),
      opening: () => [read()],
      closing: () => [read()],
      violations: {
        "wrong total": () => [
          query("read", "opaque", { ...balances, 0: PHANTOM }),
        ],
      },
    };
  },
};

export const longFork: Workload = {
  allowsKeys: false,
  create({ random }) {
    const written = new Set<number>();
    let keyCount = 0;
    const write = () => {
      const key = keyCount++;
      const steps = [["w", key, 1]];
      return request("write", "opaque", steps, () => {
        written.add(key);
        return steps;
      });
    };
    /** Reads the pair of keys that contains `key`. */
    const read = (key: number, sees = (key: number) => written.has(key)) => {
      const first = key - key % 2;
      const keys = [first, first + 1];
      return request(
        "read",
        "opaque",
        keys.map((key) => ["r", key, null]),
        () => keys.map((key) => ["r", key, sees(key) ? 1 : null]),
      );
    };
    return {
      next: () =>
        random.chance(1 / 2) ? write() : read(random.integer(keyCount + 1)),
      // A history in which no write succeeded has no verdict.
      closing: () => [write(), read(0)],
      violations: {
        "long fork": () => {
          keyCount += keyCount % 2;
          const first = keyCount;
          return [
            write(),
            write(),
            read(first, (key) => key === first),
            read(first, (key) => key !== first),
          ];
        },
      },
    };
  },
};

/** Gives each process its own register, because the model checks sessions. */
export const causalRegister: Workload = {
  allowsKeys: false,
  create({ random, fresh }) {
    const values = new Map<string, number>();
    const valueOf = (key: string) => values.get(key) ?? 0;
    const read = (key: string, value = valueOf(key)): Request => ({
      ...query(value === 0 ? "read-init" : "read", "opaque", value),
      key,
    });
    const write = (key: string, value = valueOf(key) + 1): Request => ({
      ...update("write", value, () => values.set(key, value)),
      key,
    });
    return {
      next: (process) => random.pick([read, write])(`p${process}`),
      closing: () => {
        const key = `s${fresh()}`;
        return [read(key), write(key), read(key, 1)];
      },
      violations: {
        "stale read": () => {
          const key = `s${fresh()}`;
          return [read(key), write(key, 1), write(key, 2), read(key, 1)];
        },
      },
    };
  },
};

export const adyaG2: Workload = {
  allowsKeys: false,
  create({ random, fresh }) {
    const taken = new Set<string>();
    const insert = (key: string, isForced = false): Request => ({
      ...request("insert", "decision", random.shuffle([fresh(), null]), () => {
        if (taken.has(key) && !isForced) return REFUSED;
        taken.add(key);
        return undefined;
      }),
      key,
    });
    return {
      next: () => insert(`k${random.pick(KEYS)}`),
      closing: () => [insert(`s${fresh()}`)],
      violations: {
        "both inserts succeed": () => {
          const key = `s${fresh()}`;
          return [insert(key), insert(key, true)];
        },
      },
    };
  },
};

export const sequential: Workload = {
  allowsKeys: false,
  create({ random, fresh }) {
    const written = new Set<number>();
    let latest = 0;
    const write = () => {
      const key = fresh();
      latest = key;
      return update("write", key, () => written.add(key));
    };
    const read = (key = latest, sees = (_part: number) => written.has(key)) =>
      request("read", "opaque", key, () => [
        key,
        [1, 0].map((part) => sees(part) ? `${key}_${part}` : null),
      ]);
    return {
      next: () => random.pick([write, read])(),
      closing: () => [write(), read()],
      violations: {
        "earlier part is missing": () => [
          write(),
          read(latest, (part) => part === 1),
        ],
      },
    };
  },
};
