/**
 * The parts of a command's result on which all hosts and routes must agree.
 *
 * @module
 */
import { unpack } from "@glomers/analysis";
import { type Output } from "./command_process.ts";

/** Each pattern is required by some behavior, so a rewording fails a test. */
const ADVICE = {
  "flush": /flush\s+stdout/i,
  "log to stderr": /\blog\w*\s[^.]*\bto\s+stderr/i,
  "the node's words": /planted/,
} satisfies Record<string, RegExp>;

type Advice = keyof typeof ADVICE;

export interface Verdict {
  readonly code: number;
  /** The type of the first finding, if there is one. */
  readonly kind?: string;
  /** The advice and the evidence, in the order of {@linkcode ADVICE}. */
  readonly advice: readonly Advice[];
}

/** A verdict and the text from which it was read. */
export interface Observation extends Verdict {
  readonly text: string;
}

/** The fields of `--json` that the matrix reads. */
interface Summary {
  readonly stories?: readonly { readonly type: string }[];
  readonly replay?: string;
  readonly savedFailures?: readonly { readonly status: string }[];
}

export const PASSED: Verdict = { code: 0, advice: [] };

export const formatVerdict = ({ code, kind, advice }: Verdict): string =>
  `exit code ${code}, ${kind ?? "no finding"}, [${advice.join(", ")}]`;

/** Parses the output of `--json`, which is empty if a command cannot start. */
export const summaryOf = ({ stdout }: Output): Summary =>
  JSON.parse(stdout || "{}");

export function observe(
  code: number,
  text: string,
  kind?: string,
): Observation {
  const advice = (Object.keys(ADVICE) as Advice[])
    .filter((name) => ADVICE[name].test(text));
  return { code, kind, advice, text };
}

/** Reads the verdict of a command that was run with `--json`. */
export function observeJson(output: Output): Observation {
  const kind = summaryOf(output).stories?.at(0)?.type;
  return observe(output.code, output.stdout || output.stderr, kind);
}

/** Reads the verdict that a report shows, with the exit code that it implies. */
export async function observeReport(file: string): Promise<Observation> {
  const page = await Deno.readTextFile(file);
  const data = page.split('id="run">').at(-1)!.split("<")[0];
  const { valid, findings, notes } = await unpack(data);
  const code = valid === "unknown" ? 2 : Number(!valid);
  return observe(code, JSON.stringify({ findings, notes }), findings[0]?.type);
}
