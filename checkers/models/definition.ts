/**
 * What a history can be judged by.
 *
 * @module
 */
import { type CheckResult } from "../result.ts";
import { type Flags, type Values } from "../util/flags.ts";
import { type History } from "../history.ts";
import { type Schemaless } from "../normalize/normalize.ts";
import { examplesOf, type Schema } from "../normalize/schema.ts";

/** The values of a model's flags, by their names in camel case. */
export type ModelOptions = Readonly<Record<string, unknown>>;

/** A model that histories are held against: all that is to be said of it. */
export interface Judge<F extends Flags = Flags> {
  /** As on the command line. */
  readonly name: string;
  /** What others call it: elle-cli, Knossos, jepsen.tests. */
  readonly aliases?: readonly string[];
  /** What must hold, in Markdown, as a sentence without its full stop. */
  readonly about: string;
  /** The operations of the model, or the kind of consumer if it has no schema. */
  readonly schema: Schema | Schemaless;
  /** Whether the model treats a value and its text, such as 7 and "7", as equal. */
  readonly comparesAsText?: boolean;
  /** The only functions that a model without a schema accepts. @default any */
  readonly functions?: readonly string[];
  /** Flags of its own. @default none */
  readonly flags?: F;
  /**
   * Whether what ended before something else began comes first. Not to be held
   * against histories that know nothing of real time.
   *
   * @default it does
   */
  needsRealTime?(options: Values<F>): boolean;
  /** What is asked of such histories unless somebody says, in flags' values. */
  readonly withoutRealTime?: Partial<Values<F>>;
  /** Functions that never succeed, and need not. @default none */
  neverOk?(options: Values<F>): readonly string[] | undefined;
  check(history: History, options: Values<F>): CheckResult;
}

/** Gives the flags' values their types. */
export function judge<F extends Flags>(it: Judge<F>): Judge<F> {
  return it;
}

/** Returns an example of each function of a model, as JSON. */
export function functionsOf({ schema }: Judge): Record<string, string> {
  return typeof schema === "string" ? {} : examplesOf(schema);
}
