/**
 * The list of all commands. A command's module is imported only when it is
 * needed, so that `test` and `check` start quickly and do not load the
 * dependencies of other commands.
 *
 * @module
 */
import { type CommandLoader } from "@glomers/flags/command";

/** A row of the list of commands. */
export interface CommandEntry {
  readonly name: string;
  /** A one-line description for `--help`. */
  readonly summary: string;
}

/** A subcommand of `./run.sh workbench` or `glomers`. */
export interface WorkbenchCommand extends CommandEntry {
  /**
   * Imports the command's module. The `lab` command has no loader and is
   * imported by `glomers.ts` instead. The lab depends on the workbench, so
   * importing it here would create a circular dependency.
   */
  readonly load?: CommandLoader;
  /**
   * Whether a signal can safely end the command immediately. This is true only
   * for commands that start no other processes.
   */
  readonly needsNoCleanup?: boolean;
}

/**
 * The commands for solving the exercises. `./run.sh` accepts them without the
 * word `workbench`.
 */
export const exerciseCommands: readonly WorkbenchCommand[] = [
  {
    name: "new",
    summary: "Create a project in TypeScript, Python, Go or Rust",
    load: () => import("./commands/exercises/new.ts"),
  },
  {
    name: "task",
    summary: "Print the task of a stage",
    load: () => import("./commands/exercises/task.ts"),
  },
  {
    name: "hint",
    summary: "Print the next hint for a stage",
    load: () => import("./commands/exercises/hint.ts"),
  },
  {
    name: "watch",
    summary: "Check the current stage whenever you save",
    load: () => import("./commands/exercises/watch.ts"),
  },
  {
    name: "status",
    summary: "Show which stages you have passed",
    load: () => import("./commands/exercises/status.ts"),
  },
  {
    name: "solution",
    summary: "Print our solution, after a spoiler warning",
    load: () => import("./commands/exercises/solution.ts"),
  },
];

/** The commands for users. */
export const workbenchCommands: readonly WorkbenchCommand[] = [
  ...exerciseCommands,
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
    name: "fuzz",
    summary: "Search for a failing run without choosing settings",
    load: () => import("./commands/fuzz/fuzz.ts"),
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
  { name: "limits", summary: "Find the limits at which the solutions fail" },
  { name: "ladder", summary: "Compare the consistency models" },
  {
    name: "scenarios",
    summary: "Measure the solutions under other conditions",
  },
  { name: "bench", summary: "Run the benchmarks" },
  { name: "compile", summary: "Compile the solutions into bin/" },
  { name: "deno", summary: "Run this project's Deno" },
];
