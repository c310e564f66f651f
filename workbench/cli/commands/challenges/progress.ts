/**
 * The progress display of the challenge commands.
 *
 * @module
 */
import {
  type Challenge,
  type ChallengeDuration,
  label,
  timeLimit,
} from "@glomers/cluster/workloads";
import { type OutputOptions } from "../../terminal/output.ts";
import { writeTrusted } from "@glomers/terminal/streams";
import { type FinishedRun, paint } from "./table.ts";

/**
 * Prints a line for each finished run. On a terminal, it also shows a progress
 * line for each run in progress.
 */
export class ChallengeProgress {
  readonly #live: boolean;
  readonly #running = new Map<Challenge, { began: number; about: number }>();
  #shown = 0;
  #timer: ReturnType<typeof setInterval> | undefined;

  /** The widths of the label and title columns, in characters. */
  readonly #widths: readonly [label: number, title: number];

  constructor(
    private readonly pace: ChallengeDuration,
    challenges: readonly Challenge[],
    private readonly output: OutputOptions,
  ) {
    this.#live = Deno.stdout.isTerminal() && !output.json && !output.quiet;
    const width = (names: readonly string[]) =>
      Math.max(...names.map(({ length }) => length));
    this.#widths = [
      width(challenges.map(label)),
      width(challenges.map(({ title }) => title)),
    ];
    if (this.#live) this.#timer = setInterval(() => this.#draw(), 200);
  }

  begin(challenge: Challenge): void {
    const about = timeLimit(challenge, this.pace) + challenge.extraTime;
    this.#running.set(challenge, { began: performance.now(), about });
    this.#draw();
  }

  end({ challenge, passed, verdict, seconds }: FinishedRun): void {
    this.#running.delete(challenge);
    const mark = passed ? paint("green", "✓") : paint("red", "✗");
    this.#draw(
      `${mark} ${this.#name(challenge)} ${seconds.toFixed(0).padStart(3)} s` +
        `${passed ? "" : `  ${verdict}`}\n`,
    );
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#running.clear();
    this.#draw();
  }

  #name(challenge: Challenge): string {
    const [first, second] = this.#widths;
    return `${label(challenge).padEnd(first)}  ${
      challenge.title.padEnd(second)
    }`;
  }

  /**
   * Prints `permanent`, then redraws the progress lines of the running
   * challenges below it.
   */
  #draw(permanent = ""): void {
    const up = this.#shown > 0 ? `\x1b[${this.#shown}A\x1b[J` : "";
    const lines = this.#live
      ? [...this.#running].map(([challenge, { began, about }]) => {
        const seconds = (performance.now() - began) / 1000;
        const done = Math.min(20, Math.floor(20 * seconds / about));
        const bar = "━".repeat(done) + paint("dim", "━".repeat(20 - done));
        const time = `${seconds.toFixed(0).padStart(3)} of ~${about} s`;
        return `  ${this.#name(challenge)} ${time}  ${bar}\n`;
      })
      : [];
    this.#shown = lines.length;
    // Disable wrapping, because a wrapped line would occupy two rows and the
    // next redraw would not erase both.
    const live = lines.length > 0 ? `\x1b[?7l${lines.join("")}\x1b[?7h` : "";
    const text = up + permanent + live;
    if (text === "" || this.output.quiet) return;
    writeTrusted(this.output.json ? "stderr" : "stdout", text);
  }
}
