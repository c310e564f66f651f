/**
 * Generates histories of a key-value store that works like etcd. One revision
 * counter numbers all changes, and every reply carries the current revision.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { type Op } from "@glomers/checkers/history";
import { Random } from "@glomers/cluster";
import { type Request, type Requests, runClients } from "./clients.ts";
import { type Input, type Shape } from "./histories.ts";

const KEYS = Array.from({ length: 10 }, (_, i) => `key${i}`);

/**
 * Simulates a store that receives 45% puts, 15% deletes and 40% range reads.
 */
function store(random: Random): Requests {
  const values = new Map<string, number>();
  let revision = 1;
  let lastValue = 0;
  const request = (f: string, value: object, run: () => object): Request => ({
    f,
    value,
    isReliable: f === "range",
    apply: () => ({ type: "ok", value: { ...run(), revision } }),
  });
  const put = (key: string, value: number) =>
    request("put", { key, value }, () => {
      values.set(key, value);
      revision++;
      return {};
    });
  const remove = (key: string) =>
    request("delete", { key }, () => {
      const deleted = values.delete(key) ? 1 : 0;
      revision += deleted;
      return { deleted };
    });
  const range = (from: string, to: string) =>
    request("range", { from, to }, () => ({
      entries: KEYS.filter((key) => from <= key && key <= to && values.has(key))
        .map((key) => ({ key, value: values.get(key) })),
    }));
  return () => {
    const key = random.pick(KEYS);
    if (random.chance(0.4)) {
      const [from, to] = [key, random.pick(KEYS)].sort();
      return range(from, to);
    }
    return random.chance(0.75) ? put(key, ++lastValue) : remove(key);
  };
}

/** Defines a valid history, in which only writes are indeterminate. */
export function revisionHistory(shape: Shape): Input {
  const events = () => {
    const random = new Random(shape.seed ?? "bench");
    return runClients(store(random), shape, random);
  };
  const model = new URL("../revision_model.ts", import.meta.url);
  return { model: fileURLToPath(model), events };
}

/**
 * Makes a history invalid. The first range read after the given number of
 * operations returns the store's initial contents and revision.
 */
export function withStaleRange(input: Input, operations: number): Input {
  const isChosen = ({ type, f, index }: Op) =>
    type === "ok" && f === "range" && index >= 2 * operations;
  const events = () => {
    const history = [...input.events()];
    const at = history.findIndex(isChosen);
    const value = { entries: [], revision: 1 };
    return history.with(at, { ...history[at], value });
  };
  return { ...input, events };
}
