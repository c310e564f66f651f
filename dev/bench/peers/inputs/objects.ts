/**
 * Simulates the objects that the clients of the generated histories use:
 * registers, stacks, queues and Kafka logs.
 *
 * @module
 */
import { type Random } from "@glomers/cluster";
import { type Completion, type Request, type Requests } from "./clients.ts";

const ok = (value: unknown): Completion => ({ type: "ok", value });

/**
 * Returns a source of positive integers.
 *
 * @param distinct the number of distinct values; if undefined, every value is
 * unique
 */
function valueSource(random: Random, distinct?: number): () => number {
  let last = 0;
  return () => distinct === undefined ? ++last : 1 + random.integer(distinct);
}

/**
 * Simulates registers that receive reads, writes and compare-and-sets in equal
 * shares. A compare-and-set expects the value that the register has when the
 * request is sent, so it fails only if another update overtakes it.
 */
export function registers(
  random: Random,
  keys: number,
  distinctValues?: number,
): Requests {
  const state = new Map<number, number>();
  const nextValue = valueSource(random, distinctValues);
  const read = (key: number): Request => ({
    f: "read",
    value: [key, null],
    apply: () => ok([key, state.get(key) ?? null]),
  });
  const write = (key: number): Request => {
    const written = nextValue();
    const value = [key, written];
    const apply = () => {
      state.set(key, written);
      return ok(value);
    };
    return { f: "write", value, apply };
  };
  const compareAndSet = (key: number): Request => {
    const from = state.get(key) ?? nextValue();
    const to = nextValue();
    const value = [key, [from, to]];
    const apply = (): Completion => {
      if (state.get(key) !== from) return { type: "fail", value };
      state.set(key, to);
      return ok(value);
    };
    return { f: "cas", value, apply };
  };
  const kinds = [read, write, compareAndSet];
  return () => random.pick(kinds)(random.integer(keys));
}

const collections = {
  "stack": { add: "push", remove: "pop", position: -1 },
  "fifo-queue": { add: "enqueue", remove: "dequeue", position: 0 },
} as const;

/** Simulates a stack or a queue that receives as many adds as removals. */
export function collection(
  random: Random,
  model: keyof typeof collections,
  distinctValues?: number,
): Requests {
  const { add, remove, position } = collections[model];
  const elements: number[] = [];
  const nextValue = valueSource(random, distinctValues);
  const take = () => ok(elements.splice(position, 1).at(0) ?? null);
  return () => {
    if (random.chance(0.5)) return { f: remove, value: null, apply: take };
    const value = nextValue();
    const apply = () => {
      elements.push(value);
      return ok(value);
    };
    return { f: add, value, apply };
  };
}

/** The number of Kafka logs that receive messages at any time. */
const ACTIVE_LOGS = 4;
/** The number of messages after which a new log replaces an active log. */
const MESSAGES_PER_LOG = 1024;

interface Log {
  readonly key: string;
  readonly messages: number[];
  /** The number of sends that have been invoked. */
  sends: number;
}

/**
 * Simulates Kafka logs that receive as many sends as polls. Each client is a
 * separate consumer, so its polls eventually return every message.
 */
export function kafkaLogs(random: Random, clients: number): Requests {
  let nextKey = 0;
  const newLog = (): Log => ({ key: `${nextKey++}`, messages: [], sends: 0 });
  const active = Array.from({ length: ACTIVE_LOGS }, newLog);
  /** For each client, the first offset of each log that it has not polled. */
  const backlogs = Array.from(
    { length: clients },
    () => new Map<Log, number>(),
  );
  const send = (): Request => {
    const slot = random.integer(ACTIVE_LOGS);
    const log = active[slot];
    const message = ++log.sends;
    if (message === MESSAGES_PER_LOG) active[slot] = newLog();
    const apply = () => {
      const offset = log.messages.push(message) - 1;
      for (const backlog of backlogs) {
        if (!backlog.has(log)) backlog.set(log, offset);
      }
      return ok([["send", log.key, [offset, message]]]);
    };
    return { f: "send", value: [["send", log.key, message]], apply };
  };
  const poll = (backlog: Map<Log, number>): Request => {
    const apply = () => {
      const polled: Record<string, number[][]> = {};
      for (const [{ key, messages }, first] of backlog) {
        polled[key] = messages.slice(first)
          .map((message, i) => [first + i, message]);
      }
      backlog.clear();
      return ok([["poll", polled]]);
    };
    return { f: "poll", value: [["poll"]], apply };
  };
  return (client) => random.chance(0.5) ? send() : poll(backlogs[client]);
}
