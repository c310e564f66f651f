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

/**
 * The text that a finding uses to explain the log limit and how to stay within
 * it.
 */
export const LOG_LIMIT: string =
  `The combined log limit for all nodes in a run is ${BASE / MIB} MiB, plus ` +
  `${PER_SECOND / MIB} MiB for each second of the run. Look for a loop that ` +
  `logs, or log less.`;

/**
 * Counts the bytes that the nodes of one run log. A restart does not reset the
 * count.
 */
export class LogBudget {
  readonly #bytesByNode = new Map<string, number>();
  #total = 0;
  #isExceeded = false;

  /** @param now returns the time since the run began, in ms */
  constructor(private readonly now: () => number) {}

  /**
   * Adds a node's log output to the total and checks the limit.
   *
   * @param fail called with an error message the first time the limit is
   * exceeded
   * @returns false if the limit is exceeded and the caller must drop the output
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

/**
 * The number of dropped log lines between two exceptions from a program's `log`
 * function.
 */
const DROPS_PER_THROW = 1000;

/**
 * Wraps the `log` function of a TypeScript program to enforce the log limit.
 *
 * The run cannot end until the program returns control, so once the limit is
 * exceeded, the wrapper throws an exception to break out of a possible endless
 * logging loop. It does not throw on every call, because the node library logs
 * the exception through the same wrapper, and that call must return normally.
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
