/**
 * Measures the CPU time and peak memory of whole commands with GNU time.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import { delimiter, dirname, join } from "node:path";
import { median } from "@glomers/checkers/history";

/** The resources that a command used. */
export interface Cost {
  /** The user and system time of all its threads and subprocesses. */
  readonly seconds: number;
  /** The peak resident memory of its largest process. */
  readonly megabytes: number;
}

/** The cost, exit code and output of a command. */
export interface Measurement extends Cost {
  readonly code: number;
  readonly stdout: string;
}

/** A command line, and the exit codes that it may return. */
export interface Invocation {
  readonly argv: readonly string[];
  /** @default [0] */
  readonly codes?: readonly number[];
}

/** Returns whether GNU time is installed. */
export function hasGnuTime(): boolean {
  return spawnSync("time", ["--format=%M", "true"]).status === 0;
}

/**
 * One run of a command under GNU time. It runs in an empty temporary folder,
 * which is deleted afterward together with any stored runs.
 */
class TimedCommand {
  readonly #folder = Deno.makeTempDirSync({ prefix: "glomers-bench-" });
  readonly #usage = join(this.#folder, "usage");
  readonly command: Deno.Command;

  constructor(private readonly invocation: Invocation) {
    const path = [dirname(Deno.execPath()), Deno.env.get("PATH")];
    const flags = ["--quiet", "--format=%U %S %M", `--output=${this.#usage}`];
    this.command = new Deno.Command("time", {
      args: [...flags, ...invocation.argv],
      cwd: this.#folder,
      env: { PATH: path.join(delimiter) },
    });
  }

  measurementOf({ code, stdout, stderr }: Deno.CommandOutput): Measurement {
    const { argv, codes = [0] } = this.invocation;
    const decoder = new TextDecoder();
    if (!codes.includes(code)) {
      const output = decoder.decode(stdout) + decoder.decode(stderr);
      throw new Error(`${argv.join(" ")} exited with ${code}:\n${output}`);
    }
    const [user, system, kibibytes] = Deno.readTextFileSync(this.#usage)
      .split(" ").map(Number);
    return {
      seconds: user + system,
      megabytes: kibibytes * 1024 / 1e6,
      code,
      stdout: decoder.decode(stdout),
    };
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.#folder, { recursive: true });
  }
}

/** Runs a command once. */
export function measure(invocation: Invocation): Measurement {
  using timed = new TimedCommand(invocation);
  return timed.measurementOf(timed.command.outputSync());
}

/** Runs a command once, without blocking. */
export async function measureAsync(
  invocation: Invocation,
): Promise<Measurement> {
  using timed = new TimedCommand(invocation);
  return timed.measurementOf(await timed.command.output());
}

/**
 * Measures several commands and returns the median cost of each. The commands
 * take turns, so that a change in the machine's load affects all of them.
 *
 * @param repetitions the number of runs of each command in a round
 */
export function measureInTurns(
  rounds: number,
  invocations: readonly Invocation[],
  repetitions = 1,
): Cost[] {
  const sample = (invocation: Invocation): Cost =>
    repetitions === 1
      ? measure(invocation)
      : measureRepeated(repetitions, invocation);
  const samples = Array.from({ length: rounds }, () => invocations.map(sample));
  return invocations.map((_, i) => ({
    seconds: median(samples.map((round) => round[i].seconds)),
    megabytes: median(samples.map((round) => round[i].megabytes)),
  }));
}

/**
 * Measures a command that is too short for the 10 ms resolution of GNU time, by
 * running it repeatedly in one shell. Returns the mean CPU time.
 */
export function measureRepeated(count: number, { argv }: Invocation): Cost {
  const loop = `for _ in $(seq ${count}); do "$@" || exit; done`;
  const total = measure({ argv: ["sh", "-c", loop, "sh", ...argv] });
  return { seconds: total.seconds / count, megabytes: total.megabytes };
}

/** The exit code of a command that was ended by SIGKILL. */
const KILLED = 137;

/** Runs a command once, and kills it when it has used the given CPU time. */
export function measureWithLimit(
  seconds: number,
  { argv }: Invocation,
): Measurement & { readonly timedOut: boolean } {
  const limited = `ulimit -t ${seconds} && exec "$@"`;
  const measured = measure({
    argv: ["sh", "-c", limited, "sh", ...argv],
    codes: [0, KILLED],
  });
  return { ...measured, timedOut: measured.code === KILLED };
}
