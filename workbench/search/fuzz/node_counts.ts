/**
 * Parses the `--node-count` of `fuzz`, which may name several sizes.
 *
 * @module
 */
import { nodeFlags } from "@glomers/cluster/options";
import { type Flag, UsageError } from "@glomers/flags";

/** The largest number of sizes in a range. */
const MAX_SIZES = 1000;

function parseNodeCounts(text: string, name: string): number[] {
  const parse = (part: string): number =>
    Number(nodeFlags["node-count"].read(part.trim(), name, undefined));
  const ends = text.split("..");
  if (ends.length === 1 && !/\d-\d/.test(text)) {
    return [...new Set(text.split(",").map(parse))].toSorted((a, b) => a - b);
  }
  const [min, max] = ends.length === 2 ? ends.map(parse) : [];
  if (!(min <= max && max - min < MAX_SIZES)) {
    throw new UsageError(
      `--${name} requires a number, a list such as 3,5, or a range of at most ` +
        `${MAX_SIZES} sizes such as 3..5, got "${text}"`,
    );
  }
  return Array.from({ length: max - min + 1 }, (_, i) => min + i);
}

/** The flag, whose value lists the sizes in ascending order. */
export const nodeCountsFlag: Flag<readonly number[]> = {
  value: "N",
  help: "number of nodes, or a range (`3..5`) or a list (`3,5`) to choose from",
  default: [],
  read: parseNodeCounts,
  write: (counts) => counts.join(),
};
