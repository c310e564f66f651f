/**
 * The command line of `deno task dev compare`.
 *
 * @module
 */
import { number } from "@glomers/flags";
import { type Command } from "@glomers/flags/command";
import { versionFlags } from "../version_flags.ts";

export const commandFlags = {
  "logs": number("count", { value: "N", help: "number of logs", default: 500 }),
  ...versionFlags("the last two releases"),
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
