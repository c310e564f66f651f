/**
 * Stand-ins for stdin and stdout.
 *
 * @module
 */
import { type Input, type Output } from "@glomers/maelstrom/lines";

/** An input that returns at most one written chunk per read. */
export class Pipe implements Input {
  readonly #chunks: (Uint8Array | null)[] = [];
  #wakeReader?: () => void;

  /** Adds a chunk, or ends the input with null. */
  write(chunk: Uint8Array | null): void {
    this.#chunks.push(chunk);
    this.#wakeReader?.();
  }

  async read(buffer: Uint8Array): Promise<number | null> {
    if (this.#chunks.length === 0) {
      await new Promise<void>((resolve) => this.#wakeReader = resolve);
    }
    const chunk = this.#chunks.shift();
    if (!chunk) return null;
    const size = Math.min(chunk.length, buffer.length);
    buffer.set(chunk.subarray(0, size));
    if (size < chunk.length) this.#chunks.unshift(chunk.subarray(size));
    return size;
  }
}

const NEWLINE = 10;
const decoder = new TextDecoder();

/** Creates an output that reports each complete line. */
export function lineOutput(onLine: (line: string) => void): Output {
  let buffer = new Uint8Array(1024);
  let length = 0;
  return {
    // Accepts at most one line per call, so the writer must handle short writes.
    writeSync(bytes) {
      const size = bytes.indexOf(NEWLINE) + 1 || bytes.length;
      if (length + size > buffer.length) {
        const full = buffer;
        buffer = new Uint8Array(2 * (length + size));
        buffer.set(full);
      }
      buffer.set(bytes.subarray(0, size), length);
      length += size;
      if (buffer[length - 1] === NEWLINE) {
        onLine(decoder.decode(buffer.subarray(0, length - 1)));
        length = 0;
      }
      return size;
    },
  };
}
