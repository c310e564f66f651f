/**
 * The final output of a command: text for people, one JSON object for programs,
 * and an annotation in GitHub Actions.
 *
 * @module
 */
import process from "node:process";
import { toggle } from "../../../checkers/util/flags.ts";
import { stringifyJson } from "../../../checkers/util/json.ts";
import { type Validity } from "../../../checkers/result.ts";
import {
  divert,
  harmless,
  print,
  printTrusted,
  say,
  truncated,
} from "../../cluster/terminal.ts";

export const outputFlags = {
  "json": toggle(
    "prints one JSON object to stdout, and text for people to stderr",
  ),
  "quiet": toggle("prints nothing if all is valid"),
};

/** How a command tells what it has found. */
export interface OutputOptions {
  readonly json: boolean;
  readonly quiet: boolean;
}

/** What a command came to, for programs: more fields depend on the command. */
export interface Summary {
  readonly valid: Validity;
  /** What is wrong: a sentence or more each. */
  readonly findings: readonly string[];
  readonly [more: string]: unknown;
}

/** To be called before anything is printed. */
export function prepareOutput({ json, quiet }: OutputOptions): void {
  if (json) divert("stderr");
  else if (quiet) divert("nowhere");
}

/**
 * Prints the result of a command.
 *
 * @param title a few words that name what was checked
 * @param text the summary for people
 */
export function tellSummary(
  { json }: OutputOptions,
  title: string,
  summary: Summary,
  text: string,
): void {
  if (json) print("stdout", stringifyJson(summary));
  else {
    if (summary.valid !== true) divert("stdout");
    if (text !== "") say(text);
  }
  if (summary.valid === true || !process.env.GITHUB_ACTIONS) return;
  const level = summary.valid === false ? "error" : "warning";
  const [finding = "see the log"] = summary.findings;
  printTrusted(
    json ? "stderr" : "stdout",
    `::${level} title=${property(title)}::${data(finding.trim())}`,
  );
}

/** Encodes a text as the message of a workflow command. */
const data = (text: string): string =>
  harmless(truncated(text))
    .replaceAll("%", "%25")
    .replaceAll("\r", "%0D")
    .replaceAll("\n", "%0A");

/** Encodes a text as a property of a workflow command. */
const property = (text: string): string =>
  data(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
