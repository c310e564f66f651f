/**
 * Captures and normalizes the output of commands.
 *
 * @module
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { runCommandLine } from "@glomers/cli";
import { UsageError } from "@glomers/flags";
import { RunError } from "@glomers/common";
import { IS_WINDOWS, withSlashes } from "@glomers/common/platform";
import { MACHINE_PREFIX, withPosixPaths } from "../assertions/normalize.ts";
import { type Outcome, outcomeOf } from "./capture.ts";

const root = withSlashes(fileURLToPath(new URL("../../../", import.meta.url)));

/**
 * Runs a command line in this process. Threads share their working directory, so
 * paths must be absolute.
 */
export function glomers(...words: readonly string[]): Promise<Outcome> {
  return outcomeOf(() => runCommandLine(words));
}

/**
 * The progress lines that appear only on a slow machine: those of shrinking and
 * fuzzing, and every count of seeds except the last.
 */
const PERIODIC_PROGRESS = [
  /^Still running, after .*\n/gm,
  /^Shrinking: .* left \(.*\n/gm,
  /^\d+ s: [\d,]+ (run|schedule)s?, .*\n/gm,
  /^\d+\/[\d,]+ seeds?, .*\/s\n(?=[^]*^\d+\/[\d,]+ seeds?, )/gm,
];

/** Removes the progress lines from the output of one command. */
const withoutProgress = (text: string): string =>
  PERIODIC_PROGRESS.reduce((rest, line) => rest.replaceAll(line, ""), text);

const QUOTE = IS_WINDOWS ? '"' : "'";

/** Removes the quotes that a path needs if the machine's part of it has spaces. */
export const withoutPathQuotes = (text: string): string =>
  text.replaceAll(
    new RegExp(`${QUOTE}(${MACHINE_PREFIX}[\\w./\\\\-]*)${QUOTE}`, "g"),
    "$1",
  );

/**
 * Splits a command line at its spaces, except those in the project's
 * folder or the temporary folder.
 */
export function splitArguments(line: string): string[] {
  const word = new RegExp(`(?:${MACHINE_PREFIX}|[^ ])+`, "g");
  return withoutPathQuotes(line).match(word) ?? [];
}

/** The way to its temporary store, which a command in this process prints. */
const WAY_TO_STORE = new RegExp(
  `(?=\\.\\./|\\b[A-Z]:/)(?:${MACHINE_PREFIX}|\\S\\S/)\\S*/(?=store/)`,
  "g",
);

/** Replaces the parts of an output that depend on the machine or the time. */
export function normalized(text: string, temporaryFolder?: string): string {
  const plain = withoutPathQuotes(withoutProgress(withPosixPaths(text)));
  const portable = temporaryFolder
    ? plain.replaceAll(withSlashes(temporaryFolder), "TMP")
    : plain;
  return portable
    .replaceAll(root, "")
    .replaceAll(WAY_TO_STORE, "")
    .replaceAll(/(?<!\.\/)run\.sh/g, "./run.sh")
    .replaceAll(/\d{4}-\d\d-\d\dT[\d.]+Z[\d-]*/g, "TIME")
    .replaceAll(/, [\d.]+\/s$/gm, ", RATE/s");
}

/**
 * Asserts that a command is rejected with exit code 2, and returns the message.
 */
export async function rejection(run: () => unknown): Promise<string> {
  try {
    await run();
  } catch (error) {
    if (error instanceof UsageError || error instanceof RunError) {
      return error.message;
    }
    throw error;
  }
  return assert.fail("The command was accepted.");
}

/** Lists each command line with the message that rejects it, for a snapshot. */
export async function rejections(
  commandLines: readonly string[],
  run: (args: string[]) => unknown,
): Promise<string> {
  const entries: string[] = [];
  for (const line of commandLines) {
    const message = await rejection(() => run(splitArguments(line)));
    entries.push(`${JSON.stringify(line)}\n  ${message}`);
  }
  return normalized(entries.join("\n"));
}
