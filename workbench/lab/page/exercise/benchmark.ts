/**
 * Describes the benchmark that measures the performance of a stage.
 *
 * @module
 */
import { type Stage } from "@glomers/exercises";
import { parseRun, type SimulatedRun } from "@glomers/cluster/options";

/** Returns the settings of a stage's benchmark, with a placeholder program. */
export const benchmarkRun = ({ benchmark }: Stage): SimulatedRun =>
  parseRun([...benchmark.flags.split(" "), "--program", "-"]);

/** Returns a sentence that defines the latency that a stage measures. */
export const latencyDefinition = (stage: Stage): string =>
  benchmarkRun(stage).workload === "broadcast"
    ? "Latency is the time until a broadcast value appears in every read."
    : "Latency is the response time, from a client's request to its reply.";
