/**
 * The command line of `deno task dev compare`.
 *
 * @module
 */
import { number, text } from "@glomers/flags";
import { type Command } from "@glomers/flags/command";

export const commandFlags = {
  "logs": number("count", { value: "N", help: "number of logs", default: 500 }),
  "seed": text({ value: "TEXT", help: "seed of the sample", defaultText: "0" }),
  "candidate": text({
    value: "COMMIT",
    help: "version to judge",
    defaultText: "the working tree",
  }),
  "against": text({
    value: "COMMIT,...",
    help: "versions to compare it with",
    defaultText: "the last two releases",
  }),
  "cap": number("count", {
    value: "SECONDS",
    help: "real time after which one check is stopped",
    default: 10,
  }),
};

export const syntax: Command = {
  name: "deno task dev compare",
  synopsis: "[--logs N] [--seed TEXT] [--against COMMIT,...] [LOG ...]",
  description:
    "Lists the generated logs on which `check` is wrong, or worse than in a release. " +
    "For a log that is named, such as 0/17, it also prints each version's output.",
  flags: commandFlags,
  takesPositionals: true,
};
