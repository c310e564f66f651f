/**
 * Measures simulation speed on one core. It simulates the test commands of
 * fly.io's challenges, and times each run from the first operation to the
 * verdict.
 *
 * @module
 */
import process from "node:process";
import { fileURLToPath } from "node:url";
import { message, type Node, type Program, string } from "@glomers/maelstrom";
import { type Challenge, challenges } from "@glomers/cluster/workloads";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { atLeast, atMost, type Row } from "./row.ts";
import { valid } from "./runs.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

const area = "simulation";
const peer = "own target";

/**
 * The number of runs. The first run warms up the JIT compiler, and the fastest
 * run is reported.
 */
const RUNS = 4;

export interface Measured {
  /**
   * The wall-clock time or the CPU time, whichever is lower, in ms. The CPU
   * time is lower on a busy machine.
   */
  readonly ms: number;
  /**
   * The simulated duration, which is how long the run would take in real time,
   * in ms.
   */
  readonly realTime: number;
  readonly messages: number;
}

/**
 * Simulates a program and measures the run. `flags` has the same syntax as the
 * flags of the `test` command.
 */
export async function measure(
  program: Program | WebAssembly.Module,
  flags: string,
): Promise<Measured> {
  const options = parseTestOptions([
    "--bin",
    "-",
    "--seed",
    "bench",
    ...flags.split(" "),
  ]);
  let best: Measured = { ms: Infinity, realTime: 0, messages: 0 };
  for (let run = 0; run < RUNS; run++) {
    const cpuStart = process.cpuUsage();
    const start = performance.now();
    const result = valid(await simulate(options, program));
    const wall = performance.now() - start;
    const { user, system } = process.cpuUsage(cpuStart);
    const ms = Math.min(wall, (user + system) / 1000);
    if (ms > best.ms) continue;
    const end = Math.max(
      options.timeLimit * 1000,
      (result.history.at(-1)?.time ?? 0) / 1e6,
    );
    best = { ms, realTime: end, messages: result.net.all.msgCount };
  }
  return best;
}

async function measureChallenge(challenge: Challenge): Promise<Measured> {
  const { default: program } = await import(`../../${challenge.script}`);
  const { flags, timeLimit } = challenge;
  return measure(program, `${flags} --time-limit ${timeLimit.full}`);
}

/** The targets that differ from the default, as multiples of real time. */
const TARGET_SPEEDS: Readonly<Record<string, number>> = {
  "3d": 300,
  "5b": 100,
};

/**
 * Returns the speed that a challenge should reach, as a multiple of real time.
 */
function targetSpeed({ id, flags }: Challenge): number {
  return TARGET_SPEEDS[id] ?? (flags.includes("--rate 1000") ? 40 : 100);
}

const chat = message("chat", { text: string });

/**
 * A node program that generates load by forwarding every `chat` message to a
 * random peer. Each echo request starts more of these messages.
 */
function chatter(node: Node): void {
  node.serve("echo", {
    echo({ echo }) {
      for (const _ of node.peers) pass();
      return { type: "echo_ok", echo };
    },
  });
  node.on(chat, () => {
    if (node.now() < 2000) pass();
  });
  const pass = () =>
    node.send(node.pick(node.peers), chat({ text: "Hello, there!" }));
}

export async function* rows(): AsyncGenerator<Row> {
  const measured = new Set<string>();
  for (const challenge of challenges) {
    const { id, title, flags } = challenge;
    if (measured.has(flags)) continue; // Stages 5b and 5c have the same flags.
    measured.add(flags);
    const { ms, realTime } = await measureChallenge(challenge);
    yield atLeast(targetSpeed(challenge), {
      area,
      figure: `${id} ${title}, ${Math.round(realTime / 1000)} s`,
      value: realTime / ms,
      unit: "x real time",
      peer,
    });
  }
  const { ms, messages } = await measure(
    chatter,
    "-w echo --node-count 10 --rate 10 --time-limit 2 --latency 1",
  );
  yield atLeast(200_000, {
    area,
    figure: "ten nodes that forward every message",
    value: messages / ms * 1000,
    unit: "msgs/s",
    peer,
  });
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", ...LOCK_FLAGS, "-A", fileURLToPath(import.meta.url)],
    stderr: "inherit",
  }).output();
  yield atMost(500, {
    area,
    figure: `5c, ${RUNS} runs: peak memory`,
    value: Number(new TextDecoder().decode(stdout)),
    unit: "MB",
    peer,
  });
}

/** Returns the peak memory of this process, in MB. */
function peakMemory(): number {
  const status = Deno.readTextFileSync("/proc/self/status");
  return Number(/VmHWM:\s*(\d+) kB/.exec(status)?.[1]) / 1000;
}

// Entry point of the subprocess, which prints the peak memory of stage 5c.
if (import.meta.main) {
  for (const challenge of challenges) {
    if (challenge.id === "5c") await measureChallenge(challenge);
  }
  console.log(peakMemory());
}
