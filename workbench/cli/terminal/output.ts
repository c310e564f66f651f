/**
 * The final output of a command: text for people, one JSON object for programs,
 * and an annotation in GitHub Actions.
 *
 * @module
 */
import { type Finding, formatFindings } from "@glomers/checkers/findings";
import { toggle } from "@glomers/flags";
import { stringifyJson } from "@glomers/common";
import { type Validity } from "@glomers/checkers/history";
import {
  divert,
  escapeControls,
  inform,
  print,
  printTrusted,
  truncated,
} from "@glomers/terminal";

/** The flags of every command that prints a verdict. */
export const outputFlags = {
  "verbose": toggle(
    "print every finding with its definition and details, the failed " +
      "operations, and all statistics",
  ),
  "json": toggle("print one JSON object to stdout, and other text to stderr"),
  "quiet": toggle("print nothing if the result is valid"),
};

/** The flags of the commands that also write a report. */
export const reportFlags = {
  ...outputFlags,
  "no-report": toggle("do not write `report.html`"),
};

/** The values of {@linkcode outputFlags}. */
export interface OutputOptions {
  readonly verbose: boolean;
  readonly json: boolean;
  readonly quiet: boolean;
}

/** The values of {@linkcode reportFlags}. */
export interface ReportOptions extends OutputOptions {
  readonly noReport: boolean;
}

/** The object that `--json` prints. Further fields depend on the command. */
export interface JsonSummary {
  readonly valid: Validity;
  /** The problems, one paragraph each. */
  readonly findings: readonly string[];
  readonly [more: string]: unknown;
}

/** The result of a command, in each of its forms. */
export interface CommandOutput {
  /** A short description of what was checked. */
  readonly title: string;
  readonly summary: JsonSummary;
  /** The result as human-readable text. */
  readonly text: string;
  /**
   * The problems to show in the GitHub Actions annotation. Defaults to the
   * summary's findings.
   */
  readonly findings?: readonly Finding[];
}

/**
 * Redirects progress messages to stderr for `--json`, or suppresses them for
 * `--quiet`. Call this function before printing anything.
 */
export function prepareOutput({ json, quiet }: OutputOptions): void {
  if (json) divert("stderr");
  else if (quiet) divert("nowhere");
}

/** Prints the result of a command. */
export function printResult(
  { json }: Pick<OutputOptions, "json">,
  { title, summary, text, findings = [] }: CommandOutput,
): void {
  if (json) print("stdout", stringifyJson(summary));
  else {
    if (summary.valid !== true) divert("stdout");
    if (text !== "") inform(text);
  }
  if (summary.valid === true || !Deno.env.get("GITHUB_ACTIONS")) return;
  const level = summary.valid === false ? "error" : "warning";
  const [finding = "see the log"] = [
    ...formatFindings(findings.slice(0, 1)),
    ...summary.findings,
  ];
  printTrusted(
    json ? "stderr" : "stdout",
    `::${level} title=${property(title)}::${data(finding.trim())}`,
  );
}

/** Encodes text as the message of a GitHub Actions workflow command. */
const data = (text: string): string =>
  escapeControls(truncated(text))
    .replaceAll("%", "%25")
    .replaceAll("\r", "%0D")
    .replaceAll("\n", "%0A");

/** Encodes text as a property of a GitHub Actions workflow command. */
const property = (text: string): string =>
  data(text).replaceAll(":", "%3A").replaceAll(",", "%2C");
