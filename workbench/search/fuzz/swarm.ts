/**
 * Draws the settings of a run from a search space.
 *
 * @module
 */
import { type FaultKind, type FaultPlan } from "@glomers/cluster/faults";
import { Random } from "@glomers/cluster";
import { numberedNodeIds, type SimulatedRun } from "@glomers/cluster/options";
import { type SeedJob } from "../verdict.ts";
import { type ChosenSetting, type SearchSpace } from "./search_space.ts";
import { drawArguments } from "./variations.ts";

/** A run whose faults are chosen by an adversary. */
export interface FuzzJob extends SeedJob {
  readonly faultPlan: FaultPlan;
}

/** The nemeses whose faults the adversary injects. The others run as usual. */
const ADVERSARY_NEMESES = ["kill", "pause", "partition", "membership"] as const;

/** Returns a list in which each value occurs as often as its weight. */
function weighted(weights: Readonly<Record<number, number>>): number[] {
  return Object.entries(weights)
    .flatMap(([value, weight]) => Array<number>(weight).fill(Number(value)));
}

/**
 * The sizes of the cluster. Most bugs appear with three nodes, at a low cost.
 */
const NODE_COUNTS = weighted({ 1: 2, 2: 3, 3: 12, 4: 2, 5: 4, 7: 1 });
const CLIENTS_PER_NODE = weighted({ 1: 2, 2: 3, 4: 1, 8: 1 });

/** The number of requests in a run of the smallest size. */
const SMALLEST_RUN = 32;
/**
 * The largest number of requests for executables, which run much more slowly.
 */
const MAX_TRACED_REQUESTS = 1024;
/**
 * The largest number of kills for executables, each of which starts a process.
 */
const MAX_TRACED_KILLS = 8;

/** The number of runs after which the smallest size becomes less frequent. */
const OPENING_RUNS = 64;
/** The share of the runs that are longer and have fewer requests. */
const SPARSE_SHARE = 0.2;

/** The highest mean latency of the network or a disk, in ms. */
const MAX_LATENCY = 400;
/** The share of the runs without latency, as in Maelstrom by default. */
const NO_LATENCY_SHARE = 0.05;
/** The ratios of the highest to the lowest mean latency. */
const NETWORK_LATENCY_RANGE = 50;
const DISK_LATENCY_RANGE = 300;
/** The minimum length of a run, as a multiple of its mean latency. */
const MIN_LATENCIES_PER_RUN = 15;

/**
 * The share of runs that check recovery and availability, if the node claims
 * them.
 */
const LIVENESS_SHARE = 0.1;
/** The highest mean latency in those runs, in ms. */
const MAX_LIVENESS_LATENCY = 20;
/**
 * The highest request rate in those runs, whose load continues past the
 * deadline.
 */
const MAX_LIVENESS_RATE = 30;

/** Rounds a setting to two digits, so that the replay command is readable. */
const rounded = (value: number): number => Number(value.toPrecision(2));

/**
 * Returns how often the size of a run is doubled. The sequence 0, 1, 0, 2, 0,
 * 1, 0, 3, … starts with small runs and spends about the same time on each
 * size.
 */
function doublingsOf(number: number, max: number, random: Random): number {
  const trailingZeros = 31 - Math.clz32(number & -number);
  // The smallest runs spend much of their time on starting and stopping.
  const extra = number > OPENING_RUNS ? random.pick([0, 1, 1, 2]) : 0;
  return trailingZeros + extra > max ? extra : trailingZeros + extra;
}

/** Draws the length of a run and its request rate. */
function drawLoad(
  doublings: number,
  random: Random,
): Pick<SimulatedRun, "timeLimit" | "rate"> {
  const requests = SMALLEST_RUN * 2 ** doublings;
  const seconds = random.logUniform(
    2.5 * 2 ** (doublings / 4),
    8 * 2 ** (doublings / 2),
  );
  // A sparse run is cheap enough to include long outages, and no later request
  // repairs the damage of a bug.
  const isSparse = random.chance(SPARSE_SHARE);
  const timeLimit = rounded(
    isSparse ? seconds * random.logUniform(1, 5) : seconds,
  );
  const count = isSparse ? requests / random.logUniform(1, 8) : requests;
  return { timeLimit, rate: rounded(count / timeLimit) };
}

/** Returns 0, the limit, or a value in between. */
function drawUpTo(limit: number, random: Random): number {
  const between = Math.min(limit, rounded(limit / random.logUniform(1, 10)));
  return random.pick([0, 0, between, limit]);
}

/** Draws the parts of one run from a search space. */
class RunDraw {
  readonly #base: SimulatedRun;

  constructor(
    private readonly space: SearchSpace,
    private readonly random: Random,
  ) {
    this.#base = space.base;
  }

  /** Returns a drawn value, unless the user has fixed the setting. */
  #choose<Name extends ChosenSetting>(
    name: Name,
    drawn: SimulatedRun[Name],
  ): SimulatedRun[Name] {
    return this.space.fixed.includes(name) ? this.#base[name] : drawn;
  }

  /** @param number the run's position in the search, from 1 */
  load(number: number) {
    const { space, random } = this;
    const maxRequests = this.#base.isExecutable
      ? Math.min(space.maxRequests, MAX_TRACED_REQUESTS)
      : space.maxRequests;
    const maxDoublings = Math.log2(maxRequests / SMALLEST_RUN);
    const { timeLimit, rate } = drawLoad(
      doublingsOf(number, maxDoublings, random),
      random,
    );
    const nodeIds = this.#choose(
      "nodeIds",
      numberedNodeIds(random.pick(NODE_COUNTS)),
    );
    const clientsPerNode = space.clientsPerNode ??
      random.pick(CLIENTS_PER_NODE);
    return {
      nodeIds,
      concurrency: this.#choose("concurrency", clientsPerNode * nodeIds.length),
      timeLimit: this.#choose("timeLimit", timeLimit),
      rate: this.#choose("rate", rate),
    };
  }

  /** Decides whether a run checks recovery and availability. */
  checksLiveness(rate: number): boolean {
    const { recoversWithin, availability } = this.#base;
    if (recoversWithin === undefined && availability === undefined) {
      return false;
    }
    const isAffordable = this.space.fixed.includes("rate") ||
      rate <= MAX_LIVENESS_RATE;
    return isAffordable && this.random.chance(LIVENESS_SHARE);
  }

  /** Draws the nemeses that run beside the adversary. */
  nemeses(): string[] {
    return this.#base.nemesis.filter((name) =>
      !ADVERSARY_NEMESES.some((other) => other === name) &&
      this.random.chance(1 / 2)
    );
  }

  workloadFlags(): SimulatedRun["own"] {
    const drawn = Object.entries(this.space.workloadVariations)
      .map(([name, values]) => [name, this.random.pick(values)]);
    return { ...this.#base.own, ...Object.fromEntries(drawn) };
  }

  /** Draws the timing of the network and the disks. */
  timing(maxLatency: number) {
    const { random } = this;
    const { disk, diskLatency, downQueue } = this.#base;
    const drawLatency = (range: number) =>
      rounded(maxLatency / random.logUniform(1, range));
    const isInstant = random.chance(NO_LATENCY_SHARE);
    return {
      latency: this.#choose(
        "latency",
        isInstant ? 0 : drawLatency(NETWORK_LATENCY_RANGE),
      ),
      latencyDist: this.#choose(
        "latencyDist",
        random.pick(["constant", "uniform", "exponential"]),
      ),
      delivery: this.#choose(
        "delivery",
        random.pick(["maelstrom", "independent"]),
      ),
      downQueue: this.#choose(
        "downQueue",
        random.pick([downQueue, "unbounded"]),
      ),
      diskLatency: this.#choose(
        "diskLatency",
        disk ? drawLatency(DISK_LATENCY_RANGE) : diskLatency,
      ),
    };
  }

  /** Draws the faults that strike at random throughout a run. */
  randomFaults(checksLiveness: boolean) {
    const { random } = this;
    const { pLoss, clockSkew, pDuplicate, pCorrupt, wipe } = this.#base;
    return {
      // Loss and clock skew never end, so a run with them has no last fault
      // from which to measure recovery.
      pLoss: checksLiveness ? 0 : drawUpTo(pLoss, random),
      clockSkew: checksLiveness ? 0 : drawUpTo(clockSkew, random),
      pDuplicate: drawUpTo(pDuplicate, random),
      pCorrupt: random.chance(3 / 4) ? pCorrupt : 0,
      wipe: wipe && random.chance(1 / 2),
    };
  }

  nodeArguments(): string[] {
    const varied = this.space.variations
      .flatMap((variation) => drawArguments(variation, this.random));
    return [...this.#base.args, ...varied];
  }

  /** Draws the probability that a kill is a process crash. */
  crashShare(): number {
    // The kinds of kill differ only on a simulated disk.
    const hasCrashes = this.#base.disk && !this.#base.isExecutable;
    const drawn = hasCrashes ? this.random.pick([0, 0.5, 0.5, 0.9]) : 0;
    return this.#choose("pCrash", drawn) ?? 0;
  }
}

/**
 * Draws a run.
 *
 * @param number the run's position in the search, from 1
 * @param isAimed whether faults are aimed at events
 */
export function drawJob(
  space: SearchSpace,
  seed: string,
  number: number,
  isAimed: boolean,
): FuzzJob {
  const { base, fixed } = space;
  const random = new Random(seed).fork("swarm");
  const draw = new RunDraw(space, random);
  const load = draw.load(number);
  const horizon = load.timeLimit * 1000;
  const checksLiveness = draw.checksLiveness(load.rate);
  // No node can meet a deadline if the network may be arbitrarily slow.
  const maxLatency = Math.min(
    checksLiveness ? MAX_LIVENESS_LATENCY : MAX_LATENCY,
    horizon / MIN_LATENCIES_PER_RUN,
  );
  const nemesis = draw.nemeses();
  const run: SimulatedRun = {
    ...base,
    ...load,
    seed,
    own: draw.workloadFlags(),
    ...draw.timing(maxLatency),
    ...draw.randomFaults(checksLiveness),
    nemesis,
    nemesisInterval: nemesis.length > 0
      ? rounded(load.timeLimit / random.logUniform(2, 30))
      : base.nemesisInterval,
    recoversWithin: checksLiveness ? base.recoversWithin : undefined,
    availability: checksLiveness ? base.availability : undefined,
    args: draw.nodeArguments(),
    // The adversary's steps take the place of this script.
    faultScript: { file: "", steps: [] },
  };
  const mayDelay = !fixed.includes("latency") && !checksLiveness;
  // The adversary may use the part of each claim that random faults leave
  // unused.
  const maxShares = {
    drop: base.pLoss - run.pLoss,
    duplicate: base.pDuplicate - run.pDuplicate,
  };
  return {
    run,
    faultPlan: {
      kinds: permittedFaults(base.nemesis, maxShares, mayDelay),
      maxShares,
      pCrash: draw.crashShare(),
      ...base.isExecutable && { maxKills: MAX_TRACED_KILLS },
      horizon,
      isAimed,
      phases: [{ from: 0, seed: `${seed}/faults` }],
    },
  };
}

/** Lists the kinds of fault that the adversary may inject. */
function permittedFaults(
  nemeses: readonly string[],
  maxShares: FaultPlan["maxShares"],
  mayDelay: boolean,
): FaultKind[] {
  const kinds: FaultKind[] = ADVERSARY_NEMESES.filter((name) =>
    nemeses.includes(name)
  );
  if (mayDelay) kinds.push("delay");
  if (maxShares.drop > 0) kinds.push("drop");
  if (maxShares.duplicate > 0) kinds.push("duplicate");
  return kinds;
}
