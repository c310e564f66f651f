/**
 * The `new` command, which creates an exercise project.
 *
 * @module
 */
import { readdirSync, statSync } from "node:fs";
import { normalize, relative, resolve } from "node:path";
import { didYouMean, pathArgument, quoted, UsageError } from "@glomers/flags";
import { messageOf } from "@glomers/maelstrom/basics";
import { RunError } from "@glomers/common";
import { inform, warn } from "@glomers/terminal";
import {
  Arguments,
  type Command,
  type CommandModule,
} from "@glomers/flags/command";
import { createProject } from "../../project/create_project.ts";
import { calledFrom } from "../../dispatch/invocation.ts";
import {
  formatLanguages,
  type Language,
  languages,
} from "../../project/languages.ts";
import { archiveInstallation } from "../../project/workflow.ts";
import { allStages } from "./select_stage.ts";

const syntax: Command = {
  name: "new",
  synopsis: "LANGUAGE DIR",
  examples: ["python my-glomers", "other my-glomers"],
  positionalNames: languages.map(({ id }) => id),
  description: "Creates a project in which you solve the challenges " +
    "yourself. It has a node library, an unsolved starter for each challenge " +
    `and a CI workflow. LANGUAGE is ${formatLanguages()}. With other, you can ` +
    "use any language, and the project has no library. DIR must be a new " +
    "or empty folder.",
  flags: {},
  takesPositionals: true,
};

export const command: CommandModule = { syntax, run };

function run(args: readonly string[]): number {
  const { words } = new Arguments(args, syntax);
  if (words.length !== 2 || words.includes("")) {
    throw new UsageError(
      `expected a language (${formatLanguages()}) and a folder`,
    );
  }
  const language = languageNamed(words[0]);
  // `resolve` removes `..` without consulting the file system, so the path as
  // typed may name another folder than the one that receives the files.
  const folder = normalize(words[1]);
  const root = resolve(folder);
  try {
    requireEmpty(folder);
    createProject(root, language);
  } catch (error) {
    if (error instanceof UsageError) throw error;
    throw new RunError(`Cannot create ${folder}: ${messageOf(error)}`);
  }
  try {
    archiveInstallation(root);
  } catch (error) {
    warn(`${messageOf(error)}\nOnly the CI workflow needs that file.`);
  }
  inform(formatWelcome(language, folder));
  return 0;
}

/** @throws {UsageError} */
function languageNamed(name: string): Language {
  const language = languages.find(({ id }) => id === name.toLowerCase());
  if (language !== undefined) return language;
  const suggestion = didYouMean(name, languages.map(({ id }) => id));
  throw new UsageError(
    `unknown language ${name}${suggestion}; choose ${formatLanguages()}, ` +
      "which works with any language",
  );
}

/** @throws {UsageError} if the path is a file or a folder that has content */
function requireEmpty(folder: string): void {
  const stats = statSync(folder, { throwIfNoEntry: false });
  if (stats === undefined) return;
  if (stats.isDirectory() && readdirSync(folder).length === 0) return;
  const problem = stats.isDirectory() ? "is not empty" : "is a file";
  throw new UsageError(`${folder} ${problem}; name a new or empty folder`);
}

function formatWelcome(language: Language, folder: string): string {
  const glomers = calledFrom(resolve(folder));
  const [{ exercise, stage }] = allStages;
  const isHere = relative("", folder) === "";
  return [
    `Created a project for ${language.title} in ${folder}.`,
    "",
    "Read the first task:",
    ...isHere ? [] : [`  cd ${quoted([pathArgument(folder)])}`],
    `  ${glomers} task`,
    `Edit ${language.source(exercise.id)}, then check it:`,
    `  ${glomers} ${stage.id}`,
    "Or check it whenever you save:",
    `  ${glomers} watch`,
    "",
    "README.md in that folder shows how to reply and to send messages.",
    ...glomers === "glomers" ? [] : [
      "That file calls this program `glomers`. To use that name:",
      `  alias glomers=${quoted([glomers])}`,
    ],
  ].join("\n");
}
