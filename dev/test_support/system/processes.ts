/**
 * Inspects and waits for operating system processes. A test that inspects them
 * needs Linux, because of `/proc`.
 *
 * @module
 */

/** Returns whether a process exists and is not a zombie. */
export function isAlive(pid: number): boolean {
  const state = /\) (\S)/.exec(read(`/proc/${pid}/stat`))?.[1];
  return state !== undefined && state !== "Z" && state !== "X";
}

/** Returns the IDs of a process's live children. */
export function childrenOf(parent: number): number[] {
  return [...Deno.readDirSync("/proc")].map(({ name }) => Number(name))
    .filter((pid) =>
      /\) \S (\d+)/.exec(read(`/proc/${pid}/stat`))?.[1] === `${parent}`
    );
}

/** Waits up to a minute for a condition to become true. */
export async function until(
  what: string,
  isSo: () => boolean | Promise<boolean>,
): Promise<void> {
  for (let i = 0; i < 6000; i++) {
    if (await isSo()) return;
    await new Promise((resolve) => setTimeout(resolve, 10));
  }
  throw new Error(`timed out waiting until ${what}`);
}

/** Waits until a process has written a line to a file, and returns the line. */
export async function lineIn(path: string): Promise<string> {
  await until(`${path} has a line`, () => read(path).endsWith("\n"));
  return read(path).trimEnd();
}

/** Returns the text of a file, or an empty string if it does not exist. */
export function read(path: string): string {
  try {
    return Deno.readTextFileSync(path);
  } catch {
    return "";
  }
}
