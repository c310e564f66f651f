/**
 * Names the WebAssembly or TypeScript node that is stuck in a busy loop.
 *
 * Such a node blocks the worker's main thread, so
 * that thread cannot report anything. Instead, the main thread records in
 * shared memory which node it is about to run. A second thread watches that
 * memory and sends a progress report if the node does not return.
 *
 * @module
 */
import { type NodeWatcher, type SeedProgress } from "./seed_progress.ts";

// Save the constructor now, because access to it is blocked during a
// simulation.
const { Worker } = globalThis;

/** The time for which a node must run before it is reported, in real ms. */
const INTERVAL = 200;

/**
 * The values of the shared state, other than a positive turn number, which
 * means that a node is running.
 */
const IDLE = 0;
const REPORTING = -1;
const MAX_TURN = 2 ** 31 - 1;

/**
 * The code of the watching thread. It is a string because a worker process may
 * not read files. The thread holds the state at `REPORTING` while it writes, so
 * that its line cannot interrupt a line from the main thread.
 */
const WATCHER = `
onmessage = ({ data: { state, progress, name } }) => {
  const sleeper = new Int32Array(new SharedArrayBuffer(4));
  let reported = ${IDLE};
  for (;;) {
    const turn = Atomics.load(state, 0);
    Atomics.wait(sleeper, 0, 0, ${INTERVAL});
    if (turn === ${IDLE} || turn === reported) continue;
    if (Atomics.compareExchange(state, 0, turn, ${REPORTING}) !== turn) continue;
    const [nameLength, time, messages, ofClients] = progress;
    const [stuckNode, received] = String.fromCharCode(...name.subarray(0, nameLength)).split("\\0");
    const reach = { time, messages, ofClients, isOver: false, stuckNode, received };
    try {
      Deno.stdout.writeSync(new TextEncoder().encode(JSON.stringify({ reach }) + "\\n"));
    } finally {
      reported = turn;
      Atomics.store(state, 0, turn);
      Atomics.notify(state, 0);
    }
  }
};`;

/** The number of values in the shared copy of the run's progress. */
const PROGRESS_FIELDS = 4;
/** The number of characters of a node's name and last message in a report. */
const MAX_NAME = 512;

/** Watches the nodes of one worker process. The thread starts on first use. */
export class StuckNodeWatcher implements NodeWatcher {
  readonly #state = new Int32Array(
    new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT),
  );
  readonly #progress = new Float64Array(
    new SharedArrayBuffer(PROGRESS_FIELDS * Float64Array.BYTES_PER_ELEMENT),
  );
  readonly #name = new Uint16Array(
    new SharedArrayBuffer(MAX_NAME * Uint16Array.BYTES_PER_ELEMENT),
  );
  #thread: Worker | undefined;
  #turn = IDLE;
  /** The value that the main thread last stored in the shared state. */
  #stored = IDLE;

  /** Records that a node is about to run. */
  enter(
    id: string,
    { time, messages, ofClients, received }: SeedProgress,
  ): void {
    this.#thread ??= this.#start();
    this.leave();
    const text = received === undefined ? id : `${id}\0${received}`;
    const length = Math.min(text.length, MAX_NAME);
    for (let i = 0; i < length; i++) this.#name[i] = text.charCodeAt(i);
    this.#progress.set([length, time, messages, ofClients]);
    this.#turn = this.#turn % MAX_TURN + 1;
    this.#store(this.#turn);
  }

  /** Records that no node is running. */
  leave(): void {
    if (this.#stored !== IDLE) this.#store(IDLE);
  }

  /** Stops the watching thread, which would keep the process alive. */
  close(): void {
    this.#thread?.terminate();
  }

  #store(value: number): void {
    const state = this.#state;
    while (
      Atomics.compareExchange(state, 0, this.#stored, value) === REPORTING
    ) {
      Atomics.wait(state, 0, REPORTING);
    }
    this.#stored = value;
  }

  #start(): Worker {
    const url = `data:text/javascript,${encodeURIComponent(WATCHER)}`;
    const thread = new Worker(url, { type: "module" });
    thread.postMessage({
      state: this.#state,
      progress: this.#progress,
      name: this.#name,
    });
    return thread;
  }
}
