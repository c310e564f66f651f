/**
 * Downloads Deno from npm, and restarts a command in Deno when Node.js cannot
 * run it.
 *
 * @module
 */
import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { IS_WINDOWS } from "@glomers/common/platform";
import { RunError } from "@glomers/common";
import {
  downloadDenoWith,
  hasDeno,
  useDownloadedDeno,
} from "@glomers/cluster/system";
import { restart } from "./hand_over.ts";
import { EXECUTABLE } from "./invocation.ts";

/** The version of Deno to install. */
const VERSION = "2.9.9";
const OLDEST = [2, 9];

/** Arranges for Deno to be downloaded if a node turns out to need it. */
export function provideDeno(): void {
  downloadDenoWith(() => downloadDeno("The node's shebang line names Deno."));
}

/**
 * Runs a command line of this package in Deno, and returns its exit code.
 *
 * @throws {RunError} if Deno ends without a result
 */
export async function runInDeno(
  words: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  const deno = isRecent("deno")
    ? "deno"
    : downloadDeno("Simulated programs need a sandbox, which Node.js lacks.");
  // A traced node may also be a script for Deno.
  if (!hasDeno()) useDownloadedDeno(deno);
  const args = [
    "run",
    "--quiet",
    "--allow-all",
    "--no-lock",
    EXECUTABLE,
    ...words,
  ];
  return await restart(deno, args, signal);
}

function isRecent(deno: string): boolean {
  try {
    const versionOutput = execFileSync(deno, ["--version"], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
    const [, major, minor] =
      /^deno (\d+)\.(\d+)/.exec(versionOutput)?.map(Number) ?? [];
    return major > OLDEST[0] || major === OLDEST[0] && minor >= OLDEST[1];
  } catch {
    return false; // Deno is not installed.
  }
}

/**
 * Returns the path of the cached Deno executable, and downloads it on first
 * use. The file is named `deno`, so that its folder can be added to PATH.
 *
 * @param reason a sentence that explains why Deno is needed
 */
function downloadDeno(reason: string): string {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), ".cache");
  const folder = join(cache, "glomers", VERSION);
  const file = IS_WINDOWS ? "deno.exe" : "deno";
  const deno = join(folder, file);
  if (existsSync(deno)) return deno;
  console.error(
    `${reason} Fetching Deno ${VERSION} from npm into ${folder} ` +
      "(first run only) ...",
  );
  const work = join(folder, `fetch-${process.pid}`);
  try {
    mkdirSync(work, { recursive: true });
    writeFileSync(join(work, "package.json"), "{}");
    execFileSync("npm", [
      "install",
      "--no-save",
      "--no-audit",
      "--no-fund",
      "--ignore-scripts",
      "--loglevel=error",
      `deno@${VERSION}`,
    ], {
      cwd: work,
      stdio: ["ignore", "ignore", "inherit"],
      shell: IS_WINDOWS,
    });
    const packages = join(work, "node_modules", "@deno");
    const [name] = readdirSync(packages);
    renameSync(join(packages, name, file), deno);
    return deno;
  } catch (error) {
    throw new RunError(
      `Deno can't be fetched: ${
        error instanceof Error ? error.message : error
      }` +
        "\nInstall Deno 2.9 or later (https://deno.com) and run this command again.",
    );
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
