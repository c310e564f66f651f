/**
 * The command line of `deno task dev mutation`.
 *
 * @module
 */
import { number, text } from "@glomers/flags";
import { type Command } from "@glomers/flags/command";
import { jobsFlags } from "@glomers/search/pool";

export const BARE_TESTS = "tests/{,lib/,lib/blocks/}*_test.ts";

export const commandFlags = {
  "sample": number("count", {
    value: "N",
    help: "number of mutants to draw",
    default: 200,
  }),
  "seed": text({ value: "TEXT", help: "seed of the sample", defaultText: "0" }),
  "tests": text({
    value: "GLOB",
    help: "test files to run",
    defaultText: BARE_TESTS,
  }),
  ...jobsFlags,
};

export const syntax: Command = {
  name: "deno task dev mutation",
  synopsis: "[--sample N] [--seed TEXT] [--tests GLOB] [FILE[:LINE,...] ...]",
  description: "Lists the mutants that a bare `deno test` does not detect.",
  flags: commandFlags,
  takesPositionals: true,
};
