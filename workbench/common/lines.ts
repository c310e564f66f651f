/**
 * Splits a stream of bytes, such as a file or a process's output, into lines.
 * Only a newline ends a line. `node:readline` is unsuitable because it also
 * splits at U+2028 and U+2029, which may occur in JSON strings.
 *
 * The node library (`lib/process/lines.ts`) does not use this module. The library reads
 * stdin directly into a buffer, because the speed of its input loop limits a
 * node's throughput.
 *
 * @module
 */

export class Lines {
  readonly #decoder = new TextDecoder();
  /** The current, incomplete line. V8 joins its chunks only when it is read. */
  #rest = "";

  /**
   * Adds a chunk and returns the lines that it completes, without their
   * newlines.
   */
  add(bytes: Uint8Array): string[] {
    const text = this.#decoder.decode(bytes, { stream: true });
    const lines: string[] = [];
    let start = 0;
    for (let end; (end = text.indexOf("\n", start)) >= 0; start = end + 1) {
      lines.push(this.#rest + text.slice(start, end));
      this.#rest = "";
    }
    this.#rest += text.slice(start);
    return lines;
  }

  /** The text after the last newline. */
  get rest(): string {
    return this.#rest;
  }
}

/** Yields the lines of a stream, including a last line without a newline. */
export async function* linesOf(
  stream: AsyncIterable<Uint8Array>,
): AsyncGenerator<string> {
  const lines = new Lines();
  for await (const bytes of stream) yield* lines.add(bytes);
  if (lines.rest !== "") yield lines.rest;
}
