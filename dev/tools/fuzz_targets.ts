/**
 * The guarantees of each solution and the faults that it tolerates, as flags of
 * `fuzz`. The mutants, the soak test and the benchmark share this list, and it
 * contains nothing that is tuned to a particular bug.
 *
 * @module
 */
import { parseSearchSpace, type SearchSpace } from "@glomers/search/fuzz";

/** A solution in one configuration. */
export interface FuzzTarget {
  /** The path of the program, relative to the project's root. */
  readonly program: string;
  /** The flags of `fuzz`, followed by any arguments for the node. */
  readonly flags: string;
}

const environment = "--p-loss 0.05 --p-duplicate 0.1 --clock-skew 1000";
const noKills = `${environment} --nemesis partition,one-way,pause`;
const allFaults = `${noKills},kill`;

/** The recovery deadline of nodes that serve requests from their own state. */
const local = "--recovers-within 2";
/** The deadline of nodes that need a storage service or a majority. */
const coordinated = "--recovers-within 10";

const raft = `-w lin-kv --disk ${allFaults},membership ` +
  "--vary election-timeout=100..1000 --vary snapshot-every=1..100";

/** Returns a target for `beyond/list_append.ts` with a consistency model. */
function ladder(
  workload: "list-append" | "rw-register",
  consistency: string,
  flags: string,
  model: string = consistency,
): FuzzTarget {
  return {
    program: "beyond/list_append.ts",
    flags: `-w txn-${workload} --consistency-models ${model} ` +
      `--check-convergence ${flags} -- --consistency ${consistency}`,
  };
}

export const fuzzTargets = {
  "echo": {
    program: "echo.ts",
    // The workload requires a reply to every request, which rules out pauses.
    flags: `-w echo ${environment} --nemesis partition,one-way ${local}`,
  },
  "unique-ids": {
    program: "unique_ids.ts",
    flags: `-w unique-ids ${allFaults} ${local}`,
  },
  "broadcast": {
    program: "broadcast.ts",
    flags: `-w broadcast --check-sessions --allow-loss-on-kill ${allFaults} ` +
      `${local} --vary max-wait=0..1000`,
  },

  "broadcast-durable": {
    program: "broadcast.ts",
    flags:
      `-w broadcast --check-sessions ${allFaults} ${coordinated} -- --durable`,
  },
  "g-set": {
    program: "beyond/g_set.ts",
    flags:
      `-w g-set --check-sessions --allow-loss-on-kill ${allFaults} ${local}`,
  },
  "g-counter": {
    program: "counter.ts",
    flags:
      `-w g-counter --check-sessions --check-convergence ${allFaults} ${coordinated}`,
  },
  "pn-counter": {
    program: "counter.ts",
    flags:
      `-w pn-counter --check-sessions --check-convergence ${allFaults} ${coordinated}`,
  },
  "kafka": {
    program: "kafka.ts",
    flags: `-w kafka --check-convergence ${allFaults} ${coordinated}`,
  },
  "txn": {
    program: "txn.ts",
    flags: `-w txn-rw-register --check-convergence ${allFaults} ${local} ` +
      "--consistency-models causal-cerone,strong-session-read-committed",
  },
  "txn-sessions": {
    program: "txn.ts",
    // A killed node loses its unreplicated writes, which breaks PRAM.
    flags: `-w txn-rw-register --check-convergence ${noKills} ${local} ` +
      "--consistency-models causal-cerone,PRAM",
  },
  "lin-kv": { program: "beyond/lin_kv.ts", flags: `${raft} ${coordinated}` },
  // A node with a corrupt disk may stop permanently, so there is no deadline.
  "lin-kv-corruption": {
    program: "beyond/lin_kv.ts",
    flags: `${raft} --p-corrupt 0.3`,
  },
  "lists-strict": ladder(
    "list-append",
    "strict-serializable",
    `${allFaults} ${coordinated}`,
  ),
  "lists-snapshots": ladder(
    "list-append",
    "snapshot-isolation",
    `${allFaults} ${coordinated}`,
  ),
  "lists-atomic-view": ladder(
    "list-append",
    "monotonic-atomic-view",
    `${noKills} ${local}`,
  ),
  "lists-read-committed": ladder(
    "list-append",
    "read-committed",
    `${noKills} ${local}`,
  ),
  "registers-causal": ladder(
    "rw-register",
    "causal",
    `${noKills} ${local}`,
    "causal-cerone",
  ),
  "registers-read-committed": ladder(
    "rw-register",
    "read-committed",
    `${noKills} ${local}`,
  ),
} as const satisfies Record<string, FuzzTarget>;

export type TargetName = keyof typeof fuzzTargets;

/**
 * Returns the search space of a target.
 *
 * @param project the folder of the project, or of a copy with a planted bug
 * @param overrides flags that take precedence over those of the target
 */
export function searchSpaceOfTarget(
  name: TargetName,
  project: string,
  seed: string,
  overrides: string = "",
): SearchSpace {
  const { program, flags } = fuzzTargets[name];
  // The arguments after `--` belong to the node.
  const words = flags.replace(/(?= -- )|$/, ` ${overrides}`).trim().split(/ +/);
  return parseSearchSpace([
    `--program=${project}/${program}`,
    `--seed=${seed}`,
    ...words,
  ]);
}
