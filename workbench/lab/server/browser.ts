/**
 * Opens the lab in the user's browser.
 *
 * @module
 */
import { spawn } from "node:child_process";
import process from "node:process";

/**
 * The command that opens a URL on each platform. Platforms that are not listed
 * use `xdg-open`.
 */
const openers: Readonly<Partial<Record<string, readonly string[]>>> = {
  darwin: ["open"],
  win32: ["cmd", "/c", "start"],
};

/**
 * Starts the command that opens a URL in the browser, without waiting for the
 * command to exit.
 *
 * @returns false if the command cannot be started, for example on a machine
 * without a desktop environment
 */
export function openInBrowser(
  address: string,
  opener: readonly string[] = openers[process.platform] ?? ["xdg-open"],
): Promise<boolean> {
  const [command, ...args] = opener;
  const child = spawn(command, [...args, address], { stdio: "ignore" });
  return new Promise((resolve) => {
    child.on("error", () => resolve(false));
    // In Deno, unref() throws unless the process has started.
    child.on("spawn", () => {
      child.unref();
      resolve(true);
    });
  });
}
