/**
 * Describes the built-in models for users of the library.
 *
 * @module
 */
import { camel } from "@glomers/flags";
import { functionsOf } from "./definition.ts";
import { checkers } from "./by_name.ts";

/** A model-specific option of {@linkcode check}. */
export interface ModelOption {
  /** The name of the property in {@linkcode CheckOptions}. */
  readonly name: string;
  /** A description in Markdown. */
  readonly about: string;
  /** The value that is used if the option is not given. */
  readonly default: unknown;
  /**
   * The allowed values, if the option's values must come from a fixed list of
   * names.
   */
  readonly names?: readonly string[];
}

/** A description of a built-in model. */
export interface ModelInfo {
  /** The name to pass to {@linkcode check}. */
  readonly name: string;
  /** Other accepted names, such as those in elle-cli, Knossos and Jepsen. */
  readonly aliases: readonly string[];
  /** The guarantee that the model checks, in Markdown. */
  readonly about: string;
  /**
   * For each of the model's functions, an example of a completed operation's
   * value, as JSON.
   */
  readonly functions: Readonly<Record<string, string>>;
  /** The options that the model accepts. */
  readonly options: readonly ModelOption[];
}

/**
 * The built-in models, which {@linkcode check} accepts by name.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { models } from "glomers/checkers";
 *
 * const listAppend = models.find(({ name }) => name === "list-append");
 * assert.match(listAppend?.functions.txn ?? "", /append/);
 * ```
 */
export const models: readonly ModelInfo[] = checkers.map((checker) => ({
  name: checker.name,
  aliases: checker.aliases ?? [],
  about: checker.about,
  functions: functionsOf(checker),
  options: Object.entries(checker.flags ?? {}).map(([name, flag]) => ({
    name: camel(name),
    about: flag.help,
    default: flag.default,
    ...(flag.names && { names: flag.names }),
  })),
}));
