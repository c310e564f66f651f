/**
 * Builds the node program of an exercise with its language's toolchain, or with
 * the project's own build command.
 *
 * @module
 */
import { spawn, type SpawnOptions, spawnSync } from "node:child_process";
import { basename, delimiter, dirname, join, relative } from "node:path";
import process from "node:process";
import { RunError } from "@glomers/common";
import { quoted } from "@glomers/flags";
import { isFile } from "@glomers/cluster/search-path";
import { type Toolchain } from "./languages.ts";
import { type Project } from "./project.ts";

type BuildOptions = SpawnOptions & { readonly signal: AbortSignal };

/**
 * Builds a node. The toolchain prints its errors directly to the terminal.
 *
 * @param output the stream for the standard output of the build
 * @returns the absolute path of the program, or undefined if the build failed
 * @throws {RunError} if the source file or the toolchain is missing
 */
export async function buildNode(
  project: Project,
  exercise: string,
  signal: AbortSignal,
  output: "stdout" | "stderr" = "stdout",
): Promise<string | undefined> {
  const { root, language, build } = project;
  const options: BuildOptions = {
    cwd: root,
    signal,
    stdio: [
      "ignore",
      output === "stdout" ? "inherit" : process.stderr.fd,
      "inherit",
    ],
  };
  if (build !== undefined) {
    const args = ["-c", buildScript(build, exercise)];
    if (!await succeeds("/bin/sh", args, options)) return undefined;
  }
  // The project's build command may have created this file.
  const source = project.sourceOf(exercise);
  if (!isFile(source)) {
    throw new RunError(
      `The program for this stage must be in ${source}, but that file does ` +
        "not exist. Restore it, or copy the starter from a new project.",
    );
  }
  const program = join(root, language.program(exercise));
  if (language.toolchain === undefined) return program;
  const { command, homepage, buildArguments } = language.toolchain;
  const advice = `This project requires ${language.title}. Install it from ` +
    `${homepage} and try again.`;
  const args = buildArguments(exercise);
  if (!await succeeds(command, args, options, advice)) return undefined;
  skipLauncher(language.toolchain, root);
  return program;
}

/**
 * Runs a build tool, and returns whether it succeeded.
 *
 * @throws {RunError} with the advice, if the tool cannot be started
 */
async function succeeds(
  command: string,
  args: readonly string[],
  options: BuildOptions,
  advice: string = "Install it and try again.",
): Promise<boolean> {
  const { signal } = options;
  const child = spawn(command, args, options);
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once("close", resolve);
    child.once("error", (error) => {
      // After an interruption, wait until the tool has exited.
      if (signal.aborted) return;
      reject(
        new RunError(
          `The command \`${command}\` cannot be started (${error.message}). ${advice}`,
        ),
      );
    });
  });
  signal.throwIfAborted();
  return code === 0;
}

/** Inserts the name of an exercise into a project's build command. */
const buildScript = (build: string, exercise: string): string =>
  build.replaceAll("{challenge}", exercise);

/**
 * Returns the shell command that builds a node, or undefined if the node runs
 * from its source.
 */
export function buildCommand(
  { root, language, build }: Project,
  exercise: string,
): string | undefined {
  if (build !== undefined) return inFolder(root, buildScript(build, exercise));
  const { toolchain } = language;
  const isScript = language.program(exercise) === language.source(exercise);
  if (toolchain === undefined || isScript) return undefined;
  const words = [toolchain.command, ...toolchain.buildArguments(exercise)];
  return inFolder(root, quoted(words));
}

function inFolder(path: string, command: string): string {
  const folder = relative("", path);
  return folder === "" ? command : `(cd ${quoted([folder])} && ${command})`;
}

/**
 * Puts the folder of the real interpreter first on PATH. A version manager such
 * as pyenv otherwise runs several shell scripts for each node of each run,
 * which doubles the duration of a check.
 */
function skipLauncher(
  { command, pathArguments }: Toolchain,
  cwd: string,
): void {
  if (pathArguments === undefined) return;
  const { stdout } = spawnSync(command, pathArguments, {
    cwd,
    encoding: "utf8",
  });
  const interpreter = stdout.trim();
  if (basename(interpreter) !== command) return;
  const folders = [
    dirname(interpreter),
    ...process.env.PATH?.split(delimiter) ?? [],
  ];
  process.env.PATH = [...new Set(folders)].join(delimiter);
}
