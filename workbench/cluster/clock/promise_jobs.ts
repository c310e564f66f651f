/**
 * Waits until the microtask queue is empty, however long the promise chains
 * are.
 *
 * In Deno and Node.js, a `process.nextTick` callback that is scheduled from a
 * microtask runs after all other microtasks. Waiting in this way takes about
 * 0.3 µs. In browsers and web workers, the module uses a `MessageChannel`
 * instead, which takes a few microseconds.
 *
 * The module saves references to the global scheduling functions at import
 * time, because a simulation later replaces the real timers.
 *
 * @module
 */
/**
 * Runs a callback after all pending microtasks have run, including any further
 * microtasks that they queue.
 */
export const afterPromiseJobs: (callback: () => void) => void =
  deferWithNextTick() ??
    deferWithMessageListeners();

let turn: Defer = deferToEventLoop();

/** Runs a callback after the event loop has handled other pending tasks. */
export const eventLoopTurn = (callback: () => void): void => turn(callback);

/** Replaces the way to wait for the event loop, where the globals may be fakes. */
export function setEventLoopTurn(defer: (callback: () => void) => void): void {
  turn = defer;
}

type Defer = (callback: () => void) => void;

/** The scheduling globals, some of which exist only in Deno and Node.js. */
interface SchedulingGlobals {
  readonly setImmediate?: Defer;
  readonly process?: { readonly nextTick?: Defer };
}

function deferWithNextTick(): Defer | undefined {
  const { process }: SchedulingGlobals = globalThis;
  const nextTick = process?.nextTick;
  if (nextTick === undefined) return undefined;
  // A promise reaction is cheaper than `queueMicrotask`, which Deno wraps.
  const resolved = Promise.resolve();
  return (callback) => void resolved.then(() => nextTick(callback));
}

function deferWithMessageListeners(): Defer {
  /**
   * The number of listeners on the port. Each listener runs one callback, and
   * the engine drains the microtask queue after each listener, so one message
   * can run up to this many callbacks.
   */
  const count = 1000;
  const { port1, port2 } = new MessageChannel();
  const callbacks: (() => void)[] = [];
  /** The number of listeners that the current message has yet to reach. */
  let remaining = 0;
  const runNextCallback = () => {
    if (remaining === 0) remaining = count;
    remaining--;
    const callback = callbacks.shift();
    if (remaining === 0 && callbacks.length > 0) port2.postMessage(undefined);
    callback?.();
  };
  for (let n = 0; n < count; n++) {
    // Create a new closure each time, because `addEventListener` ignores a
    // function that is already registered.
    port1.addEventListener("message", () => runNextCallback());
  }
  port1.start();
  return (callback) => {
    callbacks.push(callback);
    if (remaining === 0 && callbacks.length === 1) port2.postMessage(undefined);
  };
}

function deferToEventLoop(): Defer {
  const { setImmediate }: SchedulingGlobals = globalThis;
  if (setImmediate !== undefined) return (callback) => setImmediate(callback);
  const { port1, port2 } = new MessageChannel();
  const callbacks: (() => void)[] = [];
  port1.onmessage = () => callbacks.shift()?.();
  return (callback) => {
    callbacks.push(callback);
    port2.postMessage(undefined);
  };
}
