/**
 * The fault scripts of the Raft lesson. The lab cannot read files, so it uses
 * these copies of the scripts in `faults/`. A test keeps the two in agreement.
 *
 * @module
 */
import { type FaultScript, type FaultStep } from "../lesson.ts";

const NODES = ["n0", "n1", "n2"];

const cut = (at: number, a: string, b: string): FaultStep => ({
  at,
  do: "cut",
  link: [a, b],
});

const heal = (at: number, a: string, b: string): FaultStep => ({
  at,
  do: "heal",
  link: [a, b],
});

const script = (name: string, steps: readonly FaultStep[]): FaultScript => ({
  file: `lessons/raft/faults/${name}.jsonl`,
  steps,
});

/** A partition that isolates n0 for the rest of the run. */
export const isolate = script("isolate", [
  cut(1000, "n0", "n1"),
  cut(1000, "n0", "n2"),
]);

/** The same partition, which heals before the run ends. */
export const isolateAndHeal = script("isolate_and_heal", [
  ...isolate.steps,
  heal(2500, "n0", "n1"),
  heal(2500, "n0", "n2"),
]);

/**
 * Figure 8 of the Raft paper on three nodes. n1 and n0 take turns at reaching
 * n2, whose vote decides each election.
 */
export const figure8 = script("figure_8", [
  // n1, the leader of term 1, is isolated just before it appends a write.
  cut(1330, "n0", "n1"),
  cut(1330, "n1", "n2"),
  // n0, the leader of term 2, is isolated just before it appends a read.
  cut(1820, "n0", "n2"),
  heal(1820, "n1", "n2"),
  // n1, the leader of term 3, is isolated after it has replicated the write.
  cut(2150, "n1", "n2"),
  heal(2150, "n0", "n2"),
  // n1 rejoins after n0 has become the leader of term 4.
  heal(2800, "n0", "n1"),
  heal(2800, "n1", "n2"),
]);

/** A power failure that affects all nodes. */
export const killAll = script("kill_all", [
  ...NODES.map((node): FaultStep => ({ at: 2000, do: "kill", node })),
  ...NODES.map((node): FaultStep => ({ at: 2200, do: "start", node })),
]);
