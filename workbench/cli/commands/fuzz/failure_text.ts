/**
 * Describes the faults of a shrunk run.
 *
 * @module
 */
import {
  type AffectedMessage,
  describeStep,
  type FaultStep,
} from "@glomers/cluster/faults";
import { displayPath, type SimulatedRun } from "@glomers/cluster/options";
import { type FailingRun } from "@glomers/search";

/** The number of steps to print without `--verbose`. */
const SHOWN_STEPS = 20;

/**
 * Returns one line for each step of a run's script, and one for its other
 * faults.
 */
export function formatFaults(
  { run, verdict }: FailingRun,
  isVerbose: boolean,
): string[] {
  const steps = run.faultScript?.steps ?? [];
  const shown = isVerbose ? steps : steps.slice(0, SHOWN_STEPS);
  const lines = shown.map((step) =>
    formatStep(step, verdict.script?.messages ?? [])
  );
  if (shown.length < steps.length) {
    lines.push(
      `    and ${steps.length - shown.length} more; --verbose prints all steps`,
    );
  }
  const random = randomFaultsOf(run);
  if (random.length > 0) {
    const list = new Intl.ListFormat("en").format(random);
    lines.push(`The run also has ${list}. Its report shows the effects.`);
  }
  return lines;
}

function formatStep(
  step: FaultStep,
  messages: readonly AffectedMessage[],
): string {
  const time = `${(step.at / 1000).toFixed(3).padStart(9)} s`;
  const message = "message" in step &&
    messages.find(({ id }) => id === step.message);
  const details = message
    ? ` (${message.type} from ${message.src} to ${message.dest})`
    : "";
  return `${time}  ${describeStep(step)}${details}`;
}

/** Names the faults of a run that are not steps of its script. */
function randomFaultsOf(run: SimulatedRun): string[] {
  return [
    ...run.pLoss > 0 ? ["random message loss"] : [],
    ...run.pDuplicate > 0 ? ["random duplication"] : [],
    ...run.clockSkew > 0 ? ["clock skew"] : [],
    ...run.pCorrupt > 0 ? ["disk corruption"] : [],
    ...run.wipe ? ["wiped disks"] : [],
    ...run.nemesis.map((name) => `the nemesis ${displayPath(name)}`),
  ];
}
