/**
 * Handles the stderr of a worker process that runs seeds. That stream carries
 * the program's `console` output, the output of the `--log-*` flags, and the
 * runtime's crash reports.
 *
 * @module
 */
import { LogLines } from "@glomers/cluster/simulation";
import { print } from "@glomers/terminal";

/** The number of trailing characters that are kept to explain a crash. */
const TAIL = 2000;

/** Matches the beginning of V8's report that the heap is exhausted. */
const OUT_OF_MEMORY =
  /^(?:<--- Last few GCs --->|# Fatal JavaScript out of memory)/m;

/**
 * Reads a worker's stderr, and either prints it or keeps its last characters.
 */
export class WorkerLog {
  /**
   * The last characters of the output. Empty if the output is printed instead.
   */
  tail = "";
  /** Whether the heap was exhausted. The dump that follows is not shown. */
  isOutOfMemory = false;
  /** Resolves when the stream has ended and all of it has been handled. */
  readonly ended: Promise<void>;
  /** Bytes read so far. */
  #size = 0;
  #limit: { readonly size: number; readonly exceeded: () => void } | undefined;

  /**
   * @param isShown whether to print the output to this process's stderr, with
   * control characters escaped
   */
  constructor(
    stream: AsyncIterable<Uint8Array>,
    private readonly isShown: boolean,
  ) {
    this.ended = this.#read(stream);
  }

  /**
   * Calls `exceeded` once, when the worker has written `bytes` more bytes.
   * Replaces any earlier limit.
   */
  limit(bytes: number, exceeded: () => void): void {
    this.#limit = { size: this.#size + bytes, exceeded };
  }

  /** Waits until the output that is already in the pipe has been printed. */
  async caughtUp(): Promise<void> {
    if (this.isShown) await new Promise((resolve) => setTimeout(resolve));
  }

  async #read(stream: AsyncIterable<Uint8Array>): Promise<void> {
    const lines = new LogLines();
    const decoder = new TextDecoder();
    for await (const bytes of stream) {
      if (this.isOutOfMemory) continue;
      if (this.isShown) {
        const added = lines.add(bytes);
        const dump = added.findIndex((line) => OUT_OF_MEMORY.test(line));
        this.isOutOfMemory = dump >= 0;
        show(dump < 0 ? added : added.slice(0, dump));
      } else {
        const text = this.tail + decoder.decode(bytes, { stream: true });
        this.isOutOfMemory = OUT_OF_MEMORY.test(text);
        this.tail = text.slice(-TAIL);
      }
      this.#size += bytes.length;
      if (this.#limit !== undefined && this.#size > this.#limit.size) {
        this.#limit.exceeded();
        this.#limit = undefined;
      }
    }
    if (!this.isOutOfMemory) show(lines.flush());
  }
}

function show(lines: readonly string[]): void {
  if (lines.length > 0) print("stderr", lines.join("\n"));
}
