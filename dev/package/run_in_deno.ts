/**
 * Downloads Deno from npm, and restarts a command in Deno when Node.js cannot
 * run it.
 *
 * @module
 */
import { execFileSync, spawn } from "node:child_process";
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
import { hasDeno, useDownloadedDeno } from "@glomers/cluster/system";

/** The version of Deno to install. */
const VERSION = "2.9.6";
const OLDEST = [2, 9];

const isWindows = process.platform === "win32";

/** Runs a module in Deno with all permissions, and exits with its status. */
export async function runInDeno(
  module: string,
  args: readonly string[],
): Promise<void> {
  const deno = isRecent("deno")
    ? "deno"
    : downloadDeno("Simulated programs need a sandbox, which Node.js lacks.");
  // A traced node may also be a script for Deno.
  if (!hasDeno()) useDownloadedDeno(deno);
  const child = spawn(
    deno,
    ["run", "--quiet", "--allow-all", "--no-lock", module, ...args],
    { stdio: "inherit", env: { DENO_NO_UPDATE_CHECK: "1", ...process.env } },
  );
  // Forward these signals to the child instead of exiting, so that this process
  // waits for the child's exit status.
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.on(signal, () => child.kill(signal));
  }
  const code = await new Promise<number>((resolve) =>
    child.once("exit", (code) => resolve(code ?? 1))
  );
  process.exit(code);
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
export function downloadDeno(reason: string): string {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), ".cache");
  const folder = join(cache, "glomers", VERSION);
  const file = isWindows ? "deno.exe" : "deno";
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
    ], { cwd: work, stdio: ["ignore", "ignore", "inherit"], shell: isWindows });
    const packages = join(work, "node_modules", "@deno");
    const [name] = readdirSync(packages);
    renameSync(join(packages, name, file), deno);
    return deno;
  } catch (error) {
    console.error(
      `Deno can't be fetched: ${
        error instanceof Error ? error.message : error
      }` +
        "\nInstall Deno 2.9 or later (https://deno.com) and run this command again.",
    );
    process.exit(2);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
