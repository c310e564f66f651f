/**
 * Removes the parts of a text that differ between machines or between runs.
 *
 * @module
 */
import { relative } from "node:path";
import { fileURLToPath } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { IS_WINDOWS, RUN_SCRIPT, withSlashes } from "@glomers/common/platform";
import { shell } from "@glomers/flags/shell";

/** A mask for measured durations, such as `12 ms` and `0.3 s`. */
export const DURATIONS = /\b\d[\d,.]*(?= ?(?:µs|ms|s|seconds?|min)\b)/g;

/** A mask for every number. */
export const NUMBERS = /\d+(?:[,.]\d+)*/g;

/** A text to hide, or a global regular expression whose matches to hide. */
export type Mask = string | RegExp;

const root = new URL("../../../", import.meta.url);
const rootPath = fileURLToPath(root);

/** Returns the names of the system's temporary folder. */
function temporaryFolders(): string[] {
  const { state } = Deno.permissions.querySync({ name: "env" });
  const variable = IS_WINDOWS ? "TMP" : "TMPDIR";
  const configured = state === "granted" ? Deno.env.get(variable) : undefined;
  const paths = [configured || "/tmp"];
  // Windows may abbreviate a folder, as in RUNNER~1.
  if (IS_WINDOWS && configured) paths.push(Deno.realPathSync(configured));
  return paths;
}

/** Returns a pattern for paths into these folders, with either kind of slash. */
function prefixPattern(folders: readonly string[]): string {
  const patterns = folders.map((folder) =>
    withSlashes(folder).replace(/\/*$/, "/")
      .split("/").map(RegExp.escape).join("[\\\\/]")
  );
  // macOS resolves the temporary folder to a path below /private.
  return `(?:/private)?(?:${patterns.join("|")})`;
}

/**
 * A pattern for the start of a path that the machine chooses, and that may have
 * spaces: the project's folder, the temporary folder, or the way between them.
 */
export const MACHINE_PREFIX: string = prefixPattern([
  rootPath,
  ...temporaryFolders(),
  // Without a space, this may be a mere `..`, which tests use for other paths.
  ...temporaryFolders().map((folder) => relative(rootPath, folder))
    .filter((way) => way.includes(" ")),
]);

/** A path with a drive or with leading dots. Only the machine's part may have spaces. */
const WINDOWS_PATH = new RegExp(
  `(?:${MACHINE_PREFIX}|` +
    /\b[A-Z]:[\\/]|(?<![^\s"'`(=])\.\.?\\/.source + ")[^\\s\"']*",
  "g",
);

/** Spells the paths and the name of the run script as a POSIX system does. */
export function withPosixPaths(text: string): string {
  if (!IS_WINDOWS) return text;
  return text
    .replaceAll(shell.command(rootPath + RUN_SCRIPT), rootPath + RUN_SCRIPT)
    .replace(WINDOWS_PATH, withSlashes)
    .replaceAll(RUN_SCRIPT, "run.sh");
}

/** Windows has two errors for a missing file, and translates their messages. */
const MISSING_FILE = /(?<=: )[^:\n]+ \(os error [23]\)/g;

const STACK_FRAMES = /(?:\n[ \t]+at (?:.*:\d+:\d+\)?|.* \(.*\))$)+/gm;
const SOURCE_POSITION = /(?<=\.[jt]sx?):\d+:\d+/g;
const PORT = /\b(localhost|127\.0\.0\.1|0\.0\.0\.0):\d+/g;
const TIMESTAMP = /\b\d{4}-?\d\d-?\d\dT\d\d[:-]?\d\d[:-]?\d\d(?:[.-]\d+)?Z?/g;

/** A file or folder directly in the temporary folder. */
const TEMPORARY_PATH = new RegExp(
  `${prefixPattern(temporaryFolders())}[\\w-]+`,
  "g",
);

/** Returns a text as it is stored in a snapshot. */
export function normalize(text: string, masks: readonly Mask[] = []): string {
  const plain = stripVTControlCharacters(
    IS_WINDOWS
      ? text.replace(MISSING_FILE, "No such file or directory (os error 2)")
      : text,
  );
  const portable = withPosixPaths(plain)
    .replace(STACK_FRAMES, "\n    at <stack>")
    .replace(SOURCE_POSITION, ":<line>")
    .replaceAll(withPosixPaths(Deno.execPath()), "<deno>")
    .replaceAll(root.href, "file://<project>/")
    .replaceAll(withSlashes(rootPath), "<project>/")
    .replace(TEMPORARY_PATH, "<tmp>")
    .replace(PORT, "$1:<port>")
    .replace(TIMESTAMP, "<timestamp>");
  return masks
    .reduce<string>((masked, mask) => masked.replaceAll(mask, "<*>"), portable)
    .replace(/[^\S\n]+$/gm, "")
    .trimEnd();
}
