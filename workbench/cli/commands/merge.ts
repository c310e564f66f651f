/**
 * The `merge` command, which combines the result files of a seed search that
 * was split into shards.
 *
 * @module
 */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { reachRows } from "../terminal/summary.ts";
import { counted } from "@glomers/common";
import { messageOf } from "@glomers/maelstrom/basics";
import { UsageError } from "@glomers/flags";
import {
  differenceBetween,
  lacksSchedule,
  relocateReplay,
  Tally,
  type TallyFile,
} from "@glomers/search/shards";
import { inform } from "@glomers/terminal";
import {
  Arguments,
  type Command,
  type CommandModule,
} from "@glomers/flags/command";
import { printResult } from "../terminal/output.ts";

const syntax: Command = {
  name: "merge",
  synopsis: "FILE OR FOLDER ...",
  examples: ["counts/", "shard1.json shard2.json"],
  description:
    "Combines the files that `--save-counts` wrote for the shards of " +
    "one search, and prints the result of the whole search.",
  flags: {},
  takesPositionals: true,
};

export const command: CommandModule = {
  syntax,
  run: (args) => merge(new Arguments(args, syntax).words),
};

/**
 * Prints the report that an unsharded search would have printed.
 *
 * @param paths result files, or folders that contain them
 * @returns the exit code of that search
 * @throws {UsageError} if the files are not exactly the shards of one search
 */
export function merge(paths: readonly string[]): number {
  const files = paths.flatMap((path) =>
    statSync(path, { throwIfNoEntry: false })?.isDirectory()
      ? readdirSync(path).filter((name) => name.endsWith(".json")).sort()
        .map((name) => join(path, name))
      : [path]
  ).map((path): [string, TallyFile] => [path, read(path)]);
  checkShards(files);
  const tally = Tally.merge(files.map(([, file]) => withLocalReplays(file)));
  const { base, seeds } = tally.search;
  inform(
    `seed base ${base}: ${counted(seeds, "seed")} in ${
      counted(files.length, "shard")
    }`,
  );
  for (const text of tally.examples) inform(text);
  for (const line of reachRows(tally.reach, true)) inform(line);
  printResult({ json: false }, {
    title: "merge",
    summary: {
      valid: tally.valid,
      findings: tally.examples,
      unreproduced: tally.toJSON().unreproduced,
    },
    text: tally.summary(),
  });
  return tally.exitCode;
}

function withLocalReplays(file: TallyFile): TallyFile {
  const flags = lacksSchedule(file.search)
    ? ["--nemesis-schedule", "random"]
    : [];
  const examples = file.examples.map((example) => ({
    ...example,
    text: relocateReplay(example.text, file.origin, flags),
  }));
  return { ...file, examples };
}

/** @throws {UsageError} if the file is not a readable result file */
function read(path: string): TallyFile {
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(path, "utf8"));
  } catch (error) {
    const why = messageOf(error);
    throw new UsageError(`cannot read ${path}: ${why}`);
  }
  if (isTally(value)) return value;
  throw new UsageError(`${path} was not written by --save-counts`);
}

/**
 * Checks whether a value is a result file. Testing a few distinctive fields is
 * enough, because only `--save-counts` writes files with these fields.
 */
const isTally = (value: unknown): value is TallyFile =>
  typeof value === "object" && value !== null && "search" in value &&
  "shard" in value && "cells" in value && Array.isArray(value.cells);

/**
 * @throws {UsageError} if a shard is missing, repeated or from another search
 */
function checkShards(files: readonly (readonly [string, TallyFile])[]): void {
  if (files.length === 0) {
    throw new UsageError(
      "there is nothing to merge; pass result files or folders",
    );
  }
  // Compare every file with one reference file. Prefer a reference that records
  // its origin (the search's working directory and input files), because the
  // origin allows a stricter comparison.
  const [referencePath, reference] =
    files.find(([, file]) => file.origin !== undefined) ?? files[0];
  for (const [path, file] of files) {
    const difference = differenceBetween(reference, file);
    if (difference === undefined) continue;
    throw new UsageError(
      `${referencePath} and ${path} are from different searches: ` +
        `${difference}. Run every shard with the same flags and files.`,
    );
  }
  const { count } = reference.shard;
  const seen = new Map<number, string>();
  for (const [path, { shard: { index } }] of files) {
    const other = seen.get(index);
    if (other !== undefined) {
      throw new UsageError(`${other} and ${path} are both shard ${index}`);
    }
    seen.set(index, path);
  }
  const missing = Array.from({ length: count }, (_, i) => i + 1)
    .filter((index) => !seen.has(index));
  if (missing.length > 0) {
    throw new UsageError(
      `missing shards: ${
        missing.join(", ")
      } of ${count}. Either these shards ` +
        "did not finish, or their result files were not passed to merge.",
    );
  }
}
