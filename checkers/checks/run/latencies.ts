import { type History, NEMESIS } from "../../history/history.ts";
import { type Quantiles, quantiles } from "../../findings/result.ts";

/**
 * Returns the latency quantiles of the successful operations in ms, or {} if
 * none succeeded.
 */
export function latenciesOf(history: History): Quantiles {
  const begun = new Map<unknown, number>();
  // The unused part of a typed array takes no memory.
  const latencies = new Float64Array(history.length);
  let count = 0;
  for (const { type, process, time } of history) {
    if (process === NEMESIS) continue;
    const begin = begun.get(process);
    if (type === "ok" && begin !== undefined) {
      latencies[count++] = (time - begin) / 1e6;
    }
    if (type === "invoke") begun.set(process, time);
  }
  return quantiles(latencies.subarray(0, count)) ?? {};
}
