/**
 * The list of all commands. A command's module is imported only when it is
 * needed, so that `test` and `check` start quickly and need few packages.
 *
 * @module
 */
import { type CommandLoader } from "./command_module.ts";

/** A row of the list of commands. */
export interface CommandEntry {
  readonly name: string;
  /** One line for `--help`. */
  readonly summary: string;
}

/** A subcommand of `./run.sh workbench` or `glomers`. */
export interface WorkbenchCommand extends CommandEntry {
  /**
   * Imports the command. It is absent for `lab`, which `glomers.ts` imports
   * instead, because the lab depends on the workbench and the dependency must
   * not be circular.
   */
  readonly load?: CommandLoader;
  /**
   * Whether the command starts no other processes, so that a signal can safely
   * end it immediately.
   */
  readonly needsNoCleanup?: boolean;
}

/** The commands for users. */
export const workbenchCommands: readonly WorkbenchCommand[] = [
  {
    name: "test",
    summary: "Test a node program as real processes",
    load: () => import("./commands/test.ts"),
  },
  {
    name: "simulate",
    summary: "Test a node program on many seeds under virtual time",
    load: () => import("./commands/simulate/simulate.ts"),
  },
  {
    name: "check",
    summary: "Check a recorded history",
    load: () => import("./commands/check/check.ts"),
    needsNoCleanup: true,
  },
  {
    name: "report",
    summary: "Write the HTML report of a stored run",
    load: () => import("./commands/report.ts"),
    needsNoCleanup: true,
  },
  { name: "lab", summary: "Open lessons, clusters and runs in a browser" },
  {
    name: "merge",
    summary: "Combine the results of a sharded search",
    load: () => import("./commands/merge.ts"),
    needsNoCleanup: true,
  },
  {
    name: "doc",
    summary: "Describe workloads and their messages",
    load: () => import("./commands/doc.ts"),
    needsNoCleanup: true,
  },
  {
    name: "clean",
    summary: "Delete old runs from store/",
    load: () => import("./commands/clean.ts"),
  },
];

/**
 * The commands that are available only through `./run.sh`, which starts each of
 * them directly.
 */
export const maintainerCommands: readonly CommandEntry[] = [
  { name: "test", summary: "Run this project's linters and tests" },
  { name: "soak", summary: "Simulate the solutions on 10,000 seeds" },
  { name: "mutants", summary: "Check that planted bugs are detected" },
  { name: "limits", summary: "Find where the solutions stop working" },
  { name: "ladder", summary: "Compare the consistency models" },
  { name: "scenarios", summary: "Measure the solutions in other settings" },
  { name: "bench", summary: "Run the benchmarks" },
  { name: "compile", summary: "Compile the solutions into bin/" },
  { name: "deno", summary: "Run this project's Deno" },
];
