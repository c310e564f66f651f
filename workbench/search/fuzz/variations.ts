/**
 * Parses and draws the values of `--vary`, which varies a node's own options.
 *
 * @module
 */
import { type Flag, list, UsageError } from "@glomers/flags";
import type { OptionRange } from "@glomers/maelstrom";
import { type Random } from "@glomers/cluster";

/**
 * An option of the node, without its dashes, and the values that it may take.
 */
export type Variation =
  & { readonly name: string }
  & (
    | { readonly kind: "range"; readonly min: number; readonly max: number }
    | { readonly kind: "list"; readonly values: readonly string[] }
    | { readonly kind: "switch" }
  );

const NUMBER = /^-?\d+(\.\d+)?$/;

/** A likely mistake for a range, such as `10-100`. */
const DASHED_RANGE = /^\d+-\d+$/;

/** The probability that a value is drawn from the two ends of its range. */
const END_CHANCE = 0.2;

/** @throws {UsageError} if the text is not a variation */
export function parseVariation(text: string): Variation {
  const refuse = (problem: string): never => {
    throw new UsageError(
      `--vary "${text}": ${problem}. Use a range such as timeout=100..1000, ` +
        "a list such as mode=push,pull, or the name of a switch",
    );
  };
  const [, name, values] = /^-{0,2}(\w[\w.-]*)(?:=(.*))?$/s.exec(text) ?? [];
  if (name === undefined) {
    return refuse("the option's name is missing or invalid");
  }
  if (values === undefined) return { name, kind: "switch" };
  if (DASHED_RANGE.test(values)) {
    return refuse("a range is written with two dots");
  }
  const ends = values.split("..").map((end) => end.trim());
  if (ends.length === 1 || values.includes(",")) {
    const items = list(values);
    if (items.length === 0) return refuse("the values are missing");
    if (items.some((item) => item.includes("..") || DASHED_RANGE.test(item))) {
      return refuse("a list cannot contain a range");
    }
    return { name, kind: "list", values: items };
  }
  if (ends.length > 2 || !ends.every((end) => NUMBER.test(end))) {
    return refuse("a range must consist of two numbers");
  }
  const [min, max] = ends.map(Number);
  if (min > max) return refuse("the range ends before it begins");
  return { name, kind: "range", min, max };
}

/** Formats a variation so that {@linkcode parseVariation} returns it. */
export function formatVariation(variation: Variation): string {
  switch (variation.kind) {
    case "range":
      return `${variation.name}=${variation.min}..${variation.max}`;
    case "list":
      return `${variation.name}=${variation.values.join()}`;
    case "switch":
      return variation.name;
  }
}

/** A threshold that even a short run reaches. */
const REACHABLE = 10;

/**
 * Returns a range to try for a numeric option. It is mostly below the default,
 * because short runs do not reach a high threshold, such as that of a snapshot.
 */
function variationOf(name: string, range: OptionRange): Variation {
  const { default: usual, min = 0, max = Infinity } = range;
  const share = Number.isInteger(usual) ? Math.ceil(usual / 100) : usual / 100;
  const lower = Math.min(share, REACHABLE);
  const upper = usual === 0 ? 100 : 2 * usual;
  const [from, to] = [lower, upper]
    .map((end) => Math.min(max, Math.max(Math.min(min, usual), end)))
    .sort((a, b) => a - b);
  return { name, kind: "range", min: from, max: to };
}

/**
 * Returns a note about the options that kept their defaults in a search, if any.
 *
 * @param given the arguments that every run passed to the node
 */
export function describeUnvaried(
  options: Readonly<Record<string, OptionRange>>,
  variations: readonly Variation[],
  given: readonly string[],
): string[] {
  const unvaried = Object.entries(options).filter(([name, { min, max }]) =>
    !variations.some((variation) => variation.name === name) &&
    !given.some((arg) => arg.split("=")[0] === `--${name}`) &&
    (min === undefined || min !== max)
  );
  if (unvaried.length === 0) return [];
  const defaults = unvaried.map(([name, range]) => `${name}=${range.default}`);
  const flags = unvaried.map(([name, range]) =>
    `--vary ${formatVariation(variationOf(name, range))}`
  );
  return [
    `The node's options kept their defaults (${
      defaults.join(", ")
    }), so code that ` +
    "only other values reach was not tested. If the node's guarantees hold " +
    `for those values too, try ${flags.join(" ")}.`,
  ];
}

/** `--vary`, which may be repeated. */
export const varyFlag: Flag<readonly Variation[]> = {
  value: "OPTION=VALUES",
  help:
    "add `--OPTION VALUE` to the node's arguments, and vary it over a range (`timeout=100..1000`) or a " +
    "list (`mode=push,pull`), or turn a switch on and off (`eager`); may be " +
    "repeated",
  default: [],
  defaultText: "none",
  read: (text, _, earlier) => [...earlier, parseVariation(text)],
  write: (variations) => variations.map(formatVariation).join(" "),
  writeEach: (variations) => variations.map(formatVariation),
};

/** Draws the node's arguments for a variation. */
export function drawArguments(variation: Variation, random: Random): string[] {
  const option = `--${variation.name}`;
  switch (variation.kind) {
    case "range":
      return [option, `${drawFromRange(variation.min, variation.max, random)}`];
    case "list":
      return [option, random.pick(variation.values)];
    case "switch":
      return random.chance(1 / 2) ? [option] : [];
  }
}

/**
 * Draws a number such that each order of magnitude in the range is about
 * equally likely. The number is an integer if both ends are.
 */
function drawFromRange(min: number, max: number, random: Random): number {
  if (random.chance(END_CHANCE)) return random.pick([min, max]);
  const isInteger = Number.isInteger(min) && Number.isInteger(max);
  // A logarithmic scale needs a positive lower end.
  const shift = min > 0 ? 0 : (max - min) / 1000 - min;
  const value = min === max
    ? min
    : random.logUniform(min + shift, max + shift) - shift;
  const rounded = isInteger ? Math.round(value) : Number(value.toPrecision(3));
  return Math.min(max, Math.max(min, rounded));
}

/** Checks whether each of a node's arguments is permitted by some variation. */
export function canDraw(
  variations: readonly Variation[],
  args: readonly string[],
): boolean {
  if (args.length === 0) return true;
  const [option, value] = args;
  const variation = variations.find(({ name }) => `--${name}` === option);
  if (variation === undefined) return false;
  if (variation.kind === "switch") return canDraw(variations, args.slice(1));
  const isPermitted = variation.kind === "list"
    ? variation.values.includes(value)
    : variation.min <= Number(value) && Number(value) <= variation.max;
  return isPermitted && canDraw(variations, args.slice(2));
}
