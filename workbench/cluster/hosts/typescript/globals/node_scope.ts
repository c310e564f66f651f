/**
 * Holds the state behind the global clocks, timers and random functions, for
 * one incarnation of a node. All nodes of a simulation share one global object,
 * so its functions act on the scope that was entered last.
 *
 * A simulated node enters its scope before it handles an event. That is not
 * sufficient, because one event can start or resume several nodes, whose
 * promise callbacks then interleave. The loader therefore also enters the scope
 * whenever a program refers to an import or to one of
 * {@linkcode SCOPED_GLOBALS}.
 *
 * In a test's process, other code runs between those callbacks. There, the scope
 * follows the asynchronous context instead.
 *
 * @module
 */
import { type Runtime } from "@glomers/maelstrom";
import { START_DATE } from "../../../clock/start_date.ts";
import { type Random } from "@glomers/common/random";
import { LineMarks } from "../line_marks.ts";
import { GlobalVariables, removeAccessors } from "./global_variables.ts";
import { createNodeConsole } from "./node_console.ts";
import { type NodeProcess } from "./node_process.ts";
import { runCallback, Timers } from "./timers.ts";

/** The names of the global object. */
const GLOBAL_OBJECT: readonly string[] = ["globalThis", "self", "global"];

/** The methods that the global object has as an event target. */
export const EVENT_METHODS = [
  "addEventListener",
  "dispatchEvent",
  "removeEventListener",
] as const;

/** The globals through which a program can reach its scope. */
export const SCOPED_GLOBALS: ReadonlySet<string> = new Set([
  ...GLOBAL_OBJECT,
  ...EVENT_METHODS,
  "AbortSignal",
  "Date",
  "Deno",
  "Intl",
  "Math",
  "Temporal",
  "clearImmediate",
  "clearInterval",
  "clearTimeout",
  "console",
  "crypto",
  "performance",
  "process",
  "setImmediate",
  "setInterval",
  "setTimeout",
]);

/**
 * The time that passes when a program reads a clock, in ms. Without this cost,
 * a loop that waits for the clock to advance would never end.
 */
const READ_COST = 0.0002;

let current: NodeScope | undefined;

/** The part of `AsyncLocalStorage` that is needed. Browsers lack that class. */
interface ScopeStorage {
  getStore(): NodeScope | undefined;
  run<T>(scope: NodeScope | undefined, action: () => T): T;
}

let storage: ScopeStorage | undefined;

/** Limits each scope to the code that {@linkcode NodeScope.run} causes. */
export function confineScopes(scopes: ScopeStorage): void {
  storage = scopes;
}

/** Returns the scope of the running code, or undefined outside a simulation. */
export const currentScope = (): NodeScope | undefined =>
  storage ? storage.getStore() : current;

/** Calls a test's own code with the real globals, even from inside a node. */
export const outsideScopes = <T>(action: () => T): T =>
  storage ? storage.run(undefined, action) : action();

export class NodeScope {
  readonly timers: Timers;
  readonly marks: LineMarks = new LineMarks();
  /** The local time at which the incarnation started. */
  readonly #startedAt: number;
  #random: Random | undefined;
  #variables: GlobalVariables | undefined;
  #bypassesProxy = false;
  #console: Console | undefined;
  #events: EventTarget | undefined;
  #lastReading: number;
  /** How far the readings have run ahead of the node's clock, in ms. */
  #lead = 0;
  #uptime = 0;

  /**
   * @param runtime the clock and timers, which implement the node's faults
   * @param parentRandom the stream from which the scope forks its own
   * @param process the node's stdout and exit, unless the scope has no node
   */
  constructor(
    private readonly runtime: Pick<Runtime, "now" | "setTimer" | "log">,
    private readonly parentRandom: Random,
    readonly process?: NodeProcess,
  ) {
    this.timers = new Timers(runtime);
    this.#startedAt = this.#lastReading = runtime.now();
  }

  /** Makes the globals act on this scope. */
  enter(): void {
    if (current === this) return;
    // A bundle would rename this class in stack traces if it used its own name.
    if (current !== undefined) current.#variables?.hide();
    current = this;
    if (this.#variables !== undefined) this.#variables.restore();
    else if (this.process !== undefined) removeAccessors();
  }

  /** Enters this scope for an action and its promise callbacks. */
  run<T>(action: () => T): T {
    this.enter();
    return storage ? storage.run(this, action) : action();
  }

  /** Calls a callback, and treats its exception like one in a timer. */
  catching(callback: () => void): void {
    runCallback(this.runtime, callback);
  }

  /** Makes the globals act on the real machine. */
  static leave(): void {
    if (current !== undefined) current.#variables?.hide();
    removeAccessors();
    current = undefined;
  }

  /** Returns a function that enters this scope and reads a global. */
  accessorOf(name: string): () => unknown {
    const value: unknown = name === "console"
      ? this.console
      : GLOBAL_OBJECT.includes(name)
      ? this.#globalObject(name)
      : Reflect.get(globalThis, name);
    return () => {
      this.enter();
      return value;
    };
  }

  #globalObject(name: string): unknown {
    this.enter();
    this.#variables ??= new GlobalVariables(() => this.enter());
    if (this.#bypassesProxy) this.#variables.startScanning();
    return name in globalThis ? this.#variables.proxy : undefined;
  }

  /**
   * Notes that code which the loader has not compiled is about to run. Such code
   * gets the real global object.
   */
  expectUncompiledCode(): void {
    this.enter();
    this.#bypassesProxy = true;
    this.#variables?.startScanning();
  }

  get console(): Console {
    return this.#console ??= createNodeConsole(this.runtime.log, this.process);
  }

  /** The target of the events that the node dispatches globally. */
  get events(): EventTarget {
    return this.#events ??= new EventTarget();
  }

  /** A stream that is independent of `node.random()`. */
  get random(): Random {
    return this.#random ??= this.parentRandom.fork("globals");
  }

  /** The date at which the incarnation started, in ms since 1970. */
  get timeOrigin(): number {
    return START_DATE + this.#startedAt;
  }

  /** Returns the date in whole ms since 1970. Clock skew can set it back. */
  date(): number {
    return START_DATE + Math.floor(this.#readClock());
  }

  /** Returns the ms since the incarnation started, which never decrease. */
  uptime(): number {
    this.#readClock();
    return this.#uptime;
  }

  #readClock(): number {
    const now = this.runtime.now();
    const elapsed = Math.max(0, now - this.#lastReading);
    this.#uptime += Math.max(0, elapsed - this.#lead) + READ_COST;
    this.#lead = Math.max(0, this.#lead - elapsed) + READ_COST;
    this.#lastReading = now;
    return now + this.#lead;
  }
}
