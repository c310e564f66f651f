/**
 * Shows the progress of a single run in a temporary status line.
 *
 * @module
 */
import {
  type FaultPeriod,
  faultPeriods,
  victimsOf,
} from "@glomers/checkers/run";
import { type History, NEMESIS, type Op } from "@glomers/checkers/history";
import { StatusLine } from "@glomers/terminal/streams";

/** The interval between updates, in ms. */
const INTERVAL = 250;
/** The window over which the operation rate is measured, in ms. */
const RATE_SPAN = 2000;

/** Summarizes a history incrementally as it grows. */
export class RunProgress {
  #seen = 0;
  #operations = 0;
  #notOk = 0;
  /** The history events that record faults. */
  readonly #faults: Op[] = [];
  /** Recent samples of the operation count, for computing the rate. */
  #samples: { readonly time: number; readonly operations: number }[] = [];

  /** @param timeLimitSeconds how long clients send requests, in seconds */
  constructor(private readonly timeLimitSeconds: number) {}

  /**
   * Returns the text of the status line.
   *
   * @param time the time since clients began sending requests, in ms
   */
  line(history: History | undefined, time: number): string {
    if (history === undefined) return "starting the nodes";
    for (; this.#seen < history.length; this.#seen++) {
      const op = history[this.#seen];
      const { process, type } = op;
      if (process === NEMESIS) this.#faults.push(op);
      else if (type === "invoke") this.#operations++;
      else if (type !== "ok") this.#notOk++;
    }
    this.#samples.push({ time, operations: this.#operations });
    while (this.#samples[1]?.time <= time - RATE_SPAN) this.#samples.shift();
    const seconds = Math.floor(time / 1000);
    const faults = faultPeriods(this.#faults)
      .filter(({ end }) => end === undefined).map(describeFault).join(", ");
    return [
      seconds < this.timeLimitSeconds
        ? `${seconds} of ${this.timeLimitSeconds} s`
        : `${seconds} s, finishing`,
      `${this.#operations} operations (${this.#rate(time)}/s)`,
      `${this.#notOk} not ok`,
      ...(faults === "" ? [] : [faults]),
    ].join("  ");
  }

  #rate(time: number): string {
    const [first] = this.#samples;
    const span = time - first.time;
    const count = this.#operations - first.operations;
    return span <= 0 ? "0" : (1000 * count / span).toFixed();
  }
}

/**
 * Describes a fault briefly. It omits the nodes on each side of a partition,
 * because they would not fit in the status line.
 */
function describeFault(period: FaultPeriod): string {
  const { effect, nemesis } = period.kind ?? {};
  return effect === "blocks-links" && nemesis
    ? nemesis.name
    : [period.f, ...victimsOf(period)].join(" ");
}

/**
 * Shows the status line on stderr, if that is a terminal.
 *
 * @returns a function that stops the updates and erases the line
 */
export function showProgress(
  timeLimitSeconds: number,
  history: () => History | undefined,
): () => void {
  const line = new StatusLine();
  if (!line.isVisible) return () => {};
  const progress = new RunProgress(timeLimitSeconds);
  let began: number | undefined;
  const timer = setInterval(() => {
    if (history() !== undefined) began ??= performance.now();
    const time = began === undefined ? 0 : performance.now() - began;
    line.draw(progress.line(history(), time));
  }, INTERVAL);
  return () => {
    clearInterval(timer);
    line.erase();
  };
}
