/**
 * Identifies and locks the folders `store/<workload>/<time>/` in which the
 * workbench, Maelstrom and Jepsen store runs.
 *
 * @module
 */
import { basename, join } from "node:path";
import { statIfExists } from "@glomers/common/files";

/**
 * Matches the name of a workbench run's folder, which consists of the start
 * time and the process ID.
 */
export const RUN = /^(\d{4}-\d\d-\d\d)T(\d\d)(\d\d)(\d\d\.\d{3})Z-(\d+)$/;

/**
 * Matches the name of a Jepsen run's folder, which consists of the local time
 * and its UTC offset.
 */
const JEPSEN =
  /^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)(?:\.(\d{3}))?(?:([+-]\d\d)(\d\d)|Z)$/;

/** Returns a run's start time in ISO 8601, given the name of its folder. */
export function dateOf(name: string): string | undefined {
  const workbenchMatch = RUN.exec(name);
  if (workbenchMatch) {
    const [, day, hours, minutes, seconds] = workbenchMatch;
    return `${day}T${hours}:${minutes}:${seconds}Z`;
  }
  const jepsenMatch = JEPSEN.exec(name);
  if (jepsenMatch === null) return undefined;
  const [, year, month, day, hours, minutes, seconds, ms = "000", ...zone] =
    jepsenMatch;
  const [offsetHours, offsetMinutes] = zone[0] === undefined
    ? ["+00", "00"]
    : zone;
  const time = Date.parse(
    `${year}-${month}-${day}T${hours}:${minutes}:${seconds}.${ms}${offsetHours}:${offsetMinutes}`,
  );
  return Number.isNaN(time) ? undefined : new Date(time).toISOString();
}

/**
 * Marks a run as in progress by locking its folder, until the returned file is
 * closed or the process exits. Unlike a process ID, the lock is also visible
 * from other containers.
 *
 * @returns undefined if the folder cannot be locked
 */
export function lockRun(folder: string): Deno.FsFile | undefined {
  const held = tryLock(folder);
  return held === "taken" ? undefined : held;
}

/**
 * Checks whether a run is in progress. If the system cannot lock folders, it
 * checks the process ID in the folder's name instead.
 */
export function isInProgress(folder: string): boolean {
  const held = tryLock(folder);
  if (held === "taken") return true;
  held?.close();
  return held === undefined && isCreatorRunning(folder);
}

/**
 * Tries to lock a folder. Returns "taken" if it is already locked, or undefined
 * if it cannot be opened or does not support locking.
 */
function tryLock(folder: string): Deno.FsFile | "taken" | undefined {
  let file: Deno.FsFile | undefined;
  try {
    file = Deno.openSync(folder);
    if (file.tryLockSync(true)) return file;
    file.close();
    return "taken";
  } catch {
    file?.close();
    return undefined;
  }
}

/**
 * Checks whether the process ID in the folder's name belongs to a running
 * process.
 */
function isCreatorRunning(folder: string): boolean {
  const pid = Number(RUN.exec(basename(folder))?.[5]);
  if (Number.isNaN(pid)) return false;
  try {
    Deno.kill(pid, 0);
    return true;
  } catch (error) {
    // The process may exist but belong to another user.
    return error instanceof Deno.errors.PermissionDenied;
  }
}

/** The file name of a run's HTML report. */
export const REPORT = "report.html";

/** The store's folder for the pages of sweeps, which are named like runs. */
export const SWEEPS = "sweeps";

/** The tool that wrote a run's folder. */
export type Author = "workbench" | "jepsen";

const characteristicFiles: readonly (readonly [Author, ReadonlySet<string>])[] =
  [
    [
      "workbench",
      new Set(["test.json", "results.json", "history.jsonl", "journal.jsonl"]),
    ],
    [
      "jepsen",
      new Set([
        "results.edn",
        "history.edn",
        "history.txt",
        "jepsen.log",
        "test.jepsen",
        "test.fressian",
      ]),
    ],
  ];

/**
 * Identifies the tool that wrote a folder, or returns undefined if it is not a
 * run folder.
 */
export function authorOf(folder: string): Author | undefined {
  const names = Array.from(Deno.readDirSync(folder), ({ name }) => name);
  return characteristicFiles.find(([, files]) =>
    names.some((name) => files.has(name))
  )?.[0];
}

/** Lists the files in a run's folder, except the report, by relative path. */
export function filesOf(folder: string): string[] {
  return filesBelow(folder).filter((name) => name !== REPORT).toSorted();
}

/** Lists the files at any depth of a folder, without links, by relative path. */
export function filesBelow(folder: string): string[] {
  // The recursive `readdirSync` of Node.js 24 would follow links to folders.
  return [...Deno.readDirSync(folder)].flatMap(
    ({ name, isFile, isDirectory }) => {
      if (!isDirectory) return isFile ? [name] : [];
      return filesBelow(`${folder}/${name}`).map((file) => join(name, file));
    },
  );
}

/** Lists the subfolders of a path, without links. A missing folder has none. */
export function foldersIn(path: string): string[] {
  if (!statIfExists(path)?.isDirectory) return [];
  return [...Deno.readDirSync(path)]
    .filter((entry) => entry.isDirectory)
    .map(({ name }) => `${path}/${name}`);
}

/** Lists the runs of glomers in the given workload folders, newest first. */
export function runsIn(workloads: readonly string[]): string[] {
  return workloads.flatMap(foldersIn)
    .filter((folder) => RUN.test(basename(folder)))
    .sort((a, b) => basename(a) < basename(b) ? 1 : -1);
}
