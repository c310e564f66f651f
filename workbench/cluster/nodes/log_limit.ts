/**
 * The limit on how much the nodes of a run may log.
 *
 * @module
 */

const MIB = 1 << 20;

/** The initial log allowance of a run, in bytes, shared by all nodes. */
const BASE = 256 * MIB;
/**
 * The number of bytes added to the allowance each second, so that long runs do
 * not exceed it.
 */
const PER_SECOND = 8 * MIB;

/** Returns how many bytes the nodes may have logged after `ms` of a run. */
export const logLimitAt = (ms: number): number => BASE + PER_SECOND * ms / 1000;

/** The limit and the remedy, as sentences for a finding. */
export const LOG_LIMIT: string =
  `The combined log limit for all nodes in a run is ${BASE / MIB} MiB, plus ` +
  `${PER_SECOND / MIB} MiB for each second of the run. Look for a loop that ` +
  `logs, or log less.`;

/** Counts what the nodes of one run log, across restarts. */
export class LogBudget {
  readonly #bytesByNode = new Map<string, number>();
  #total = 0;
  #isExceeded = false;

  /** @param now returns the time since the run began, in ms */
  constructor(private readonly now: () => number) {}

  /**
   * Counts output of a node.
   *
   * @param fail receives the finding, once, when the limit is exceeded
   * @returns whether the output is within the limit; if not, it must be dropped
   */
  admit(id: string, bytes: number, fail: (finding: string) => void): boolean {
    if (this.#isExceeded) return false;
    this.#bytesByNode.set(id, (this.#bytesByNode.get(id) ?? 0) + bytes);
    this.#total += bytes;
    if (this.#total <= logLimitAt(this.now())) return true;
    this.#isExceeded = true;
    const [[largest, size]] = [...this.#bytesByNode]
      .sort(([, a], [, b]) => b - a);
    fail(
      `The nodes exceeded the log limit. Node ${largest} logged the most, ` +
        `${Math.round(size / MIB)} MiB. ${LOG_LIMIT}`,
    );
    return false;
  }
}

/** Number of dropped lines after which a program's `log` call throws. */
const DROPS_PER_THROW = 1000;

/**
 * Applies a budget to the `log` function of a TypeScript program.
 *
 * The run cannot end until the program returns control, so the function throws
 * an exception to break out of an endless logging loop. It throws only
 * occasionally, because the node library logs that exception through the same
 * function, and that call must return normally.
 */
export function limitedLog(
  id: string,
  budget: LogBudget,
  log: (text: string) => void,
  fail: (finding: string) => void,
): (text: string) => void {
  let dropped = 0;
  return (text) => {
    // An untyped program may log any value.
    if (budget.admit(id, `${text}\n`.length, fail)) return log(text);
    dropped++;
    if (dropped % DROPS_PER_THROW === 0) throw new RangeError(LOG_LIMIT);
  };
}
