/**
 * Captures what a function prints.
 *
 * @module
 */
import { format } from "node:util";
import { divert } from "@glomers/terminal";

type Run = () => Promise<number> | number;

/** The exit code, stdout and stderr of a command. */
export interface Outcome {
  readonly code: number;
  readonly out: string;
  readonly err: string;
}

export async function outcomeOf(run: Run): Promise<Outcome> {
  const { log, error } = console;
  const output = { out: "", err: "" };
  console.log = (...values) => output.out += `${format(...values)}\n`;
  console.error = (...values) => output.err += `${format(...values)}\n`;
  try {
    return { code: await run(), ...output };
  } finally {
    Object.assign(console, { log, error });
    divert("stdout");
  }
}

/** Runs a command in this process, and returns its exit code and stdout. */
export async function captured(
  run: Run,
): Promise<{ code: number; text: string }> {
  const { code, out } = await outcomeOf(run);
  return { code, text: out.replace(/\n$/, "") };
}
