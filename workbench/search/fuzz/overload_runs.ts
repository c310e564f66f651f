/**
 * The runs in which `fuzz` looks for overloads: a steady load that the cluster
 * bears easily, one long fault, and the same load afterward. The other runs have
 * unlimited capacity, because their bursts would overload any cluster.
 *
 * @module
 */
import { catchUpSeconds, MAX_CALM_SHARE, Random } from "@glomers/cluster";
import { type FaultStep } from "@glomers/cluster/faults";
import { numberedNodeIds, type SimulatedRun } from "@glomers/cluster/options";
import { type SeedJob, type Verdict } from "../verdict.ts";
import { type SearchSpace } from "./search_space.ts";
import { measuringJob } from "./swarm.ts";

/** The share of the busiest receiver's capacity at which the load aims. */
const TARGET = 0.35;
/** The distance from that share which needs no further calibration. */
const TOLERANCE = 0.1;
const MAX_CALIBRATIONS = 4;
/** The most requests before the end of the fault, which bounds the cost of a run. */
const MAX_REQUESTS = 8192;
/** Enough clients to keep up the load while some wait for a timeout. */
const CLIENTS_PER_NODE = 16;
/** The deadline of a node that claims none, in seconds. */
export const DEFAULT_DEADLINE = 10;

/** The sizes of the runs, which take turns. The fault ends after `seconds`. */
const SIZES = [
  { nodes: 3, seconds: 20 },
  { nodes: 5, seconds: 60 },
  { nodes: 3, seconds: 240 },
];

/**
 * The numbers of the first such runs, and the period of the later ones, each of
 * which takes about as long as the ordinary runs between them.
 */
const FIRST_RUNS = [3, 6, 7, 8, 10, 11, 12, 14, 15, 16];
const PERIOD = 16;

/** Returns the steps that begin a fault at a node. It ends at the time limit. */
type Fault = (node: string, all: readonly string[], at: number) => FaultStep[];

const kill: Fault = (node, _all, at) => [{ at, do: "kill", node }];
const pause: Fault = (node, _all, at) => [{ at, do: "pause", node }];
const partition: Fault = (node, all, at) =>
  all.filter((peer) => peer !== node)
    .map((peer) => ({ at, do: "cut", link: [node, peer] }));
/** Unlike a pause alone, this loses all of the node's messages. */
const pauseAndPartition: Fault = (...step) => [
  ...pause(...step),
  ...partition(...step),
];

/** A run without faults, and the share of a capacity that it needs. */
interface Calibration {
  readonly run: SimulatedRun;
  readonly share: number;
}

export class OverloadRuns {
  readonly #faults: readonly Fault[];
  /** The calibration of each round, whose runs differ only in their fault. */
  readonly #calibrations = new Map<number, Calibration>();
  /** The rate with which the next calibration begins. */
  #rate: number;

  constructor(private readonly space: SearchSpace) {
    const { capacity, nemesis } = space.base;
    const claims = (...names: string[]): boolean =>
      capacity !== undefined && names.every((name) => nemesis.includes(name));
    this.#faults = [
      ...claims("partition") ? [partition] : [],
      ...claims("pause") ? [pause] : [],
      ...claims("kill") ? [kill] : [],
      ...claims("pause", "partition") ? [pauseAndPartition] : [],
    ];
    this.#rate = (capacity ?? 0) / 10;
  }

  /** Returns the position of a run among the runs of this kind, if it is one. */
  #turnOf(number: number): number | undefined {
    if (this.#faults.length === 0) return undefined;
    if (FIRST_RUNS.includes(number)) return FIRST_RUNS.indexOf(number);
    return number % PERIOD === 0
      ? FIRST_RUNS.length + number / PERIOD - 2
      : undefined;
  }

  /** A round has one seed and size, and one run with each kind of fault. */
  #roundOf(turn: number): number {
    return Math.floor(turn / this.#faults.length);
  }

  /** Checks whether {@linkcode calibrate} must precede a run. */
  needsCalibration(number: number): boolean {
    const turn = this.#turnOf(number);
    return turn !== undefined && !this.#calibrations.has(this.#roundOf(turn));
  }

  /**
   * Finds the rate for the round of a run, by running it without faults.
   *
   * @returns such a run if it has failed
   */
  async calibrate(
    number: number,
    perform: (job: SeedJob) => Promise<Verdict>,
  ): Promise<[SeedJob, Verdict] | undefined> {
    const round = this.#roundOf(this.#turnOf(number) ?? 0);
    const calm = this.#calmRun(round);
    const { base, fixed } = this.space;
    const maxRate = MAX_REQUESTS / calm.timeLimitSeconds;
    const isFixed = fixed.includes("rate");
    for (let attempt = 1;; attempt++) {
      const rate = isFixed
        ? base.rate
        : Number(Math.min(this.#rate, maxRate).toPrecision(2));
      const run = { ...calm, rate };
      const job = {
        run: this.#withDeadline(run, run.timeLimitSeconds, TARGET),
      };
      const verdict = await perform(job);
      const share = verdict.queues?.steady.share ?? 1;
      this.#calibrations.set(round, { run, share });
      if (verdict.valid === false && !verdict.wasTooLong) return [job, verdict];
      const isGood = share <= TARGET + TOLERANCE &&
        (share >= TARGET - TOLERANCE || 1.2 * rate > maxRate);
      this.#rate = rate;
      if (isGood || isFixed || attempt === MAX_CALIBRATIONS) return undefined;
      // Traffic need not be proportional to the load, so the steps are limited.
      this.#rate *= Math.min(Math.max(TARGET / share, 0.4), 4);
    }
  }

  #calmRun(round: number): SimulatedRun {
    const { base, fixed, nodeCounts, clientsPerNode } = this.space;
    const { nodes, seconds } = SIZES[round % SIZES.length];
    const { run } = measuringJob(this.space, `${base.seed}/load-${round}`);
    const count = nodeCounts?.find((count) => count >= nodes) ??
      nodeCounts?.at(-1) ?? nodes;
    const nodeIds = fixed.includes("nodeIds")
      ? base.nodeIds
      : numberedNodeIds(count);
    return {
      ...run,
      nodeIds,
      concurrency: fixed.includes("concurrency")
        ? base.concurrency
        : (clientsPerNode ?? CLIENTS_PER_NODE) * nodeIds.length,
      timeLimitSeconds: fixed.includes("timeLimitSeconds")
        ? base.timeLimitSeconds
        : seconds,
      // Reordering is a fault too, which could overload the run without faults.
      latencyDist: fixed.includes("latencyDist")
        ? base.latencyDist
        : "constant",
      // An unbounded queue would keep every heartbeat for a paused node.
      downQueue: base.downQueue,
      capacity: base.capacity,
    };
  }

  /** Adds the time for redoing the missed work to the node's own deadline. */
  #withDeadline(
    run: SimulatedRun,
    missed: number,
    share: number,
  ): SimulatedRun {
    const { recoversWithinSeconds = DEFAULT_DEADLINE } = this.space.base;
    const load = Math.min(share, MAX_CALM_SHARE);
    const extra = Math.ceil(catchUpSeconds(missed * load, load));
    return { ...run, recoversWithinSeconds: recoversWithinSeconds + extra };
  }

  /** Returns the run with a number, if it is of this kind. */
  job(number: number): SeedJob | undefined {
    const turn = this.#turnOf(number);
    if (turn === undefined) return undefined;
    const round = this.#roundOf(turn);
    const { run, share } = this.#calibrations.get(round) as Calibration;
    const { nodeIds, timeLimitSeconds: end } = run;
    const random = new Random(run.seed).fork(`fault ${number}`);
    const kind = turn % this.#faults.length;
    const fault = this.#faults[kind];
    // A node that is killed late has more to recover, however long it was down.
    const part = (0.25 + 0.6 * random.float()) / (fault === kill ? 4 : 1);
    const duration = Math.round(end * part);
    // A third of the faults hit all nodes, and in time each kind does at each size.
    const hitsAll = (kind + round + Math.floor(round / SIZES.length)) % 3 === 1;
    const victims = hitsAll ? nodeIds : [random.pick(nodeIds)];
    const steps = victims.flatMap((node, i) =>
      // A link between two victims must be cut only once.
      fault(
        node,
        nodeIds.filter((id) => !victims.slice(0, i).includes(id)),
        1000 * (end - duration),
      )
    );
    const faulty = { ...run, faultScript: { file: "", steps } };
    const missed = fault === kill ? end : duration;
    // A run of another length needs a somewhat different share.
    return { run: this.#withDeadline(faulty, missed, 1.15 * share) };
  }
}
