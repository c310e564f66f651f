/**
 * Goes on in Deno where Node.js does not do. If there is none, npm has it.
 *
 * @module
 */
import { execFileSync, spawn } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { readdirSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import process from "node:process";

/** What is fetched, and the oldest that does. */
const VERSION = "2.9.6";
const OLDEST = [2, 9];

const isWindows = process.platform === "win32";

/**
 * Runs a module with all permissions in a Deno of its own, and ends as it does.
 */
export async function runInDeno(
  module: string,
  args: readonly string[],
): Promise<void> {
  const deno = isRecent("deno") ? "deno" : fetched();
  const child = spawn(
    deno,
    ["run", "--quiet", "--allow-all", "--no-lock", module, ...args],
    { stdio: "inherit", env: { DENO_NO_UPDATE_CHECK: "1", ...process.env } },
  );
  // A terminal sends its signals to both: this one waits for the other.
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
    const told = execFileSync(deno, ["--version"], {
      encoding: "utf8",
      stdio: ["ignore", "pipe", "ignore"],
    });
    const [, major, minor] = /^deno (\d+)\.(\d+)/.exec(told)?.map(Number) ?? [];
    return major > OLDEST[0] || major === OLDEST[0] && minor >= OLDEST[1];
  } catch {
    return false; // there is none
  }
}

/** The path of the one that was fetched, now or before. */
function fetched(): string {
  const cache = process.env.XDG_CACHE_HOME || join(homedir(), ".cache");
  const folder = join(cache, "glomers");
  const deno = join(folder, `deno-${VERSION}${isWindows ? ".exe" : ""}`);
  if (existsSync(deno)) return deno;
  console.error(
    `Simulated programs run in a sandbox, which Node.js has not. Fetching Deno ` +
      `${VERSION} from npm, once, into ${folder} ...`,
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
    renameSync(join(packages, name, isWindows ? "deno.exe" : "deno"), deno);
    return deno;
  } catch (error) {
    console.error(
      `Deno can't be fetched: ${
        error instanceof Error ? error.message : error
      }` +
        "\nInstall Deno 2.9 or later (https://deno.com), and run this again.",
    );
    process.exit(2);
  } finally {
    rmSync(work, { recursive: true, force: true });
  }
}
