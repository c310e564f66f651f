/**
 * The flags that define the fuzzer's search space. The lab also imports this
 * module, so the module must work in a browser.
 *
 * @module
 */
import { camel, type Flag, type Flags, UsageError } from "@glomers/flags";
import {
  minNodeCount,
  nodeFlags,
  OPTION_ROLES,
  OPTION_ROWS,
  type OptionRow,
  program,
  type SimulatedRun,
  simulatedRun,
  withWorkload,
  workload,
} from "@glomers/cluster/options";
import { Arguments } from "@glomers/flags/command";
import { knownWorkload } from "@glomers/cluster/workloads";
import { defaultSearchSpace, type SearchSpace } from "./search_space.ts";
import { varyFlag } from "./variations.ts";

/** The largest number of sizes in a range. */
const MAX_SIZES = 1000;

function parseNodeCounts(text: string, name: string): number[] {
  const parse = (part: string): number =>
    Number(nodeFlags["node-count"].read(part.trim(), name, undefined));
  const ends = text.split("..");
  if (ends.length === 1 && !/\d-\d/.test(text)) {
    return [...new Set(text.split(",").map(parse))].toSorted((a, b) => a - b);
  }
  const [min, max] = ends.length === 2 ? ends.map(parse) : [];
  if (!(min <= max && max - min < MAX_SIZES)) {
    throw new UsageError(
      `--${name} requires a number, a list such as 3,5, or a range of at most ` +
        `${MAX_SIZES} sizes such as 3..5, got "${text}"`,
    );
  }
  return Array.from({ length: max - min + 1 }, (_, i) => min + i);
}

/** The flag, whose value lists the sizes in ascending order. */
const nodeCountsFlag: Flag<readonly number[]> = {
  value: "N",
  help: "number of nodes, or a range (`3..5`) or a list (`3,5`) to choose from",
  default: [],
  read: parseNodeCounts,
  write: (counts) => counts.join(),
};

/** Returns a flag whose value the fuzzer chooses unless the flag is given. */
function chosen<T>(flag: Flag<T>): Flag<T> {
  return { ...flag, defaultText: "chosen for each run" };
}

/** Returns the flag of an option with the help that suits `fuzz`. */
function fuzzFlagOf({ flag, role, fuzz = {} }: OptionRow): Flag<unknown> {
  const { help = flag.help, value = flag.value } = fuzz;
  const described = { ...flag, value, help };
  if (role === "setting") return chosen(described);
  if (fuzz.default === undefined) return described;
  const defaultText = value === undefined
    ? "on"
    : `\`${flag.write(fuzz.default)}\``;
  return { ...described, defaultText };
}

const clusterFlags = {
  "vary": varyFlag,
  "node-count": chosen(nodeCountsFlag),
  "concurrency": chosen(nodeFlags.concurrency),
};

/**
 * The flags of a search space, except those for the workload and the program.
 */
export const searchSpaceFlags: Flags = {
  ...clusterFlags,
  ...Object.fromEntries(
    OPTION_ROWS.filter(({ role }) => OPTION_ROLES[role].isFuzzFlag)
      .map((row) => [row.name, fuzzFlagOf(row)]),
  ),
};

/** Checks whether a search or a saved failure may choose an option that is not given. */
const isChosen = ({ role, fuzz }: OptionRow): boolean =>
  role === "setting" || role === "technique" || fuzz?.default !== undefined;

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
  const { vary, concurrency, nodeCount } = given.values(clusterFlags);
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
  const fixed: SearchSpace["fixed"] = [
    ...nodeCount.length === 1 ? ["nodeIds"] as const : [],
    ...given.has("concurrency") && !isPerNode ? ["concurrency"] as const : [],
    ...OPTION_ROWS.filter((row) => isChosen(row) && given.has(row.name)).map((
      { key },
    ) => key),
  ];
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
