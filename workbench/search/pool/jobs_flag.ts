/**
 * The flag of every command that runs seeds on several cores.
 *
 * @module
 */
import { number, optional } from "@glomers/flags";

/** `--jobs`, whose value is the size of a `SeedPool`. */
export const jobsFlags = {
  "jobs": optional(number("count", {
    value: "N",
    help: "number of runs to simulate at once; it does not affect the results",
    default: 1,
    defaultText: "one per core",
  })),
};
