/**
 * Implements the clocks, timers and random functions of the Node.js built-in
 * modules with the standard globals, which `virtual_globals.ts` has replaced.
 *
 * @module
 */
import { Buffer } from "node:buffer";
import { processInvocation } from "./invocation.ts";
import { replace } from "./patch.ts";

type Callback = (...args: unknown[]) => void;

interface TimerOptions {
  readonly signal?: AbortSignal;
}

/** Resolves with a value when a timer fires, unless the signal aborts first. */
function whenFired<T>(
  start: (fire: () => void) => unknown,
  value: T,
  { signal }: TimerOptions = {},
): Promise<T> {
  return new Promise((resolve, reject) => {
    const abort = () => {
      clearTimeout(timer as number);
      const error = new Error("The operation was aborted", {
        cause: signal?.reason,
      });
      reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
    };
    const timer = start(() => {
      signal?.removeEventListener("abort", abort);
      resolve(value);
    });
    if (signal?.aborted) abort();
    else signal?.addEventListener("abort", abort);
  });
}

const timerPromises = {
  setTimeout: <T>(ms?: number, value?: T, options?: TimerOptions) =>
    whenFired((fire) => setTimeout(fire, ms), value, options),
  setImmediate: <T>(value?: T, options?: TimerOptions) =>
    whenFired((fire) => setImmediate(fire), value, options),
  async *setInterval<T>(ms?: number, value?: T, options?: TimerOptions) {
    // The timer runs while the consumer works, and no tick is lost.
    let ticks = 0;
    let onTick = () => {};
    const interval = setInterval(() => {
      ticks++;
      onTick();
    }, ms);
    try {
      for (;; ticks--) {
        if (ticks === 0) {
          await whenFired((fire) => void (onTick = fire), undefined, options);
        }
        yield value;
      }
    } finally {
      clearInterval(interval);
    }
  },
  scheduler: {
    wait: (ms: number, options?: TimerOptions): Promise<void> =>
      timerPromises.setTimeout(ms, undefined, options),
    yield: (): Promise<void> => timerPromises.setImmediate(),
  },
};

const NANOSECONDS_PER_MS = 1e6;
const NANOSECONDS_PER_SECOND = 1e9;

const nanoseconds = (): number =>
  Math.round(performance.now() * NANOSECONDS_PER_MS);

function hrtime([seconds, rest] = [0, 0]): [number, number] {
  const elapsed = nanoseconds() - seconds * NANOSECONDS_PER_SECOND - rest;
  return [
    Math.floor(elapsed / NANOSECONDS_PER_SECOND),
    elapsed % NANOSECONDS_PER_SECOND,
  ];
}
hrtime.bigint = (): bigint => BigInt(nanoseconds());

function randomFillSync<T extends ArrayBuffer | ArrayBufferView>(
  target: T,
  offset = 0,
  size?: number,
): T {
  const view: ArrayBufferView = ArrayBuffer.isView(target)
    ? target
    : new DataView(target as ArrayBuffer);
  const unit: number = Reflect.get(view, "BYTES_PER_ELEMENT") ?? 1;
  const bytes = new Uint8Array(
    view.buffer as ArrayBuffer,
    view.byteOffset + offset * unit,
    size === undefined ? view.byteLength - offset * unit : size * unit,
  );
  crypto.getRandomValues(bytes);
  return target;
}

function randomInt(first: number, second?: number): number {
  const [min, max] = second === undefined ? [0, first] : [first, second];
  if (!(Number.isSafeInteger(min) && Number.isSafeInteger(max) && min < max)) {
    throw new RangeError(`randomInt requires integers with ${min} < ${max}`);
  }
  return min + Math.floor(Math.random() * (max - min));
}

/** Adds the form of a function that passes its result to a callback. */
const withCallback = (generate: (...args: never[]) => unknown) =>
(
  ...args: unknown[]
): unknown => {
  const last = args.at(-1);
  if (typeof last !== "function") return generate(...args as never[]);
  setImmediate(
    last as Callback,
    null,
    generate(...args.slice(0, -1) as never[]),
  );
  return undefined;
};

const TIMER_FUNCTIONS: readonly string[] = ["Timeout", "Interval", "Immediate"]
  .flatMap((kind) => [`set${kind}`, `clear${kind}`]);

/**
 * Returns the replacements for the exports of built-in modules, by module. Call
 * this function after the virtual globals are installed.
 */
export function virtualBuiltIns(): Record<string, Record<string, unknown>> {
  const promisified = Symbol.for("nodejs.util.promisify.custom");
  for (const name of ["setTimeout", "setImmediate"] as const) {
    replace(globalThis[name], promisified, timerPromises[name]);
  }
  const timers = TIMER_FUNCTIONS.map((name) => [
    name,
    Reflect.get(globalThis, name),
  ]);
  return {
    "node:crypto": {
      getRandomValues: (array: Uint8Array<ArrayBuffer>) =>
        crypto.getRandomValues(array),
      randomBytes: withCallback((size: number) =>
        randomFillSync(Buffer.alloc(size))
      ),
      randomFill: withCallback(randomFillSync),
      randomFillSync,
      randomInt: withCallback(randomInt),
      randomUUID: () => crypto.randomUUID(),
    },
    "node:process": {
      ...processInvocation,
      hrtime,
      nextTick: (callback: Callback, ...args: unknown[]) =>
        queueMicrotask(() => callback(...args)),
      uptime: () => performance.now() / 1000,
    },
    "node:timers": { ...Object.fromEntries(timers), promises: timerPromises },
    "node:timers/promises": timerPromises,
  };
}
