/** Builds `dist/` when npm packs a clone or installs from a Git URL. */
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { cwd, env } from "node:process";

// cspell:ignore pacote

// npm also runs this script in an unpacked archive, which is already built.
const isClone = existsSync(new URL("main.ts", import.meta.url));

// Before version 11, `npm pack` runs this script despite --ignore-scripts.
const isIgnored = env.npm_command === "pack" &&
  env.npm_config_ignore_scripts === "true";

// For a Git URL, npm first runs `npm install` in its clone, and then packs the
// clone. Both steps run this script, and only the second needs the build.
const willRunAgain = "_PACOTE_NO_PREPARE_" in env && env.INIT_CWD === cwd();

if (isClone && !isIgnored && !willRunAgain) {
  execFileSync("./run.sh", ["deno", "task", "dev", "package"], {
    stdio: "inherit",
  });
}
