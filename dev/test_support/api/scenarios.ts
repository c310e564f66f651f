/**
 * Plays golden traces and short Raft runs against a program. This module needs
 * no permission.
 *
 * @module
 */
export { play } from "../scenarios/golden.ts";
export { runOf } from "../scenarios/raft_runs.ts";
