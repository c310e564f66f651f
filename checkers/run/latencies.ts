import { type History, NEMESIS } from "../history.ts";
import { type Quantiles, quantiles } from "../result.ts";

/**
 * Returns the latency quantiles of the successful operations in ms, or {} if
 * none succeeded.
 */
export function latenciesOf(history: History): Quantiles {
  const begun = new Map<unknown, number>();
  const latencies: number[] = [];
  for (const { type, process, time } of history) {
    if (process === NEMESIS) continue;
    const begin = begun.get(process);
    if (type === "ok" && begin !== undefined) {
      latencies.push((time - begin) / 1e6);
    }
    if (type === "invoke") begun.set(process, time);
  }
  return quantiles(latencies) ?? {};
}
