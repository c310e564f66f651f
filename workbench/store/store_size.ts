/**
 * Notifies the user when the stored runs take up much space.
 *
 * @module
 */
import { basename } from "node:path";
import { statIfExists } from "@glomers/common/files";
import { calledAs } from "@glomers/flags/command";
import { messageOf } from "@glomers/maelstrom/basics";
import { filesBelow, foldersIn, runsIn } from "./run_folder.ts";

/** The size above which a store is large, in GB. */
const LARGE_STORE = 1;

const hourOf = (run: string): string =>
  basename(run).slice(0, "YYYY-MM-DDTHH".length);

/**
 * Returns a note if the store is large. Only the first run of each hour
 * measures the store, because that visits every file.
 *
 * @param run the folder of the run that is starting
 * @param previous the folder of the previous run, if it is known
 */
export function noteOnSize(
  store: string,
  run: string,
  previous: string | undefined,
): string | undefined {
  if (previous !== undefined && hourOf(previous) === hourOf(run)) {
    return undefined;
  }
  try {
    if (!isLarge(store)) return undefined;
  } catch (error) {
    return `Cannot measure the size of store/: ${messageOf(error)}`;
  }
  return `Note: The runs in store/ take up more than ${LARGE_STORE} GB. To ` +
    `delete all but the newest three, run: ${calledAs("clean")} --keep 3`;
}

/** Counts only the runs of glomers, because `clean` deletes nothing else. */
function isLarge(store: string): boolean {
  let bytes = 0;
  for (const run of runsIn(foldersIn(store))) {
    for (const file of filesBelow(run)) {
      // A concurrent run may have deleted a temporary file.
      bytes += statIfExists(`${run}/${file}`)?.size ?? 0;
    }
    if (bytes > LARGE_STORE * 1e9) return true;
  }
  return false;
}
