/**
 * Reports what a slow command is doing to a pipe or a file, in whole lines.
 *
 * The command polls the log, because a second thread would slow down every
 * short check. The lines are paced by CPU time, so a short check prints none
 * even on a busy machine.
 *
 * @module
 */

/** The CPU time between two lines, in seconds. */
const LINE_INTERVAL = 5;
/** The time between readings of the CPU clock, in seconds. The first is slow. */
const READING_INTERVAL = 1;

/** The sources of time, in seconds since the command began. */
interface Clocks {
  readonly elapsed: () => number;
  readonly cpu: () => number;
}

const PROCESS_CLOCKS: Clocks = {
  elapsed: () => performance.now() / 1e3,
  cpu: () => globalThis.process.cpuUsage().user / 1e6,
};

/** A log of the current step of a command. */
export class ActivityLog {
  #description = "";
  #nextReading: number;
  #nextLine: number | undefined;

  constructor(
    private readonly write: (line: string) => void,
    private readonly clocks: Clocks = PROCESS_CLOCKS,
  ) {
    this.#nextReading = clocks.elapsed() + READING_INTERVAL;
  }

  /** Sets the description of the current step. */
  show(description: string): void {
    this.#description = description;
    this.poll();
  }

  /** Writes a line if one is due. */
  poll(): void {
    const elapsed = this.clocks.elapsed();
    if (elapsed < this.#nextReading) return;
    this.#nextReading = elapsed + READING_INTERVAL;
    const cpu = this.clocks.cpu();
    this.#nextLine ??= cpu + LINE_INTERVAL;
    if (cpu < this.#nextLine) return;
    this.#nextLine = cpu + LINE_INTERVAL;
    this.write(
      `Still running, after ${Math.floor(elapsed)} s: ${this.#description}`,
    );
  }
}
