/**
 * Writes to the stdout and stderr of a command, and detects a closed pipe.
 *
 * Unix tools exit when the reader of their output closes the pipe. Deno and
 * Node.js ignore SIGPIPE, and their `console` methods ignore write errors, so a
 * command must detect failed writes itself in order to exit as Unix tools do.
 *
 * @module
 */
import { errorCodeOf } from "@glomers/common/files";
import { messageOf } from "@glomers/maelstrom/basics";
import { writeAllSync } from "@glomers/maelstrom/lines";
import { print, setPrinter, setWidth, type Stream } from "./print.ts";

/** The exit code that a shell reports after SIGPIPE: 128 + 13. */
const EXIT_CLOSED_PIPE = 141;
/** The exit code after any other write error, such as a full disk. */
const EXIT_WRITE_ERROR = 2;

/** Error codes that mean the reader of a pipe, socket or terminal is gone. */
const CLOSED: readonly unknown[] = ["EPIPE", "ECONNRESET", "EIO"];

const DEFAULT_COLUMNS = 80;

const encoder = new TextEncoder();

/**
 * The environment variable with which a parent that captures stderr says that
 * the user's stderr is the terminal on stdout. The command then writes
 * everything to stdout, and the parent receives only the runtime's own output.
 */
export const SHARED_TERMINAL_VARIABLE = "GLOMERS_SHARED_TERMINAL";

/** Returns the file through which a stream reaches the user. */
export const fileOf = (stream: Stream): typeof Deno.stdout =>
  stream === "stdout" || Deno.env.get(SHARED_TERMINAL_VARIABLE)
    ? Deno.stdout
    : Deno.stderr;

let hasFailed = false;
let onFailure: (exitCode: number) => void = (code) => Deno.exit(code);

/**
 * Sets the handler that is called when a write first fails. The handler must
 * end the process with the given exit code. The default handler exits
 * immediately.
 */
export function onOutputFailure(handler: (exitCode: number) => void): void {
  onFailure = handler;
}

/** A function that performs a write, after it has prepared the terminal. */
export type OutputGuard = (write: () => void) => void;

let outputGuard: OutputGuard | undefined;

/** Sets or removes the guard through which every printed line passes. */
export function setOutputGuard(guard: OutputGuard | undefined): void {
  outputGuard = guard;
}

let eraseStatus: (() => void) | undefined;

/** Sets the function that erases a status line before the next printed line. */
export function setStatusEraser(erase: () => void): void {
  eraseStatus = erase;
}

/**
 * Routes everything that this process prints through {@linkcode writeTrusted}.
 * It also makes `console` escape control characters, because a user's workload
 * or checker may print untrusted text from a node.
 */
export function guardOutput(): void {
  setPrinter((stream, text) => {
    eraseStatus?.();
    const write = () => writeTrusted(stream, `${text}\n`);
    if (outputGuard === undefined) write();
    else outputGuard(write);
  });
  setWidth((stream) =>
    fileOf(stream).isTerminal() ? terminalColumns() : Infinity
  );
  const printTo = (stream: Stream) => (...values: unknown[]): void => {
    // Loaded on demand, because `check` usually does not need this slow module.
    const { format } = globalThis.process.getBuiltinModule("node:util");
    print(stream, format(...values));
  };
  console.log = console.info = console.debug = printTo("stdout");
  console.error = console.warn = printTo("stderr");
}

/**
 * Writes text synchronously, without escaping control characters. Once a write
 * has failed, all further output to stdout and stderr is discarded.
 */
export function writeTrusted(stream: Stream, text: string): void {
  if (hasFailed) return;
  try {
    writeAllSync(fileOf(stream), encoder.encode(text));
  } catch (error) {
    const isClosed = CLOSED.includes(errorCodeOf(error));
    if (!isClosed && stream === "stdout") {
      writeTrusted("stderr", `Cannot write to stdout: ${messageOf(error)}\n`);
    }
    hasFailed = true;
    onFailure(isClosed ? EXIT_CLOSED_PIPE : EXIT_WRITE_ERROR);
  }
}

/** Returns the width of the terminal on stderr, in characters. */
export const terminalColumns = (): number =>
  fileOf("stderr").isTerminal() && Deno.consoleSize().columns ||
  DEFAULT_COLUMNS;
