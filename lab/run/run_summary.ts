/**
 * What a run was, in a line: how many nodes, how far apart, which trouble.
 *
 * @module
 */
import { counted } from "../../checkers/findings/words.ts";
import { list, plain } from "../../checkers/findings/sentence.ts";
import { type RunDocument } from "../../viewer/run/document.ts";
import { lostValues } from "../../viewer/causes/about.ts";
import { mishapsOf, verdictOf } from "../../viewer/report/summary.ts";
import { type SimulatedRun } from "../../workbench/cluster/run_options.ts";

/** Returns the number of lost values, or else the headline of the first finding. */
export function headlineOf(run: RunDocument): string {
  const [finding] = run.valid === false ? run.findings : [];
  if (finding === undefined || lostValues(run).length > 0) {
    return verdictOf(run);
  }
  return plain(finding.headline);
}

/** What a headline speaks of, beside a picture that shows one moment. */
export const spanOf = (run: RunDocument): string =>
  run.forgiven || run.valid === false && lostValues(run).length > 0
    ? "At the end"
    : "In the whole run";

/** `5 nodes, 10 requests a second`. */
export const loadOf = ({ nodeIds, rate }: SimulatedRun): string =>
  `${counted(nodeIds.length, "node")}, ${counted(rate, "request")} per second`;

/** `a message takes 20 ms`. */
export const distanceOf = ({ latency, latencyDist }: SimulatedRun): string =>
  latency === 0
    ? "no latency"
    : `${latency} ms ${latencyDist === "constant" ? "" : "mean "}latency`;

const faults: Readonly<Record<string, string>> = {
  partition: "network partitions",
  kill: "node kills",
  pause: "node pauses",
  "one-way": "one-way partitions",
  membership: "membership changes",
};

/** Faults by their names: `links are cut, nodes are paused`. */
export const troubleIn = (nemesis: readonly string[]): string =>
  nemesis.map((it) => faults[it] ?? it).join(", ");

/** What a history calls each kind of fault, and what is said if it has none. */
const unseen: Readonly<Record<string, readonly [f: RegExp, says: string]>> = {
  partition: [/^(start-partition|cut)$/, "no partition occurred"],
  kill: [/^kill$/, "no node was killed"],
  pause: [/^pause$/, "no node was paused"],
  "one-way": [/^start-one-way$/, "no one-way partition occurred"],
  membership: [/^remove-member$/, "no node left"],
};

/**
 * `No link was cut in this run`: faults that were asked for and did not happen,
 * so that the verdict says nothing of them. Undefined if all happened, or if
 * the run did not hold even without them.
 */
export function troubleMissing(
  { nemesis }: SimulatedRun,
  { valid, faults }: Pick<RunDocument, "valid" | "faults">,
): string | undefined {
  if (valid !== true) return undefined;
  const missing = nemesis.flatMap((kind) => {
    const [f, says] = unseen[kind] ?? [];
    const isMissing = f && !faults.some((it) => f.test(it.f));
    return isMissing && says ? [says] : [];
  });
  if (missing.length === 0) return undefined;
  const words = plain(list(missing));
  return `${words[0].toUpperCase()}${words.slice(1)} in this run`;
}

/** `links are cut, 2 messages in 100 get lost`. */
export function troubleOf(run: SimulatedRun): string {
  const { nemesis } = run;
  const told = [
    ...nemesis.length > 0 ? [troubleIn(nemesis)] : [],
    ...mishapsOf(run),
  ];
  return told.length === 0 ? "no faults" : told.join(", ");
}
