/** Chooses the data from which a run's log picture is drawn. @module */
import { type Finding } from "@glomers/checkers/findings";
import { type RunDocument } from "@glomers/analysis";
import { describeLogStop } from "@glomers/cluster";
import { kafkaSource } from "./kafka.ts";
import { type LogSource } from "./logs_now.ts";
import { ReplicatedLogs } from "./replicated.ts";

/**
 * Returns the logs of a run over time, or undefined if the run shows no logs.
 *
 * @param finding the finding that is displayed, which determines the Kafka key
 */
export function logSourceOf(
  run: RunDocument,
  finding: Finding | undefined = run.findings.at(0),
): LogSource | undefined {
  if (run.nodes.length === 0) return undefined;
  const records = run.logs ?? [];
  const changes = records.filter((record) => "node" in record);
  const stop = records.find((record) => "stopped" in record);
  const replicated = changes.filter(({ key }) => key === undefined);
  if (run.workload === "kafka") {
    // The replies cover the whole run, so prefer them to a partial recording.
    const keyed = stop ? [] : changes.filter(({ key }) => key !== undefined);
    const showsReplicated = replicated.length > 0 && finding?.key === undefined;
    if (!showsReplicated) return kafkaSource(run, keyed, finding);
  }
  if (replicated.length === 0) return undefined;
  const logs = new ReplicatedLogs(run, replicated);
  return (time) =>
    stop === undefined || time < stop.time
      ? logs.at(time)
      : { ...logs.at(stop.time), caption: describeLogStop(stop) };
}

const hasLogs = new WeakMap<RunDocument, boolean>();

/** Checks whether a run is drawn as logs instead of only as a ring. */
export function hasLogPicture(run: RunDocument): boolean {
  return hasLogs.getOrInsertComputed(run, () => logSourceOf(run) !== undefined);
}
