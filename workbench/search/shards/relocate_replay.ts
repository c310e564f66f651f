/**
 * Adapts a shard's replay command to the folder in which `merge` runs. Result
 * files store the command as the text that the shard printed, with the shard's
 * paths and its way of calling glomers.
 *
 * @module
 */
import { existsSync } from "node:fs";
import { relative, resolve } from "node:path";
import process from "node:process";
import { quoted } from "../../../checkers/util/flags.ts";
import { commandArgumentsOf } from "../../run/arguments.ts";
import { calledAs } from "../../run/called_as.ts";
import { pathArgument } from "../../run/path_argument.ts";
import { digestOf, type Input, type Origin } from "./origin.ts";

/**
 * A replay command and its arguments. It follows a label on an unindented line,
 * and only a quoted newline continues it. The label's wording is not matched,
 * because it differs between releases.
 */
const REPLAY =
  /(?<=^\S[^:\n]*: +)\S.*? simulate (?=-)((?:'[^']*'|\\'|[^'\n])*)/m;

/**
 * Rewrites the replay command in the description of a failed seed.
 *
 * @param origin undefined if the result file does not record one
 */
export function relocateReplay(
  description: string,
  origin: Origin | undefined,
): string {
  return description.replace(
    REPLAY,
    (command: string, args: string) => relocate(command, unquote(args), origin),
  );
}

/**
 * Prefers the copies of the inputs in the working directory, then the shard's
 * own folder. If neither has them, adds a line that lists the required files.
 */
function relocate(
  command: string,
  args: readonly string[],
  origin: Origin | undefined,
): string {
  const folder = origin?.folder ?? process.cwd();
  const programIndex = args.indexOf("--program") + 1;
  const program = pathArgument(args[programIndex]);
  const inputs: readonly Input[] = origin?.inputs.length
    ? origin.inputs
    : [{ path: resolve(folder, program) }];

  const localArgs = args.with(programIndex, program);
  const flagCount = commandArgumentsOf(args).length;
  const missing: string[] = [];
  for (const input of inputs) {
    const name = pathArgument(relative(folder, input.path));
    // A command names a file outside the shard's folder by its absolute path.
    const isOutside = name.startsWith("..");
    if (isOutside && isCopyOf(input, input.path)) continue;
    if (!isCopyOf(input, name)) missing.push(name);
    for (let i = 0; isOutside && i < flagCount; i++) {
      localArgs[i] = replaceInList(localArgs[i], input.path, name);
    }
  }

  const local = `${calledAs("workbench simulate")} ${quoted(localArgs)}`;
  if (missing.length === 0) return local;
  const canUseFolder = existsSync(folder) &&
    inputs.every((input) => isCopyOf(input, input.path));
  if (canUseFolder) return `${quoted(["cd", folder])} && ${command}`;
  return `${local}\nRun this command in a folder that has the shard's version ` +
    `of ${missing.join(", ")}.`;
}

function isCopyOf({ digest }: Input, path: string): boolean {
  return existsSync(path) &&
    (digest === undefined || digestOf(path) === digest);
}

/** Replaces an argument, or one item of a comma-separated argument. */
function replaceInList(argument: string, from: string, to: string): string {
  if (argument === from) return to;
  return argument.split(",").map((item) => item === from ? to : item).join();
}

/** Splits the output of {@linkcode quoted} into the original words. */
function unquote(line: string): string[] {
  const words = line.match(/(?:'[^']*'|\\'|[^' ])+/g) ?? [];
  return words.map((word) => word.replaceAll(/'([^']*)'|\\(')/g, "$1$2"));
}
