/**
 * Parses the values that a sweep tries, for the command line and the lab.
 *
 * @module
 */
import { UsageError } from "@glomers/flags";
import { type Axis } from "./results.ts";

const RANGE = /^[\d.]*\d\.\.\d[\d.]*$/;

/** Throws the error for a mistake in the text of `--vary`. */
export function refuseAxis(text: string, problem: string): never {
  throw new UsageError(`--vary ${text}: ${problem}`);
}

/**
 * Parses text such as `latency=0,50`.
 *
 * @throws {UsageError}
 */
export function parseAxis(text: string): Axis {
  const [, name, list] = /^-{0,2}([a-z][\w-]*)=(.+)$/is.exec(text) ??
    refuseAxis(
      text,
      "write a name and its values, as in latency=0,50,100 or disk=off,on",
    );
  const values = list.split(",").map((value) => value.trim());
  if (values.some((value) => RANGE.test(value))) {
    refuseAxis(text, "a sweep takes no range; separate the values with commas");
  }
  if (new Set(values).size < values.length) {
    refuseAxis(text, "a value is repeated");
  }
  return { name, values };
}
