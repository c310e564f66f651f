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
  /**
   * The chunks of the current, incomplete line. A long line can span many
   * chunks, so they are collected here and joined once the line is complete.
   */
  #pieces: string[] = [];
  #length = 0;

  /**
   * Adds a chunk and returns the lines that it completes, without their
   * newlines.
   */
  add(bytes: Uint8Array): string[] {
    const text = this.#decoder.decode(bytes, { stream: true });
    const lines = text.split("\n");
    const last = lines.pop() ?? "";
    if (lines.length > 0) {
      lines[0] = this.rest + lines[0];
      this.#pieces = [];
      this.#length = 0;
    }
    this.#pieces.push(last);
    this.#length += last.length;
    return lines;
  }

  /** The text after the last newline. */
  get rest(): string {
    return this.#pieces.join("");
  }

  /** The length of {@linkcode rest}. */
  get restLength(): number {
    return this.#length;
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
