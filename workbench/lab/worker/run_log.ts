/**
 * Collects what a program logs, together with the node and the virtual time.
 *
 * @module
 */
import { afterPromiseJobs } from "@glomers/cluster/simulation";
import { type LogLine, MAX_LOG } from "../run/protocol.ts";
import { formatValues } from "./format_values.ts";
import { withProgramPaths } from "./program.ts";
import { afterUncaughtReports } from "./uncaught.ts";

/** The name that replaces the node's ID if the node is unknown. */
const UNKNOWN_NODE = "program";

/** The number of characters to keep from each entry. */
const MAX_TEXT = 2000;

const CONSOLE_METHODS = [
  "log",
  "info",
  "debug",
  "dir",
  "table",
  "trace",
  "warn",
  "error",
] as const;

/** Matches a stack frame in the format of V8, Firefox or Safari. */
const FRAME = /^\s+at |^[^\s@]*@\S+:\d+:\d+$/;
/** Matches a frame in the worker's own bundle or in the engine. */
const FOREIGN_FRAME = /blob:|<anonymous>\)?$/;

interface RunLogOptions {
  /** Whether to discard console output, which makes a search faster. */
  readonly ignoresConsole?: boolean;
  /**
   * Whether the run waits for the browser's error reports after each event.
   * Only then are the node and the time of an uncaught error known.
   */
  readonly waitsForUncaught?: boolean;
}

/** The first {@linkcode MAX_LOG} entries of a run's log. */
export class RunLog {
  readonly lines: LogLine[] = [];
  hasUncaught = false;
  /**
   * The node that ran last. All nodes share one `console`, but the microtask
   * queue drains after each event, so any running code belongs to this node.
   */
  #node = UNKNOWN_NODE;
  #time = 0;
  /** Whether a node has run since the last wait for error reports. */
  #hasRun = false;
  #isClosed = false;

  constructor(private readonly options: RunLogOptions = {}) {}

  get #isFull(): boolean {
    return this.#isClosed || this.lines.length >= MAX_LOG;
  }

  /** Ignores all further entries, which a replay of the run would repeat. */
  close(): void {
    this.#isClosed = true;
  }

  /** Redirects the console to this log, until another log captures it. */
  captureConsole(): void {
    for (const method of CONSOLE_METHODS) {
      console[method] = (...values: unknown[]) => {
        if (this.options.ignoresConsole || this.#isFull) return;
        this.add(this.#node, formatValues(values), method === "error");
      };
    }
  }

  /** Sets the virtual time, in ms. */
  advance(time: number): void {
    this.#time = time;
  }

  /** Records that a node is about to run. */
  enter(node: string, time: number): void {
    this.#node = node;
    this.#time = time;
    this.#hasRun = true;
  }

  /** Adds an entry. Stack traces keep only the program's own frames. */
  add(node: string, text: string, isError = false): void {
    if (this.#isFull) return;
    // An untyped program may log any value.
    const lines = withProgramPaths(`${text}`).split("\n");
    const hasTrace = lines.some((line) => FRAME.test(line));
    const kept = lines
      .filter((line) => !(FRAME.test(line) && FOREIGN_FRAME.test(line)))
      .join("\n");
    this.lines.push({
      node,
      time: this.#time,
      text: kept.length > MAX_TEXT ? `${kept.slice(0, MAX_TEXT)}…` : kept,
      ...(isError || hasTrace) && { isError: true },
    });
  }

  /** Adds an uncaught error or an unhandled rejection. */
  addUncaught(text: string): void {
    this.hasUncaught = true;
    const node = this.options.waitsForUncaught ? this.#node : UNKNOWN_NODE;
    this.add(node, text, true);
  }

  /** Schedules the simulation's next event. */
  readonly betweenEvents = (next: () => void): void => {
    if (this.options.waitsForUncaught && this.#hasRun && !this.#isFull) {
      this.#hasRun = false;
      afterUncaughtReports().then(next);
    } else afterPromiseJobs(next);
  };
}
