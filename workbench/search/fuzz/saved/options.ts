/**
 * The run options in a saved failure, and the gaps in files of earlier releases.
 *
 * @module
 */
import {
  OPTION_ROLES,
  OPTION_ROWS,
  type OptionKey,
  type OptionRow,
  rowsWithRole,
} from "@glomers/cluster/options";
import { UsageError } from "@glomers/flags";
import {
  boolean,
  canonicalJson,
  optional,
  type Shape,
} from "@glomers/maelstrom/basics";

/** The options that decide whether a run fails, which are saved once per file. */
export const CHECK_ROWS: readonly OptionRow[] = rowsWithRole("check");

/** The options that are saved with each of a file's runs. */
export const SETTING_ROWS: readonly OptionRow[] = OPTION_ROWS.filter((
  { role },
) => OPTION_ROLES[role].isSaved && role !== "check");

/** The options that version 1 always recorded. A file that lacks one is damaged. */
const IN_VERSION_1: readonly OptionKey[] = [
  "seed",
  "timeLimitSeconds",
  "rate",
  "latencyMs",
  "delivery",
  "downQueue",
  "diskLatencyMs",
  "pLoss",
  "pDuplicate",
  "pCorrupt",
  "clockSkewMs",
  "wipe",
  "nemesisIntervalSeconds",
];

/** The options that a search could set, but that version 1 did not record. */
const LOST_IN_VERSION_1: readonly OptionKey[] = [
  "requestMix",
  "orderedLinks",
  "maxFailed",
  "disk",
  "diskSize",
  "fileSystem",
];

/** Returns the options whose values a file of some version leaves unknown. */
export const unrecordedIn = (version: number): OptionRow[] =>
  version === 1
    ? SETTING_ROWS.filter(({ key }) => LOST_IN_VERSION_1.includes(key))
    : [];

/** Returns the shape of a saved option, which accepts the values of its flag. */
export function shapeOf(row: OptionRow): Shape<unknown> {
  const shape: Shape<unknown> = row.flag.value === undefined ? boolean : {
    expected: `a value of --${row.name}`,
    test: (value): value is unknown => isValueOf(row, value),
  };
  return IN_VERSION_1.includes(row.key) ? shape : optional(shape);
}

function isValueOf({ name, flag }: OptionRow, value: unknown): boolean {
  if (value === undefined) return false;
  try {
    const parsed = flag.read(`${flag.write(value)}`, name, flag.default);
    return canonicalJson(parsed) === canonicalJson(value);
  } catch (error) {
    // A flag cannot write a value of the wrong type, or read one out of range.
    if (error instanceof TypeError || error instanceof UsageError) return false;
    throw error;
  }
}
