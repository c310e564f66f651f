/**
 * The facts about the operating system. Only this module, and the modules that
 * dev/architecture.md lists as seams, may ask which system this is. It imports
 * nothing, because `check` loads it at every start.
 *
 * @module
 */

const host = globalThis as {
  Deno?: { build: { os: string } };
  process?: { platform: string };
};

/** Whether this is native Windows. It is false in WSL and in a browser. */
export const IS_WINDOWS: boolean = ["windows", "win32"]
  .includes(host.Deno?.build.os ?? host.process?.platform ?? "");

/** The script that starts glomers in a clone. */
export const RUN_SCRIPT: string = IS_WINDOWS ? "run.cmd" : "run.sh";

/** Adds the ending that an executable's path needs on this system. */
export const withExe = (path: string): string =>
  IS_WINDOWS && !/\.(?:exe|cmd|bat)$/i.test(path) ? `${path}.exe` : path;

/** Returns a path with forward slashes, which every system accepts. */
export const withSlashes = (path: string): string =>
  IS_WINDOWS ? path.replaceAll("\\", "/") : path;

/** Returns the URL of an absolute path, without loading `node:url`. */
export function fileUrl(path: string): string {
  const encoded = withSlashes(path).split("/").map(encodeURIComponent).join(
    "/",
  );
  // The server of a network path is the host of its URL.
  if (IS_WINDOWS && encoded.startsWith("//")) return `file:${encoded}`;
  return `file://${encoded.replace(/^(\w)%3A/, "/$1:")}`;
}

/** A sentence to append to the statement that a feature needs Linux. */
export const WSL_ADVICE: string = IS_WINDOWS ? " On Windows, use WSL 2." : "";

/**
 * Returns the reason to refuse a feature that was not ported to Windows, or
 * undefined on other systems.
 *
 * @param feature a singular noun phrase that can begin a sentence
 */
export const refusalOnWindows = (feature: string): string | undefined =>
  IS_WINDOWS
    ? `${feature} does not work on native Windows. Use WSL 2.`
    : undefined;

/**
 * Whether users can be expected to have a C compiler, which Go's race detector
 * needs. If so, a pass without the detector is not recorded.
 */
export const EXPECTS_C_COMPILER: boolean = !IS_WINDOWS;
