/**
 * Defines the seeded histories on which the benchmarks run `check`.
 *
 * @module
 */
import { type Op } from "@glomers/checkers/history";
import { runDatabase } from "@glomers/checkers/oracles";
import { Random } from "@glomers/cluster";
import { type Load, runClients } from "./clients.ts";
import { collection, kafkaLogs, registers } from "./objects.ts";

/** A history that can be generated on demand. */
export interface Input {
  /** The value of `--model`. */
  readonly model: string;
  /** Other flags of `check`. */
  readonly flags?: readonly string[];
  events(): Iterable<Op>;
}

const SEED = "bench";

/** The number of clients in an ordinary history. */
export const CLIENTS = 10;

/** The number of distinct values in Jepsen's register tests. */
export const FEW_VALUES = 5;

/** The parameters of a history of a linearizable object. */
export interface Shape extends Load {
  /** The number of distinct values. If undefined, every value is unique. */
  readonly values?: number;
  readonly seed?: string;
}

/** Defines a valid history of registers with compare-and-set. */
export function registerHistory(keys: number, shape: Shape): Input {
  const events = () => {
    const random = new Random(shape.seed ?? SEED);
    return runClients(registers(random, keys, shape.values), shape, random);
  };
  return { model: "cas-register", events };
}

/** Defines a valid history of a stack or a queue. */
export function collectionHistory(
  model: "stack" | "fifo-queue",
  shape: Shape,
): Input {
  const events = () => {
    const random = new Random(shape.seed ?? SEED);
    return runClients(collection(random, model, shape.values), shape, random);
  };
  return { model, events };
}

/**
 * Defines a strictly serializable history of transactions, which is checked for
 * serializability.
 */
export function transactionHistory(
  model: "list-append" | "rw-register",
  count: number,
): Input {
  const events = () =>
    runDatabase({
      isolation: "strict-serializable",
      write: model === "list-append" ? "append" : "w",
      count,
      seed: SEED,
      processes: CLIENTS,
      keyCount: 10,
    });
  return { model, flags: ["--consistency-models", "serializable"], events };
}

/** The number of clients in a Kafka history, as in challenges 5b and 5c. */
const KAFKA_CLIENTS = 4;

/** Defines a valid history of Kafka sends and polls. */
export function kafkaHistory(operations: number): Input {
  const events = () => {
    const random = new Random(SEED);
    const load = { operations, clients: KAFKA_CLIENTS };
    return runClients(kafkaLogs(random, KAFKA_CLIENTS), load, random);
  };
  return { model: "kafka", events };
}

/**
 * Makes a register history with unique values invalid. Its last read returns
 * the first value that was read, which has long been overwritten.
 */
export function withStaleRead(input: Input): Input {
  const isRead = ({ type, f, value }: Op) =>
    type === "ok" && f === "read" && Array.isArray(value) && value[1] !== null;
  const events = () => {
    const history = [...input.events()];
    const last = history.findLastIndex(isRead);
    const { value } = history[history.findIndex(isRead)];
    return history.with(last, { ...history[last], value });
  };
  return { ...input, events };
}
