/**
 * The columns of the matrix. Three of them share the node in C, which starts
 * fastest.
 *
 * @module
 */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { type BehaviorName } from "./behaviors.ts";

export const HOSTS = [
  "process",
  "tracer",
  "Python",
  "TypeScript",
  "WebAssembly",
] as const;

export type Host = typeof HOSTS[number];

/** A node with one behavior on one host. */
export interface Subject {
  /** The files of the working directory, which may form an exercise project. */
  readonly files: Readonly<Record<string, string>>;
  /** The end of a command line that runs the node. */
  readonly words: readonly string[];
}

const sourceOf = (file: string): string =>
  join(import.meta.dirname!, "nodes", file);

/** A stage passes no arguments, so a script has its behavior in a constant. */
const script = (file: string, behavior: BehaviorName): string =>
  Deno.readTextFileSync(sourceOf(file)).replace('"correct"', `"${behavior}"`);

const project = (
  language: string,
  file: string,
  text: string,
): Subject["files"] => ({
  "glomers.json": JSON.stringify({ language }),
  [file]: text,
});

function compileOnce(
  output: string,
  compiler: string,
  ...flags: string[]
): string {
  if (!existsSync(output)) {
    execFileSync(compiler, [...flags, "-o", output, sourceOf("node.c")]);
  }
  return output;
}

/** @param builds the folder for the compiled nodes */
export function subjectOf(
  behavior: BehaviorName,
  host: Host,
  builds: string,
): Subject {
  switch (host) {
    case "TypeScript":
      return {
        files: project("typescript", "echo.ts", script("node.ts", behavior)),
        words: ["--program", "echo.ts"],
      };
    case "Python":
      return {
        files: project("python", "echo.py", script("node.py", behavior)),
        words: ["--bin", "echo.py"],
      };
    case "WebAssembly": {
      const module = compileOnce(
        join(builds, "node.wasm"),
        "clang",
        "--target=wasm32-wasi",
      );
      return { files: {}, words: ["--program", module, "--", behavior] };
    }
    case "process":
    case "tracer": {
      const executable = compileOnce(join(builds, "node"), "cc");
      // There are no projects in C. This shell script is also valid Python, so
      // a stage runs the executable without a build by Go or Cargo.
      const wrapper = `#!/bin/sh\n"exec" "${executable}" "${behavior}"\n`;
      return {
        files: project("python", "echo.py", wrapper),
        words: ["--bin", executable, "--", behavior],
      };
    }
  }
}
