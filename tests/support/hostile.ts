/**
 * The options of `simulate` for a run with every fault.
 *
 * @module
 */
export const HOSTILE = {
  nemesis: ["partition", "kill", "pause"],
  nemesisInterval: 3,
  pLoss: 0.05,
  pDuplicate: 0.05,
  latency: 20,
  latencyDist: "exponential",
} as const;
