/**
 * Reads a history from stdin, whose size is known only after it has been read.
 *
 * @module
 */

/** The argument that selects stdin. */
export const STDIN = "-";

/** The chunks that were read to measure the input, and are not yet consumed. */
const readAhead: Uint8Array[] = [];

/** Returns the size of stdin in bytes, or Infinity if it exceeds `limit`. */
export async function measureStdin(limit: number): Promise<number> {
  const { stdin } = globalThis.process;
  let size = 0;
  for await (const chunk of stdin.iterator({ destroyOnReturn: false })) {
    readAhead.push(chunk);
    size += chunk.length;
    if (size > limit) return Infinity;
  }
  return size;
}

/** Yields all bytes of stdin, including those that were measured. */
export async function* stdinChunks(): AsyncGenerator<Uint8Array> {
  yield* readAhead.splice(0);
  yield* globalThis.process.stdin;
}
