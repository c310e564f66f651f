/**
 * Shows on a terminal what a slow command is doing, and for how long it has
 * been running.
 *
 * A check blocks the main thread, so no timer can fire there. A second thread
 * draws the line instead. The checkers therefore need no progress callbacks,
 * and the line also advances while a user's own model is running. A pipe or a
 * file gets the lines of `activity_log.ts` instead.
 *
 * @module
 */
import { ActivityLog } from "./activity_log.ts";
import { escapeControls } from "./print.ts";
import {
  fileOf,
  setOutputGuard,
  terminalColumns,
  writeTrusted,
} from "./standard_streams.ts";

/** When the line is drawn, in ms. */
interface Timing {
  /** The delay before the line first appears. */
  readonly delay: number;
  readonly interval: number;
}

const DEFAULT_TIMING: Timing = { delay: 2000, interval: 250 };

/** The positions of the integers that the two threads share. */
const CELLS = { lock: 0, isStopped: 1, isShown: 2, textLength: 3 } as const;

/** The maximum length of the description, in bytes. */
const MAX_TEXT = 1024;

/** The control sequence that erases the current line. */
export const ERASE = "\r\x1b[K";

/** The data that the drawing thread receives. */
interface Shared extends Timing {
  readonly cells: Int32Array;
  readonly positions: typeof CELLS;
  /** The current description, in UTF-8. */
  readonly text: Uint8Array;
  /** The time at which the line was started, in ms since the epoch. */
  readonly start: number;
  readonly columns: number;
  readonly erase: string;
}

/** The line or log that is running, if any. */
let current: ActivityLine | ActivityLog | undefined;

/** Describes the current step. Does nothing unless a line is running. */
export function showActivity(description: string): void {
  current?.show(description);
}

/** Lets a log report progress. Call it often during long work. */
export function pollActivity(): void {
  if (current instanceof ActivityLog) current.poll();
}

/** Starts a line on a terminal or a log elsewhere, if people read the output. */
export function startActivityLine(
  { json, quiet }: { readonly json: boolean; readonly quiet: boolean },
): Disposable | undefined {
  if (json || quiet) return undefined;
  if (fileOf("stderr").isTerminal()) return new ActivityLine();
  current = new ActivityLog((line) =>
    writeTrusted("stderr", `${oneLine(line)}\n`)
  );
  return { [Symbol.dispose]: () => current = undefined };
}

const oneLine = (text: string): string =>
  escapeControls(text).replaceAll(/\s/g, " ");

/**
 * A line on stderr that is erased before any other output, and at the end.
 *
 * @public for the tests, which import it in a child process
 */
export class ActivityLine implements Disposable {
  readonly #cells = new Int32Array(
    new SharedArrayBuffer(
      Object.keys(CELLS).length * Int32Array.BYTES_PER_ELEMENT,
    ),
  );
  readonly #text = new Uint8Array(new SharedArrayBuffer(MAX_TEXT));

  constructor(timing: Timing = DEFAULT_TIMING) {
    startThread({
      ...timing,
      cells: this.#cells,
      positions: CELLS,
      text: this.#text,
      start: Date.now(),
      columns: terminalColumns(),
      erase: ERASE,
    });
    current = this;
    setOutputGuard((write) => this.#whileErased(write));
  }

  /** Whether the line is on the screen. */
  get isShown(): boolean {
    return Atomics.load(this.#cells, CELLS.isShown) === 1;
  }

  /** Sets the description that the line shows from its next redraw on. */
  show(description: string): void {
    const bytes = new TextEncoder().encode(oneLine(description)).subarray(
      0,
      MAX_TEXT,
    );
    this.#whileLocked(() => {
      this.#text.set(bytes);
      Atomics.store(this.#cells, CELLS.textLength, bytes.length);
    });
  }

  /** Erases the line and ends the drawing thread. */
  [Symbol.dispose](): void {
    current = undefined;
    setOutputGuard(undefined);
    this.#whileErased(() => Atomics.store(this.#cells, CELLS.isStopped, 1));
    Atomics.notify(this.#cells, CELLS.isStopped);
  }

  #whileErased(action: () => void): void {
    this.#whileLocked(() => {
      if (this.isShown) writeTrusted("stderr", ERASE);
      Atomics.store(this.#cells, CELLS.isShown, 0);
      action();
    });
  }

  /** Runs an action while the other thread cannot draw. */
  #whileLocked(action: () => void): void {
    while (Atomics.compareExchange(this.#cells, CELLS.lock, 0, 1) !== 0) {
      Atomics.wait(this.#cells, CELLS.lock, 1);
    }
    try {
      action();
    } finally {
      Atomics.store(this.#cells, CELLS.lock, 0);
    }
  }
}

/**
 * Starts the drawing thread. Its code is passed as text, so that the thread
 * loads no module and works in every bundle.
 */
function startThread(shared: Shared): void {
  const isStdout = fileOf("stderr") === Deno.stdout;
  if (globalThis.Worker === undefined) {
    const threads = globalThis.process.getBuiltinModule("node:worker_threads");
    const code = `(${drawUntilStopped})(
      require("node:worker_threads").workerData,
      (bytes) => require("node:fs").writeSync(${isStdout ? 1 : 2}, bytes))`;
    new threads.Worker(code, { eval: true, workerData: shared }).unref();
    return;
  }
  const file = isStdout ? "Deno.stdout" : "Deno.stderr";
  const code = `onmessage = ({ data }) => {
    (${drawUntilStopped})(data, (bytes) => ${file}.writeSync(bytes));
    close();
  }`;
  const url = `data:text/javascript,${encodeURIComponent(code)}`;
  new Worker(url, { type: "module" }).postMessage(shared);
}

/** Runs in the drawing thread, so it must use nothing else from this module. */
function drawUntilStopped(
  shared: Shared,
  write: (bytes: Uint8Array) => void,
): void {
  const { cells, positions, text, start, columns, erase } = shared;
  let pause = start + shared.delay - Date.now();
  while (Atomics.wait(cells, positions.isStopped, 0, pause) === "timed-out") {
    pause = shared.interval;
    if (Atomics.compareExchange(cells, positions.lock, 0, 1) !== 0) continue;
    try {
      if (Atomics.load(cells, positions.isStopped) === 1) return;
      const length = Atomics.load(cells, positions.textLength);
      const description = new TextDecoder().decode(text.slice(0, length));
      const seconds = Math.floor((Date.now() - start) / 1000);
      // A line that wraps could not be erased.
      const line = `${seconds} s: ${description}`.slice(0, columns - 1);
      write(new TextEncoder().encode(erase + line));
      Atomics.store(cells, positions.isShown, 1);
    } catch {
      return; // The main thread reports a closed terminal when it next prints.
    } finally {
      Atomics.store(cells, positions.lock, 0);
      Atomics.notify(cells, positions.lock);
    }
  }
}
