/**
 * Blocks simulated programs from using the standard JavaScript APIs that are
 * not deterministic: clocks, timers, randomness, threads and the network.
 * `machine_guard.ts` guards the APIs that are specific to Deno and Node.js.
 *
 * The workbench itself needs some of these APIs, so it saves references to them
 * before the guard is installed.
 *
 * @module
 */
import { frameLocation } from "../cluster/nodes/stack_traces.ts";
import { textDraft } from "../../checkers/findings/build.ts";
import { type Draft } from "../../checkers/findings/finding.ts";
/**
 * The error thrown when a program uses a host API instead of its node's API.
 */
export class MachineAccess extends Error {}

/** The alternative to a guarded API, or undefined if there is none. */
export type Alternative = string | undefined;

export const CLOCK = "node.now()";
export const TIMER = "node.sleep(), node.after() or node.every()";
export const RANDOMNESS = "node.random() or node.pick()";
export const MESSAGES = "node.send(), node.rpc() or a service client";
/** Returns a global that exists only in some engines. */
const global = (name: string): object | undefined =>
  Reflect.get(globalThis, name);

const prototypeOf = (name: string): object | undefined =>
  Reflect.get(global(name) ?? {}, "prototype");

/** Functions and classes to guard, grouped by the object that holds them. */
export type Functions = readonly (readonly [
  owner: object | undefined,
  title: string,
  names: string,
  instead: Alternative,
])[];

const functions: Functions = [
  [globalThis, "", "setTimeout setInterval setImmediate", TIMER],
  [globalThis, "", "fetch WebSocket EventSource BroadcastChannel", MESSAGES],
  [globalThis, "", "Worker MessageChannel prompt alert confirm", undefined],
  [globalThis, "", "close", undefined],
  [Date, "Date.", "now", CLOCK],
  [Math, "Math.", "random", RANDOMNESS],
  [
    Reflect.get(global("Temporal") ?? {}, "Now"),
    "Temporal.Now.",
    "instant plainDateISO plainDateTimeISO plainTimeISO zonedDateTimeISO",
    CLOCK,
  ],
  [
    prototypeOf("Performance"),
    "performance.",
    "now mark measure toJSON getEntries getEntriesByName getEntriesByType",
    CLOCK,
  ],
  [performance, "performance.", "eventLoopUtilization timerify", CLOCK],
  [globalThis, "", "PerformanceObserver", undefined],
  [console, "console.", "time timeEnd timeLog timeStamp", CLOCK],
  [prototypeOf("Crypto"), "crypto.", "getRandomValues randomUUID", RANDOMNESS],
  [
    AbortSignal,
    "AbortSignal.",
    "timeout",
    "new AbortController() and " + TIMER,
  ],
  [Atomics, "Atomics.", "wait waitAsync", TIMER],
  [URL, "URL.", "createObjectURL", RANDOMNESS],
];

/**
 * Lists the methods of `crypto.subtle`, which complete in real time instead of
 * virtual time.
 */
export const subtleCrypto = (instead: Alternative): Functions => [[
  prototypeOf("SubtleCrypto"),
  "crypto.subtle.",
  Object.getOwnPropertyNames(prototypeOf("SubtleCrypto") ?? {}).join(" "),
  instead,
]];

/**
 * APIs that read the clock unless the caller passes a time. Each entry includes
 * a predicate that checks whether a time was passed.
 */
const clockDefaults: readonly [
  owner: object,
  title: string,
  name: string,
  hasExplicitTime: (args: readonly unknown[]) => boolean,
][] = [
  [globalThis, "", "Date", (args) => args.length > 0],
  [globalThis, "", "File", ([, , options]) => has(options, "lastModified")],
  [globalThis, "", "PerformanceMark", ([, mark]) => has(mark, "startTime")],
  [
    Intl.DateTimeFormat.prototype,
    "Intl.DateTimeFormat.",
    "formatToParts",
    ([date]) => date !== undefined,
  ],
];

function has(options: unknown, name: string): boolean {
  return typeof options === "object" && options !== null &&
    Reflect.get(options, name) !== undefined;
}

/**
 * Properties whose values differ between machines or runs, grouped by the
 * object that holds them.
 */
export type Values = readonly (readonly [
  owner: object | undefined,
  title: string,
  names: string,
  instead: Alternative,
])[];

export const navigatorPrototype = prototypeOf("Navigator") ??
  prototypeOf("WorkerNavigator");

const values: Values = [
  [
    globalThis,
    "",
    "localStorage sessionStorage caches indexedDB cookieStore",
    undefined,
  ],
  [globalThis, "", "scheduler", TIMER],
  [prototypeOf("Performance"), "performance.", "timeOrigin", undefined],
  [prototypeOf("Event"), "event.", "timeStamp", CLOCK],
  [
    navigatorPrototype,
    "navigator.",
    "gpu hardwareConcurrency language languages locks",
    undefined,
  ],
];

/** A blocked access to a guarded API. */
export interface Refusal {
  /** The error message, which names the API and its alternative. */
  readonly text: string;
  /** The program's stack frame, or "" if it is unknown. */
  readonly where: string;
}

/**
 * The distinct blocked accesses so far, or undefined while the guard is
 * inactive.
 */
let refused: Refusal[] | undefined;

/** Activates the guard until {@linkcode stop} is called. */
export function start(): void {
  refused = [];
}

/** Deactivates the guard, so that the workbench can use the host's APIs. */
export function stop(): void {
  refused = undefined;
}

/** Returns the accesses that were blocked since {@linkcode start}. */
export function refusals(): readonly Refusal[] {
  return refused ?? [];
}

/**
 * Returns a finding for each blocked access whose error the program caught.
 * Without a finding, the user would never see that error.
 *
 * @param explanation the paragraphs already in the run's report; errors that
 * they mention are skipped
 */
export const caught = (explanation: readonly string[]): Draft[] =>
  refusals()
    .filter(({ text }) =>
      !explanation.some((paragraph) => paragraph.includes(text))
    )
    .map(({ text, where }) => ({
      ...textDraft(
        "caught-error",
        `The program caught an error that may explain the failure: ${text}, ${where}`,
      ),
      location: frameLocation(where),
    }));

/**
 * Records an access to a guarded API.
 *
 * @throws {MachineAccess} if the guard is active
 */
export function refuse(name: string, instead: Alternative): void {
  if (refused === undefined) return;
  const text = `${name} is not available in a simulation: ` +
    (instead === undefined ? "it has no replacement" : `use ${instead}`);
  const error = new MachineAccess(text);
  // Do not assume that the stack is a string or contains frames, because the
  // program may have changed the format of stack traces.
  const lines = `${error.stack}`.split("\n");
  const [first, programFrame] = [isFrame, isOfProgram].map((matches) =>
    lines.findIndex(matches)
  );
  // Remove the guard's frames, so that the trace starts in the program.
  if (programFrame > first) {
    error.stack = [...lines.slice(0, first), ...lines.slice(programFrame)].join(
      "\n",
    );
  }
  if (!refused.some((refusal) => refusal.text === text)) {
    refused.push({ text, where: lines[programFrame]?.trim() ?? "" });
  }
  throw error;
}

/** Matches a stack frame in the format of V8 or of Firefox (`f@file:1:2`). */
const isFrame = (line: string): boolean =>
  /^ +at .*:\d+:\d+\)?$|@.*:\d+:\d+$/.test(line);

/**
 * The URLs of the guard's own modules. In a web worker, the guard is part of a
 * single bundle.
 */
const guards = [
  import.meta.url,
  import.meta.url.replace("web_guard", "machine_guard"),
];

const isOfProgram = (line: string): boolean =>
  isFrame(line) && !guards.some((url) => line.includes(url));

/** Formats a property access: `.name` or `[symbol]`. */
export const place = (key: string | symbol): string =>
  typeof key === "string" ? `.${key}` : `[${key.description}]`;

/** Wraps a function or class so that it throws while the guard is active. */
export function guardedFunction<F extends object>(
  real: F,
  name: string,
  instead: Alternative,
): F {
  /** Guards functions that are properties, such as `process.hrtime.bigint`. */
  const member = (key: string | symbol, value: unknown): unknown =>
    typeof value === "function" && key !== "prototype"
      ? guardedFunction(value, name + place(key), instead)
      : value;
  return new Proxy(real, {
    apply(target, self, args) {
      refuse(`${name}()`, instead);
      return Reflect.apply(target as never, self, args);
    },
    construct(target, args, newTarget) {
      refuse(`new ${name}()`, instead);
      return Reflect.construct(target as never, args, newTarget);
    },
    get(target, key) {
      return Object.hasOwn(target, key)
        ? member(key, Reflect.get(target, key))
        : Reflect.get(target, key);
    },
    getOwnPropertyDescriptor(target, key) {
      const found = Reflect.getOwnPropertyDescriptor(target, key);
      return found?.configurable && "value" in found
        ? { ...found, value: member(key, found.value) }
        : found;
    },
  });
}

/**
 * Wraps a function or class so that it requires an explicit time while the
 * guard is active.
 */
function requireExplicitTime<F extends object>(
  real: F,
  name: string,
  hasTime: (args: readonly unknown[]) => boolean,
): F {
  return new Proxy(real, {
    apply(target, self, args) {
      // Without `new`, Date() returns the current time and ignores its
      // arguments.
      if (target === Date || !hasTime(args)) refuse(`${name}()`, CLOCK);
      return Reflect.apply(target as never, self, args);
    },
    construct(target, args, newTarget) {
      if (!hasTime(args)) refuse(`new ${name}()`, CLOCK);
      return Reflect.construct(target as never, args, newTarget);
    },
  });
}

/**
 * Finds the object in the prototype chain that defines a property. This is
 * needed because in a web worker, `globalThis` inherits many globals from its
 * prototypes.
 */
function holderOf(
  owner: object | undefined,
  name: string,
): object | undefined {
  let holder: object | null = owner ?? null;
  while (holder !== null && !Object.hasOwn(holder, name)) {
    holder = Object.getPrototypeOf(holder);
  }
  return holder ?? undefined;
}

/**
 * Installs guards on functions and classes. They take effect after {@linkcode
 * start}.
 */
export function guardFunctions(functions: Functions): void {
  for (const [owner, title, names, instead] of functions) {
    for (const name of names.split(" ")) {
      const holder = holderOf(owner, name);
      const real: unknown = holder && Reflect.get(holder, name);
      if (holder === undefined || typeof real !== "function") continue;
      replace(holder, name, guardedFunction(real, title + name, instead));
    }
  }
}

/**
 * Installs guards on the standard APIs. They take effect after {@linkcode
 * start}. Call this function only once.
 */
export function guardWeb(): void {
  guardFunctions(functions);
  for (const [owner, title, name, hasTime] of clockDefaults) {
    const real: unknown = Reflect.get(owner, name);
    if (typeof real !== "function") continue;
    replace(owner, name, requireExplicitTime(real, title + name, hasTime));
  }
  guardValues(values);
  guardFormat();
}

/** Installs guards on getters. They take effect after {@linkcode start}. */
export function guardValues(values: Values): void {
  for (const [owner, title, names, instead] of values) {
    for (const name of names.split(" ")) {
      const holder = holderOf(owner, name);
      const { get } = Object.getOwnPropertyDescriptor(holder ?? {}, name) ??
        {};
      if (holder === undefined || get === undefined) continue;
      Object.defineProperty(holder, name, {
        configurable: true,
        get() {
          refuse(title + name, instead);
          return Reflect.apply(get, this, []);
        },
      });
    }
  }
}

/**
 * Replaces a property. If the property is a class, also replaces its
 * `prototype.constructor`, so that a program cannot obtain the unguarded class
 * from an instance.
 */
export function replace(owner: object, name: string, value: unknown): void {
  const real: unknown = Reflect.get(owner, name);
  Object.defineProperty(owner, name, {
    configurable: true,
    writable: true,
    value,
  });
  if (typeof real !== "function" || real.prototype === undefined) return;
  Object.defineProperty(real.prototype, "constructor", {
    configurable: true,
    writable: true,
    value,
  });
}

/**
 * Guards `Intl.DateTimeFormat`'s `format`, a getter that returns a separate
 * function for each instance.
 */
function guardFormat(): void {
  const { prototype } = Intl.DateTimeFormat;
  const { get } = Object.getOwnPropertyDescriptor(prototype, "format") ?? {};
  if (get === undefined) return;
  const name = "Intl.DateTimeFormat.format";
  Object.defineProperty(prototype, "format", {
    configurable: true,
    get() {
      const format = Reflect.apply(get, this, []);
      return requireExplicitTime(format, name, ([date]) => date !== undefined);
    },
  });
}
