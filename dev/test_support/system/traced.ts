/**
 * Builds the nodes in `dev/test_support/nodes/traced/`, which the tracer
 * simulates. Each node is built at most once per process.
 *
 * @module
 */
import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { quoted } from "@glomers/flags";
import { parseSimulateOptions } from "@glomers/cli/commands";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type Tool } from "./requirements.ts";
import { lastingFolder } from "./files.ts";

export type RuntimeName = "Python" | "Node.js" | "Rust" | "Go" | "Java";

export interface Runtime {
  readonly name: RuntimeName;
  /** The tools that build and trace the node. */
  readonly tools: readonly Tool[];
  /** Creates the node's executable, and any other files in the same folder. */
  build(executable: string, folder: string): void;
}

const source = (name: string): string =>
  fileURLToPath(new URL(`../nodes/traced/${name}`, import.meta.url));

/** Runs a program and returns its output. Throws if the program fails. */
const execute = (program: string, ...args: string[]): string =>
  execFileSync(program, args, { encoding: "utf8" }).trim();

function writeWrapper(path: string, command: readonly string[]): void {
  const script = `#!/bin/sh\nexec ${quoted(command)} "$@"\n`;
  Deno.writeTextFileSync(path, script, { mode: 0o755 });
}

// The interpreters report their own paths, because the program on PATH may be a
// version manager's shim, which takes longer to start than a short run lasts.
export const pythonNode = (script: string, ...flags: string[]): Runtime => ({
  name: "Python",
  tools: ["linux-x64", "python3"],
  build: (executable) =>
    writeWrapper(executable, [
      execute("python3", "-c", "import sys; print(sys.executable)"),
      ...flags,
      source(script),
    ]),
});

export const RUNTIMES: readonly Runtime[] = [
  pythonNode("node.py"),
  {
    name: "Node.js",
    tools: ["linux-x64", "node"],
    build: (executable) =>
      writeWrapper(executable, [
        execute("node", "--print", "process.execPath"),
        source("node.mjs"),
      ]),
  },
  {
    name: "Rust",
    tools: ["linux-x64", "rustc"],
    build: (executable) =>
      execute("rustc", "--edition=2024", "-o", executable, source("node.rs")),
  },
  {
    name: "Go",
    tools: ["linux-x64", "go"],
    build: (executable) =>
      execute("go", "build", "-o", executable, source("node.go")),
  },
  {
    name: "Java",
    tools: ["linux-x64", "java"],
    build(executable, folder) {
      execute("javac", "-d", folder, source("Node.java"));
      writeWrapper(executable, ["java", "-cp", folder, "Node"]);
    },
  },
];

const executables = new Map<Runtime, string>();

function executableOf(runtime: Runtime): string {
  const built = executables.get(runtime);
  if (built !== undefined) return built;
  const folder = lastingFolder();
  const executable = join(folder, "node");
  runtime.build(executable, folder);
  executables.set(runtime, executable);
  return executable;
}

/** Returns a run of a runtime's node, given the flags of `simulate`. */
export function tracedRun(runtime: Runtime, flags: string): SimulatedRun {
  const args = ["--bin", executableOf(runtime), ...flags.split(" ")];
  return { ...parseSimulateOptions(args), isExecutable: true };
}
