/**
 * The `clean` command, which deletes old runs from the store.
 *
 * @module
 */
import { lstatSync, readdirSync } from "node:fs";
import { relative, resolve } from "node:path";
import { counted } from "@glomers/common";
import { number, type Values } from "@glomers/flags";
import { inform } from "@glomers/terminal";
import {
  Arguments,
  type Command,
  type CommandModule,
} from "@glomers/flags/command";
import { isInProgress, LINKS, removeRuns, RUN } from "@glomers/store";
import { workloadSpecs } from "@glomers/cluster/workloads";

const flags = {
  "keep": number("natural", {
    value: "N",
    help: "number of recent runs to keep",
    default: 10,
  }, "a number of runs, 0 or more"),
};

const syntax: Command = {
  name: "clean",
  synopsis: "[--keep N]",
  examples: ["", "--keep 3"],
  description: "Deletes old runs from `store/`, except runs in progress.",
  flags,
};

export const command: CommandModule = {
  syntax,
  run(args) {
    inform(clean(parseCleanOptions(args).keep));
    return 0;
  },
};

/** @throws {UsageError} */
export function parseCleanOptions(
  args: readonly string[],
): Values<typeof flags> {
  return new Arguments(args, syntax).values(flags);
}

interface Run {
  readonly path: string;
  readonly name: string;
}

/**
 * The files and links that the workbench creates in `store/` in addition to run
 * folders.
 */
const STORE_METADATA: ReadonlySet<string> = new Set([...LINKS, ".gitignore"]);

/** Recognizes a run of a custom workload by its name and its `test.json`. */
const isCustomRun = (path: string, name: string) =>
  RUN.test(name) && isFolder(path) &&
  lstatSync(`${path}/test.json`, { throwIfNoEntry: false })?.isFile() === true;

/**
 * Deletes all runs except the newest `keep` and those in progress. Entries that
 * are not run folders are listed but not deleted.
 *
 * @returns a summary for the user
 */
export function clean(keep: number, store: string = resolve("store")): string {
  const runs: Run[] = [];
  const others: string[] = [];
  for (const workload of entriesOf(store)) {
    const folder = `${store}/${workload}`;
    const isWorkloadFolder = isFolder(folder) &&
      (Object.hasOwn(workloadSpecs, workload) ||
        entriesOf(folder).some((name) =>
          isCustomRun(`${folder}/${name}`, name)
        ));
    if (!isWorkloadFolder) {
      if (!STORE_METADATA.has(workload)) others.push(folder);
      continue;
    }
    for (const name of entriesOf(folder)) {
      const path = `${folder}/${name}`;
      if (RUN.test(name) && isFolder(path)) runs.push({ path, name });
      else if (name !== "latest") others.push(path);
    }
  }
  // Run names are timestamps, so this sorts the newest first.
  runs.sort((a, b) => a.name < b.name ? 1 : -1);
  const [kept, old] = [runs.slice(0, keep), runs.slice(keep)];
  const removed = old.filter(({ path }) => !isInProgress(path));
  removeRuns(removed.map(({ path }) => path), store);
  const left = runs.length - removed.length;
  return [
    `Removed ${counted(removed.length, "run")}, kept ${left}${
      left > kept.length ? `, ${left - kept.length} of them in progress` : ""
    }.`,
    ...(others.length > 0
      ? [
        "Not removed, because these are not runs:",
        ...others.map((path) => `  ${relative("", path)}`),
      ]
      : []),
  ].join("\n");
}

/** Lists the entries of a folder, or returns [] if the path is not a folder. */
function entriesOf(path: string): string[] {
  return isFolder(path) ? readdirSync(path).sort() : [];
}

/** Checks for a folder, without following symbolic links. */
function isFolder(path: string): boolean {
  return lstatSync(path, { throwIfNoEntry: false })?.isDirectory() ?? false;
}
