/**
 * Flags shared by the tools that generate tables of measurements for the docs.
 *
 * @module
 */
import { type Flag, text } from "@glomers/flags";

/**
 * Returns a `--seed` flag with a fixed default, so that repeated runs produce
 * the same table.
 */
export const seedPrefixFlag = (prefix: string): Flag<string> => ({
  value: "BASE",
  help: "prefix of the seeds",
  default: prefix,
  read: (text) => text,
  write: (value) => value,
});

/** The `--only` flag. */
export const onlyFlag: Flag<string | undefined> = text({
  value: "NAME",
  help: "run only the solutions whose name contains this text, and print the " +
    "results instead of updating the documentation page",
  defaultText: "all",
});
