/**
 * Measures how fast the tracer simulates unchanged nodes in five runtimes, on
 * one core. Each run includes the start of the nodes and the verdict. Also
 * measures the cost of one message.
 *
 * @module
 */
import { openTracer, simulate } from "@glomers/cluster/run";
import {
  compiled,
  type RuntimeName,
  RUNTIMES,
  tracedRun,
} from "@glomers/test-support/system";
import { parseRun, type SimulatedRun } from "@glomers/cluster/options";
import { atLeast, atMost, type Row } from "./row.ts";
import { valid } from "./runs.ts";
import { isAvailable } from "@glomers/test-support";

/** Twenty seconds of requests, which ten seconds of recovery follow. */
const FLAGS = "-w broadcast --node-count 5 --rate 10 --time-limit 20 " +
  "--seed bench";

/** The speed that each runtime must reach, as a multiple of real time. */
const TARGETS: Readonly<Record<RuntimeName, number>> = {
  "Python": 20,
  "Node.js": 20,
  "Rust": 60,
  "Go": 20,
  "Java": 6,
};

/**
 * The number of runs. The first run warms up the JIT compiler, and the fastest
 * run is reported.
 */
const RUNS = 3;

const NANOSECONDS_PER_MS = 1e6;
/** The unit of CPU time in `/proc`. */
const MS_PER_TICK = 10;
/**
 * The range of utime, stime, cutime and cstime among the fields after the name.
 */
const TIME_FIELDS = [11, 15] as const;

/** Returns the CPU time of this process and its finished children, in ms. */
function cpuTime(): number {
  const stat = Deno.readTextFileSync("/proc/self/stat");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fields.slice(...TIME_FIELDS)
    .reduce((sum, ticks) => sum + Number(ticks) * MS_PER_TICK, 0);
}

/** Simulates a run and returns its virtual duration, in ms. */
async function simulateTraced(run: SimulatedRun): Promise<number> {
  using tracer = await openTracer(run);
  const { history } = valid(await simulate(run, tracer));
  return history[history.length - 1].time / NANOSECONDS_PER_MS;
}

/**
 * Returns the speed of a run as a multiple of real time. It uses the CPU time
 * if that is lower than the wall-clock time, as it is on a busy machine.
 */
async function measureSpeed(run: SimulatedRun): Promise<number> {
  const cpuStart = cpuTime();
  const start = performance.now();
  const virtual = await simulateTraced(run);
  return virtual / Math.min(performance.now() - start, cpuTime() - cpuStart);
}

const BARE_STOPS = 100_000;
const HEARTBEAT_FLAGS = "-w unique-ids --node-count 3 --time-limit 100 " +
  "--latency 1 --seed bench -- poll 1";

/** Returns the lowest CPU time per unit of a piece of work, in µs. */
async function costOf(countUnits: () => Promise<number>): Promise<number> {
  const costs: number[] = [];
  while (costs.length < RUNS) {
    const start = cpuTime();
    const units = await countUnits();
    costs.push(1000 * (cpuTime() - start) / units);
  }
  return Math.min(...costs);
}

/** Compares a message of a trivial node with a bare ptrace stop. */
async function messageCostRow(): Promise<Row> {
  const run = parseRun([
    "--program",
    compiled("heartbeat"),
    ...HEARTBEAT_FLAGS.split(" "),
  ]);
  const message = await costOf(async () => {
    using tracer = await openTracer(run);
    return valid(await simulate(run, tracer)).net.all.sendCount;
  });
  const baseline = new Deno.Command(compiled("bare_stops"), {
    args: [`${BARE_STOPS}`],
  });
  const stop = await costOf(async () => {
    const { success } = await baseline.output();
    if (!success) throw new Error("bare_stops could not trace its child");
    return BARE_STOPS;
  });
  return atMost(7, {
    area: "tracer",
    figure: "a message of four system calls: CPU time",
    value: message / stop,
    unit: "x a bare ptrace stop",
    peer: `${message.toFixed(0)} µs against ${stop.toFixed(1)} µs`,
  });
}

export async function* rows(): AsyncGenerator<Row> {
  if (isAvailable("cc")) yield await messageCostRow();
  else console.error("tracer: skipped the cost of a message, which needs cc");
  for (const runtime of RUNTIMES) {
    const missing = runtime.tools.find((tool) => !isAvailable(tool));
    if (missing !== undefined) {
      console.error(`tracer: skipped ${runtime.name}, which needs ${missing}`);
      continue;
    }
    const run = tracedRun(runtime, FLAGS);
    const speeds: number[] = [];
    while (speeds.length < RUNS) speeds.push(await measureSpeed(run));
    yield atLeast(TARGETS[runtime.name], {
      area: "tracer",
      figure: `broadcast, five nodes in ${runtime.name}, 30 s`,
      value: Math.max(...speeds),
      unit: "x real time",
      peer: "own target",
    });
  }
}
