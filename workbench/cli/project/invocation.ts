/**
 * Determines how the learner can start glomers from a project's folder.
 *
 * @module
 */
import { isAbsolute, join, resolve, sep } from "node:path";
import process from "node:process";
import { quoted } from "@glomers/flags";
import { calledAs, isOneProgram } from "@glomers/flags/command";
import { INSTALLATION } from "@glomers/bundles/installation";

const RUN_SH = join(INSTALLATION, "run.sh");

/**
 * Makes printed commands start with the path of `run.sh` if the user started
 * Deno directly. The default, `deno task`, works only in the repository.
 */
export function preferRunSh(): void {
  if (!isOneProgram()) process.env.RUN_SH ||= RUN_SH;
}

/** Returns the shell text that starts glomers in another working directory. */
export function calledFrom(folder: string): string {
  const here = calledAs("");
  if (!isOneProgram()) {
    return isAbsolute(process.env.RUN_SH ?? "") ? here : quoted([RUN_SH]);
  }
  // npx finds the package only below the folder that contains node_modules.
  const isBelowOwner = `${folder}${sep}`.startsWith(
    join(resolve(INSTALLATION, "../.."), sep),
  );
  if (here !== "npx glomers" || isBelowOwner) return here;
  return quoted([join(INSTALLATION, "dist/bin/glomers.js")]);
}
