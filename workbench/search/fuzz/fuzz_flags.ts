/**
 * The flags that define the fuzzer's search space. The lab also imports this
 * module, so the module must work in a browser.
 *
 * @module
 */
import { camel, type Flag, type Flags, UsageError } from "@glomers/flags";
import { faults } from "@glomers/cluster/faults";
import {
  maelstromRunFlags,
  minNodeCount,
  nodeFlags,
  optionNameOf,
  program,
  type SimulatedRun,
  simulatedRun,
  virtualTimeFlags,
  withWorkload,
  workbenchRunFlags,
  workload,
} from "@glomers/cluster/options";
import { Arguments } from "@glomers/flags/command";
import { knownWorkload } from "@glomers/cluster/workloads";
import { nodeCountsFlag } from "./node_counts.ts";
import {
  type ChosenSetting,
  defaultSearchSpace,
  type SearchSpace,
} from "./search_space.ts";
import { varyFlag } from "./variations.ts";

/** Returns a flag of `simulate` with a description that suits `fuzz`. */
function described<T>(flag: Flag<T>, help: string): Flag<T> {
  return { ...flag, help };
}

/** Returns a flag whose value the fuzzer chooses unless the flag is given. */
function chosen<T>(flag: Flag<T>): Flag<T> {
  return { ...flag, defaultText: "chosen for each run" };
}

/** The flags that state what the node claims to tolerate and to guarantee. */
const claimFlags = {
  "nemesis": described(
    maelstromRunFlags.nemesis,
    "faults that the node tolerates, separated by commas: any of " +
      `\`${faults.join()}\`, or files with custom faults`,
  ),
  "max-failed": described(
    workbenchRunFlags["max-failed"],
    "largest number of killed nodes that the cluster tolerates at a time, or " +
      "`minority`; a restarted node counts until it serves clients again",
  ),
  "p-loss": described(
    workbenchRunFlags["p-loss"],
    "highest rate of random message loss that the node tolerates; any rate " +
      "above 0 also permits dropping chosen messages",
  ),
  "p-duplicate": described(
    workbenchRunFlags["p-duplicate"],
    "highest rate of random duplication that the node tolerates; any rate " +
      "above 0 also permits duplicating chosen messages",
  ),
  "ordered-links": workbenchRunFlags["ordered-links"],
  "clock-skew": described(
    virtualTimeFlags["clock-skew"],
    "largest jump of a clock that the node tolerates, in ms",
  ),
  "disk": workbenchRunFlags.disk,
  "wipe": described(
    workbenchRunFlags.wipe,
    "the node tolerates losing its disk when it is killed; requires `--disk`",
  ),
  "p-corrupt": described(
    virtualTimeFlags["p-corrupt"],
    "highest probability that a kill flips a bit or zeroes a sector on the node's disk",
  ),
  "file-system": { ...virtualTimeFlags["file-system"], defaultText: "`posix`" },
  "disk-size": virtualTimeFlags["disk-size"],
  "recovers-within": described(
    workbenchRunFlags["recovers-within"],
    "require every node to serve its clients within S seconds of the last " +
      "fault, in runs with a fast network and fast disks",
  ),
  "availability": {
    ...maelstromRunFlags.availability,
    value: "total",
    help: "require every operation to succeed, in runs with a fast network " +
      "and fast disks",
  },
};

/** The flags that fix a setting which the fuzzer would otherwise choose. */
const settingFlags = {
  "node-count": chosen(nodeCountsFlag),
  "concurrency": chosen(nodeFlags.concurrency),
  "time-limit": chosen(
    described(
      maelstromRunFlags["time-limit"],
      "length of each run, in simulated seconds",
    ),
  ),
  "rate": chosen(maelstromRunFlags.rate),
  "latency": chosen(
    described(
      maelstromRunFlags.latency,
      "mean latency between servers, in ms; if it is given, single messages get no extra delay",
    ),
  ),
  "latency-dist": chosen(maelstromRunFlags["latency-dist"]),
  "delivery": chosen(workbenchRunFlags.delivery),
  "down-queue": chosen(workbenchRunFlags["down-queue"]),
  "disk-latency": chosen(virtualTimeFlags["disk-latency"]),
  "p-crash": chosen(virtualTimeFlags["p-crash"]),
} satisfies Flags;

/**
 * The flags of a search space, except those for the workload and the program.
 */
export const searchSpaceFlags = {
  ...claimFlags,
  "vary": varyFlag,
  ...settingFlags,
  "request-mix": {
    ...workbenchRunFlags["request-mix"],
    defaultText: "`probing`",
  },
  "env": workbenchRunFlags.env,
  "seed": described(
    workbenchRunFlags.seed,
    "seed of the search; the same seed tries the same runs in the same order",
  ),
};

/**
 * Builds a search space from its flags.
 *
 * @param runOf returns the run that flags would describe for `simulate`
 * @throws {UsageError}
 */
export function searchSpaceOf(
  given: Arguments,
  runOf: (given: Arguments) => SimulatedRun,
): SearchSpace {
  const { vary, concurrency, nodeCount } = given.values(searchSpaceFlags);
  // The largest cluster is the one that may exceed a limit.
  const base = runOf(
    nodeCount.length === 0
      ? given
      : given.with("node-count", `${nodeCount.at(-1)}`),
  );
  if (typeof base.availability === "number") {
    throw new UsageError(
      "fuzz accepts only --availability total, because the fraction of " +
        "operations that succeed depends on the faults that it chooses",
    );
  }
  for (const { name } of vary) {
    if (!base.args.some((word) => word.split("=")[0] === `--${name}`)) continue;
    throw new UsageError(
      `--${name} is both varied and passed to the node after --; remove one of them`,
    );
  }
  const isPerNode = given.has("concurrency") && concurrency.each;
  const fixed = Object.keys(settingFlags)
    .filter((name) => given.has(name) && !(name === "concurrency" && isPerNode))
    .filter((name) => name !== "node-count" || nodeCount.length === 1)
    .map((name) =>
      name === "node-count"
        ? "nodeIds"
        : optionNameOf(camel(name)) as ChosenSetting
    );
  const givenWorkloadFlags = Object.keys(
    knownWorkload(base.workload)?.flags ?? {},
  )
    .filter((name) => given.has(name)).map(camel);
  const fewest = minNodeCount(base);
  return {
    ...defaultSearchSpace(base, givenWorkloadFlags),
    fixed,
    ...nodeCount.length > 1 && { nodeCounts: nodeCount },
    ...nodeCount.length === 0 && fewest > 1 &&
      { nodeCounts: [fewest, fewest + 2] },
    clientsPerNode: isPerNode ? concurrency.clients : undefined,
    variations: vary,
  };
}

/**
 * Parses the flags of a search space for a program that is given as source
 * code.
 *
 * @throws {UsageError}
 */
export function parseSearchSpace(words: readonly string[]): SearchSpace {
  const command = {
    name: "fuzz",
    synopsis: "",
    flags: { ...workload, ...program, ...searchSpaceFlags },
    takesNodeArguments: true,
  };
  const given = new Arguments(words, withWorkload(command, words));
  return searchSpaceOf(given, simulatedRun);
}
