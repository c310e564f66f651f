/**
 * Runs nodes as processes, with messages on stdin and stdout.
 *
 * @module
 */
import { redirectConsole } from "./console.ts";
import { messageOf } from "./errors.ts";
import { openFileDisk } from "./file_disk.ts";
import { parseExact } from "./json.ts";
import { type Message } from "./messages.ts";
import { Node, type Program } from "./node.ts";
import { OBSERVE_INTERVAL, PauseDetector } from "./pause_detector.ts";
import { integer, object, optional, string } from "./shapes.ts";

/**
 * Parses a line as a message, without rounding any number. Integers outside the
 * safe range become bigints. Any other number that a double cannot preserve,
 * such as `1e-400`, becomes `NaN`, or an infinity if it is too large. The
 * library's validators reject both, so the request fails with error 12
 * (malformed request).
 *
 * @throws {TypeError} if the line is not a message
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { parseMessage } from "glomers";
 *
 * const line = '{"src":"c1","dest":"n0","body":{"type":"echo","echo":1}}';
 * assert.equal(parseMessage(line).body.echo, 1);
 * assert.throws(() => parseMessage("hello"), /not JSON/);
 * ```
 */
export function parseMessage(line: string): Message {
  let value: unknown;
  try {
    value = parseExact(line);
  } catch (error) {
    const isDeep = error instanceof RangeError; // The stack overflowed.
    throw new TypeError(isDeep ? "nested too deeply" : "not JSON");
  }
  if (!envelope.test(value)) {
    throw new TypeError(`not a message: expected ${envelope.expected}`);
  }
  return value as Message;
}

const envelope = object({
  src: string,
  dest: string,
  body: object({
    type: string,
    msg_id: optional(integer),
    in_reply_to: optional(integer),
  }),
});

/**
 * Reads stdin in chunks, and yields the complete lines of each chunk as one
 * array.
 */
async function* readLines(): AsyncGenerator<string[]> {
  const decoder = new TextDecoder();
  let buffer = new Uint8Array(1 << 18);
  /**
   * The number of bytes at the start of the buffer that belong to an incomplete
   * line.
   */
  let partialLength = 0;
  for (;;) {
    const size = await Deno.stdin.read(buffer.subarray(partialLength));
    if (size === null) break;
    const filled = partialLength + size;
    const end = buffer.subarray(partialLength, filled).lastIndexOf(NEWLINE);
    if (end >= 0) {
      const next = partialLength + end + 1;
      yield decoder.decode(buffer.subarray(0, next - 1)).split("\n");
      buffer.copyWithin(0, next, filled);
      partialLength = filled - next;
    } else {
      partialLength = filled;
      if (partialLength === buffer.length) {
        const full = buffer;
        buffer = new Uint8Array(2 * full.length);
        buffer.set(full);
      }
    }
  }
  if (partialLength > 0) {
    yield [decoder.decode(buffer.subarray(0, partialLength))];
  }
}

const NEWLINE = 10;

/** A writer for stdout that batches the messages of one tick into one write. */
class Output {
  readonly #encoder = new TextEncoder();
  /**
   * The encoding buffer, sized for the worst case of three UTF-8 bytes per
   * UTF-16 code unit.
   */
  readonly #bytes = new Uint8Array(3 * MAX_BATCH);
  #text = "";
  #closed = false;
  readonly #pauses: PauseDetector;

  constructor(pauses: PauseDetector) {
    this.#pauses = pauses;
  }

  add(line: string): void {
    if (this.#text.length + line.length > MAX_BATCH) this.flush();
    if (this.#text === "") queueMicrotask(() => this.flush());
    this.#text += line;
  }

  #encode(text: string): Uint8Array {
    if (text.length > MAX_BATCH) return this.#encoder.encode(text);
    const { written } = this.#encoder.encodeInto(text, this.#bytes);
    return this.#bytes.subarray(0, written);
  }

  flush(): void {
    if (this.#text === "") return;
    const bytes = this.#encode(this.#text);
    this.#text = "";
    // A slow reader, such as a pager, blocks the write but still needs every
    // reply. Exclude the blocked time from pause detection, because the node
    // drops client requests after a long pause.
    this.#pauses.excluding(() => this.#write(bytes));
  }

  #write(bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length && !this.#closed;) {
      try {
        done += Deno.stdout.writeSync(
          bytes.subarray(done, pieceEnd(bytes, done)),
        );
      } catch (error) {
        if (error instanceof Deno.errors.WouldBlock) {
          waitSync(FULL_PIPE_WAIT);
          continue;
        }
        // The reader has closed stdout. Keep running until the end of input.
        this.#closed = true;
        log(`stdout is closed: ${error}`);
      }
    }
  }
}

/**
 * Returns the end of the chunk that begins at `start`. A nonblocking pipe
 * accepts up to PIPE_BUF bytes atomically or not at all. It may accept only
 * part of a longer chunk, and Deno does not report how much, so chunks are
 * limited to that size. A chunk also ends at its last newline, because Deno
 * would buffer any bytes after it.
 */
function pieceEnd(bytes: Uint8Array, start: number): number {
  const end = Math.min(start + PIPE_BUF, bytes.length);
  const newline = bytes.subarray(start, end).lastIndexOf(NEWLINE);
  return newline < 0 ? end : start + newline + 1;
}

/** The size of the largest atomic write to a pipe on Linux, in bytes. */
const PIPE_BUF = 4096;

/**
 * Writes to stderr. If stderr is full and nonblocking, the text is dropped, so
 * that the node never waits for its log.
 */
function log(...values: unknown[]): void {
  try {
    console.error(...values);
  } catch {
    // stderr is full.
  }
}

/**
 * Blocks this process, so that no more output piles up. Writing to a full pipe
 * normally blocks in the same way, but not if another process that shares the
 * pipe has made it nonblocking.
 */
function waitSync(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);
}

/** The maximum number of characters per write, which bounds memory use. */
const MAX_BATCH = 1 << 18;
/**
 * The longest delay that `setTimeout` supports, in ms. A timer with a longer
 * delay would fire immediately.
 */
const MAX_TIMER = 2 ** 31 - 1;
/** The pause before the next write to a full pipe, in ms. */
const FULL_PIPE_WAIT = 2;
/** The time that handlers may keep running after the end of input, in ms. */
const SHUTDOWN_TIMEOUT = 5000;

/**
 * Runs a program in this process, with messages on stdin and stdout. After the
 * end of input, running handlers have 5 s to finish before the process exits
 * with status 0. A program that cannot start logs the reason and exits with
 * status 1.
 *
 * Logs go to stderr, as do any input lines that are not messages. If stdout is
 * full, the node blocks until the reader consumes some output. If stderr is
 * full and nonblocking, log lines are lost.
 *
 * From this call on, `console.log` and the other methods of `console` write to
 * stderr too, unless the text is an outgoing protocol message in JSON.
 *
 * If the process is suspended for more than 4.5 s, it drops the client requests
 * that it reads in the first 250 ms after resuming, because their clients may
 * have timed out.
 *
 * @example
 * ```ts
 * import { type Node, run } from "glomers";
 *
 * export default function echo(node: Node): void {
 *   node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
 * }
 *
 * if (import.meta.main) await run(echo);
 * ```
 */
export async function run(program: Program): Promise<void> {
  const pauses = new PauseDetector(() => performance.now());
  setInterval(() => pauses.observe(), OBSERVE_INTERVAL);
  const output = new Output(pauses);
  const quoted = new Map<string, string>();
  const quote = (name: string): string => {
    let text = quoted.get(name);
    if (text === undefined) {
      if (quoted.size === 1000) quoted.clear();
      text = JSON.stringify(name);
      quoted.set(name, text);
    }
    return text;
  };
  const node = new Node({
    args: Deno.args,
    now: () => performance.now(),
    inputAge: () => pauses.inputAge,
    random: Math.random,
    setTimer: (callback, ms) => {
      const id = setTimeout(callback, Math.min(ms, MAX_TIMER));
      return { cancel: () => clearTimeout(id) };
    },
    send: (src, dest, body) =>
      output.add(
        `{"src":${quote(src)},"dest":${quote(dest)},"body":${body}}\n`,
      ),
    log,
    warn: log,
    openDisk: openFileDisk,
    stop(why) {
      log(why);
      Deno.exit(1);
    },
  });
  // `node.id` cannot be read while the program function runs.
  let id = "";
  node.onInit(() => void (id = node.id));
  redirectConsole(log, () => id);
  globalThis.addEventListener("unhandledrejection", (event) => {
    event.preventDefault();
    node.log(`unhandled rejection: ${event.reason?.stack ?? event.reason}`);
  });
  globalThis.addEventListener("error", (event) => {
    event.preventDefault();
    node.log(`uncaught: ${event.error?.stack ?? event.message}`);
  });
  try {
    node.start(program);
  } catch (error) {
    node.log(messageOf(error));
    Deno.exit(1);
  }

  for await (const lines of readLines()) {
    pauses.observe();
    for (const line of lines) {
      try {
        node.receive(parseMessage(line));
      } catch (error) {
        if (line.trim() === "") continue;
        const excerpt = line.length > 200 ? `${line.slice(0, 200)}…` : line;
        node.log(`skipped a line that is ${messageOf(error)}: ${excerpt}`);
      }
    }
    output.flush();
  }
  // Limit the wait, because stdin is closed and a handler that is waiting for a
  // reply may never finish.
  await Promise.race([node.settled(), node.sleep(SHUTDOWN_TIMEOUT)]);
  output.flush();
  Deno.exit(0);
}
