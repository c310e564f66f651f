/**
 * Formats the `console` output of a simulated node as a process would.
 *
 * @module
 */
import { Console } from "node:console";

/** @param isPrinted whether the worker's stderr also receives the output */
export function createLogConsole(
  log: (text: string) => void,
  isPrinted: boolean,
): globalThis.Console {
  // A real stream would defer some of its work to the real event loop.
  const stdout = {
    write(output: string): void {
      const text = output.replace(/\n$/, "");
      if (isPrinted) console.error("%s", text);
      log(text);
    },
  } as unknown as NodeJS.WritableStream;
  // These methods use the virtual clock.
  const { time, timeLog, timeEnd } = console;
  return Object.assign(
    new Console({ stdout, ignoreErrors: false, colorMode: false }),
    { time, timeLog, timeEnd },
  );
}
