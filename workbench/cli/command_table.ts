/**
 * The list of all commands. A command's module is imported only when it is
 * needed, so that `test` and `check` start quickly and do not load the
 * dependencies of other commands.
 *
 * @module
 */
import {
  type CommandEntry,
  type CommandTable,
  type UserCommand,
} from "./dispatch/command_entry.ts";

const always = (): boolean => true;

/** The command that a challenge's number selects, as in `3b --bin FILE`. */
export const challengeCommand: UserCommand = {
  name: "",
  summary: "Run fly.io's tests, as in 3b or 3b --bin YOUR_NODE",
  load: () => import("./commands/challenges/challenges.ts"),
};

/** The command that the same number selects in an exercise project. */
export const stageCommand: UserCommand = {
  name: "",
  summary: "Check a stage of your project, such as 3c",
  load: () => import("./commands/exercises/stage.ts"),
  simulates: always,
};

/** The commands for solving the exercises. */
const exerciseCommands: readonly UserCommand[] = [
  {
    name: "new",
    summary: "Create a project in the language of your choice",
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
    simulates: always,
  },
  {
    name: "status",
    summary: "Show which stages you have passed",
    load: () => import("./commands/exercises/status.ts"),
    simulates: (args) => args.includes("--check"),
  },
  {
    name: "solution",
    summary: "Print our solution, after a spoiler warning",
    load: () => import("./commands/exercises/solution.ts"),
  },
  {
    name: "refresh",
    summary: "Bring a project's node library up to date",
    load: () => import("./commands/exercises/refresh.ts"),
  },
];

/** The commands that most users need, in any folder. */
const mainCommands: readonly UserCommand[] = [
  {
    name: "test",
    summary: "Test a node program as real processes, as Maelstrom does",
    load: () => import("./commands/test.ts"),
  },
  {
    name: "simulate",
    summary: "Test a node program on many seeds under virtual time",
    load: () => import("./commands/simulate/simulate.ts"),
    simulates: always,
  },
  {
    name: "fuzz",
    summary: "Search for a failing run without choosing settings",
    load: () => import("./commands/fuzz/fuzz.ts"),
    simulates: always,
  },
  {
    name: "sweep",
    summary: "Compare what programs cost under several settings",
    load: () => import("./commands/sweep/sweep.ts"),
    simulates: always,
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
  {
    name: "lab",
    summary: "Open lessons, clusters and runs in a browser",
    load: async () => ({ command: (await import("./commands/lab.ts")).lab }),
  },
  {
    name: "serve",
    summary: "Open the stored runs in a browser",
    load: async () => ({ command: (await import("./commands/lab.ts")).serve }),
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

/** The commands that only `help --all` lists. */
const otherCommands: readonly UserCommand[] = [
  {
    name: "beyond",
    summary: "Run Maelstrom's workloads under faults",
    load: async () => ({
      command:
        (await import("./commands/challenges/challenges.ts")).beyondCommand,
    }),
  },
  {
    name: "analyze",
    summary: "Check the latest run again",
    load: () => import("./commands/analyze.ts"),
    needsNoCleanup: true,
  },
  {
    name: "merge",
    summary: "Combine the results of a sharded search",
    load: () => import("./commands/merge.ts"),
    needsNoCleanup: true,
  },
  {
    name: "completions",
    summary: "Print a completion script for bash, zsh or fish",
    load: async () => ({
      command: (await import("./commands/completions/completions.ts"))
        .commandFor(table),
    }),
  },
  {
    name: "version",
    summary: "Print the version",
    load: () => import("./commands/version.ts"),
  },
  {
    name: "help",
    summary: "List the commands, or describe one",
    load: async () => ({
      command: (await import("./commands/help.ts")).commandFor(table),
    }),
  },
];

/** The commands that every installation selects by name. */
export const userCommands: readonly UserCommand[] = [
  ...exerciseCommands,
  ...mainCommands,
  ...otherCommands,
];

/** The commands that need a clone; see `commands/maintenance.ts`. */
export const maintainerCommands: readonly CommandEntry[] = [
  {
    name: "test",
    summary: "Run this project's checks, or the named test files",
  },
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

const table: CommandTable = {
  challengeCommand,
  stageCommand,
  exerciseCommands,
  mainCommands,
  otherCommands,
  userCommands,
  maintainerCommands,
};
