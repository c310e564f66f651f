/**
 * Formats one-line summaries of a run's verdict, load, latency and faults.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { list, plain } from "@glomers/checkers/findings";
import { type RunDocument } from "@glomers/analysis";
import { lostValues } from "@glomers/analysis/queries";
import { describeConstantFaults, verdictOf } from "@glomers/viewer/text";
import { type SimulatedRun } from "@glomers/cluster/options";

/**
 * Returns a one-line summary of a run's result. This is the headline of the
 * first finding if the run failed without losing values, and a description of
 * the verdict otherwise.
 */
export function headlineOf(run: RunDocument): string {
  const [finding] = run.valid === false ? run.findings : [];
  if (finding === undefined || lostValues(run).length > 0) {
    return verdictOf(run);
  }
  return plain(finding.headline);
}

/**
 * Returns a label for the period that the headline covers. Without the label,
 * the headline could appear to describe the moment that the cluster view is
 * currently showing.
 */
export const spanOf = (run: RunDocument): string =>
  run.forgiven || run.valid === false && lostValues(run).length > 0
    ? "At the end"
    : "In the whole run";

/** Describes the load, such as `5 nodes, 10 requests per second`. */
export const describeLoad = ({ nodeIds, rate }: SimulatedRun): string =>
  `${counted(nodeIds.length, "node")}, ${counted(rate, "request")} per second`;

/** Describes the latency, such as `20 ms latency`. */
export const describeLatency = (
  { latencyMs, latencyDist }: SimulatedRun,
): string =>
  latencyMs === 0
    ? "no latency"
    : `${latencyMs} ms ${latencyDist === "constant" ? "" : "mean "}latency`;

const faults: Readonly<Record<string, string>> = {
  partition: "network partitions",
  kill: "node kills",
  pause: "node pauses",
  "one-way": "one-way partitions",
  membership: "membership changes",
};

/** Describes fault kinds, such as `network partitions, node pauses`. */
export const describeFaultKinds = (nemesis: readonly string[]): string =>
  nemesis.map((kind) => faults[kind] ?? kind).join(", ");

/**
 * For each fault kind, a pattern that matches the `f` field of its history
 * events, and the note to show if the fault never occurred.
 */
const unseen: Readonly<Record<string, readonly [f: RegExp, label: string]>> = {
  partition: [/^(start-partition|cut)$/, "no partition occurred"],
  kill: [/^kill$/, "no node was killed"],
  pause: [/^pause$/, "no node was paused"],
  "one-way": [/^start-one-way$/, "no one-way partition occurred"],
  membership: [/^remove-member$/, "no node was removed"],
};

/**
 * Returns a note such as `No partition occurred in this run` if some of the
 * requested faults never occurred, because a passing verdict then does not show
 * that the program tolerates those faults. Returns `undefined` if all requested
 * faults occurred or the run did not pass.
 */
export function missingFaultsNote(
  { nemesis }: SimulatedRun,
  { valid, faults }: Pick<RunDocument, "valid" | "faults">,
): string | undefined {
  if (valid !== true) return undefined;
  const missing = nemesis.flatMap((kind) => {
    const [f, note] = unseen[kind] ?? [];
    const isMissing = f && !faults.some((fault) => f.test(fault.f));
    return isMissing && note ? [note] : [];
  });
  if (missing.length === 0) return undefined;
  const text = plain(list(missing));
  return `${text[0].toUpperCase()}${text.slice(1)} in this run`;
}

/**
 * Describes all of a run's faults, including message loss, duplication and
 * clock skew.
 */
export function describeFaultSettings(run: SimulatedRun): string {
  const { nemesis } = run;
  const parts = [
    ...nemesis.length > 0 ? [describeFaultKinds(nemesis)] : [],
    ...describeConstantFaults(run),
    ...run.faultScript ? ["scripted faults"] : [],
  ];
  return parts.length === 0 ? "no faults" : parts.join(", ");
}
