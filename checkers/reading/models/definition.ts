/**
 * The definition of a model that histories are checked against.
 *
 * @module
 */
import { type CheckResult } from "../../findings/result.ts";
import { type CompactHistory } from "../../history/compact/compact_history.ts";
import { type Flags, type Values } from "@glomers/flags";
import { type History } from "../../history/history.ts";
import { type Ambiguity } from "../normalize/assumptions.ts";
import { type Schemaless } from "../normalize/normalize.ts";
import { examplesOf, type Schema } from "../normalize/schema.ts";

/** The values of a model's flags, keyed by the flag name in camel case. */
export type ModelOptions = Readonly<Record<string, unknown>>;

/** The checker of one model, with its flags and documentation. */
export interface Checker<F extends Flags = Flags> {
  /** The name on the command line. */
  readonly name: string;
  /** The model's names in elle-cli, Knossos and jepsen.tests. */
  readonly aliases?: readonly string[];
  /**
   * The guarantee that the model checks, as a Markdown sentence without its
   * period.
   */
  readonly about: string;
  /**
   * The schema of the model's operations or, if the model has no schema, the
   * kind of checker that consumes the history.
   */
  readonly schema: Schema | Schemaless;
  /**
   * Whether the model treats a value and its string form, such as 7 and "7", as
   * equal.
   */
  readonly comparesAsText?: boolean;
  /**
   * For a model without a schema, the functions (values of an operation's `f`)
   * that the model accepts.
   *
   * @default any function
   */
  readonly functions?: readonly string[];
  /** The model's own flags. @default none */
  readonly flags?: F;
  /**
   * Returns whether the model requires real-time order. If it does, it cannot
   * check a history that does not record real-time order.
   *
   * @default true
   */
  needsRealTime?(options: Values<F>): boolean;
  /** Returns whether the options require the order of each client. @default false */
  needsSessions?(options: Values<F>): boolean;
  /** The default options for a history without real-time order. */
  readonly withoutRealTime?: Partial<Values<F>>;
  /** Returns the functions that are not expected to succeed. @default none */
  neverOk?(options: Values<F>): readonly string[] | undefined;
  /** Returns the ambiguities that the model's options leave open. @default none */
  ambiguitiesIn?(history: History, options: Values<F>): readonly Ambiguity[];
  check(history: History, options: Values<F>): CheckResult;
  /** Returns the result of `check` for a history that is stored in columns. */
  checkCompact?(history: CompactHistory, options: Values<F>): CheckResult;
}

/**
 * Returns a model definition unchanged. Calling it lets TypeScript infer the
 * types of the options from the flags.
 */
export function defineChecker<F extends Flags>(
  definition: Checker<F>,
): Checker<F> {
  return definition;
}

/** Returns an example of each function of a model, as JSON. */
export function functionsOf({ schema }: Checker): Record<string, string> {
  return typeof schema === "string" ? {} : examplesOf(schema);
}
