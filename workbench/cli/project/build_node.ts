/**
 * Builds the node program of an exercise with its language's toolchain.
 *
 * @module
 */
import { spawn, spawnSync } from "node:child_process";
import { basename, delimiter, dirname, join, relative } from "node:path";
import process from "node:process";
import { RunError } from "@glomers/common";
import { quoted } from "@glomers/flags";
import { isFile } from "@glomers/cluster/search-path";
import { type Toolchain } from "./languages.ts";
import { type Project } from "./project.ts";

/**
 * Builds a node. The toolchain prints its errors directly to the terminal.
 *
 * @returns the absolute path of the program, or undefined if the build failed
 * @throws {RunError} if the source file or the toolchain is missing
 */
export async function buildNode(
  project: Project,
  exercise: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { root, language } = project;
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
  const child = spawn(command, buildArguments(exercise), {
    cwd: root,
    stdio: ["ignore", "inherit", "inherit"],
    signal,
  });
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once("close", resolve);
    child.once("error", (error) => {
      // After an interruption, wait until the toolchain has exited.
      if (signal.aborted) return;
      reject(
        new RunError(
          `This project requires ${language.title}, but the command ` +
            `\`${command}\` cannot be started (${error.message}). Install ` +
            `${language.title} from ${homepage} and try again.`,
        ),
      );
    });
  });
  signal.throwIfAborted();
  if (code !== 0) return undefined;
  skipLauncher(language.toolchain, root);
  return program;
}

/**
 * Returns the shell command that builds a node, or undefined if the node runs
 * from its source.
 */
export function buildCommand(
  { root, language }: Project,
  exercise: string,
): string | undefined {
  const { toolchain } = language;
  const isScript = language.program(exercise) === language.source(exercise);
  if (toolchain === undefined || isScript) return undefined;
  const build = quoted([
    toolchain.command,
    ...toolchain.buildArguments(exercise),
  ]);
  const folder = relative("", root);
  return folder === "" ? build : `(cd ${quoted([folder])} && ${build})`;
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
