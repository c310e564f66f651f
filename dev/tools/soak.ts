/**
 * `deno task soak` runs thousands of seeds across all solutions and
 * combinations of faults.
 *
 * @module
 */
import { counted } from "@glomers/checkers/findings";
import { number, text } from "@glomers/flags";
import { runCommand } from "@glomers/cli";
import { Arguments, type Command, usage } from "@glomers/flags/command";
import { checkShardFlags, shardFlags } from "@glomers/cli/commands";
import { parseRun, type SimulatedRun } from "@glomers/cluster/options";
import { Progress } from "@glomers/terminal/streams";
import { freshSeed } from "@glomers/cluster";
import { describeSeed, SeedPool } from "@glomers/search/pool";
import { type SeedJob, type SeedRunner } from "@glomers/search";
import { inShard, type Shard, sizeOf, Tally } from "@glomers/search/shards";
import { named, programsOf, type Subject } from "./subjects.ts";
import { say } from "@glomers/terminal";

const commandFlags = {
  ...shardFlags,
  "seeds": number("count", {
    value: "N",
    help: "total number of runs",
    default: 10_000,
  }),
  "seed": text({
    value: "BASE",
    help: "prefix of the seeds: BASE/1, BASE/2, ...",
    defaultText: "random",
  }),
  "only": text({
    value: "NAME",
    help: "run only the solutions whose name contains this text, such as kafka",
    defaultText: "all",
  }),
};

/** The definition of the command's syntax and flags. */
export const syntax: Command = {
  name: "soak",
  synopsis: "[--seeds N] [--seed BASE] [--only NAME] [--shard I/N]",
  description: "Simulates every solution under every mix of faults that it " +
    "tolerates.",
  flags: commandFlags,
};

/** Parses the arguments. Throws a `UsageError` if they are invalid. */
export function parseSoakOptions(args: readonly string[]) {
  const given = new Arguments(args, syntax);
  checkShardFlags(given);
  return given.values(commandFlags);
}

/**
 * The time within which a node must serve clients again after the last fault,
 * in seconds, if the node serves requests from its own state.
 */
const LOCAL_RECOVERY = 2;
/**
 * The same deadline for nodes that need a storage service or a majority of the
 * cluster to serve requests.
 */
const COORDINATED_RECOVERY = 10;

const subjects: readonly Subject[] = [
  {
    name: "echo",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w echo --program echo.ts --node-count 3 --rate 50",
    // Kills and pauses leave requests unanswered, and the echo workload
    // requires a reply to every request, as it does in Maelstrom.
    except: ["kill", "pause"],
  },
  {
    name: "unique ids",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w unique-ids --program unique_ids.ts --node-count 3 --rate 100",
  },
  {
    name: "broadcast, 5 nodes",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w broadcast --program broadcast.ts --node-count 5 --rate 30 " +
      "--check-sessions " +
      "--allow-loss-on-kill",
  },
  {
    name: "broadcast, 25 nodes",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w broadcast --program broadcast.ts --node-count 25 --rate 50 " +
      "--check-sessions " +
      "--allow-loss-on-kill",
  },
  {
    name: "broadcast --durable",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w broadcast --program broadcast.ts --node-count 5 --rate 30 " +
      "--check-sessions",
    nodeArguments: ["--durable"],
  },
  {
    name: "broadcast --max-wait 1000",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w broadcast --program broadcast.ts --node-count 9 --rate 30 " +
      "--check-sessions " +
      "--allow-loss-on-kill",
    nodeArguments: ["--max-wait", "1000"],
  },
  {
    name: "broadcast --max-wait 0",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w broadcast --program broadcast.ts --node-count 9 --rate 30 " +
      "--check-sessions " +
      "--allow-loss-on-kill",
    nodeArguments: ["--max-wait", "0"],
  },
  {
    name: "g-set",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w g-set --program beyond/g_set.ts --node-count 5 --rate 30 " +
      "--check-sessions " +
      "--allow-loss-on-kill",
  },
  {
    name: "g-counter",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w g-counter --program counter.ts --node-count 3 " +
      "--concurrency 4n --rate 50 --check-sessions --check-convergence",
  },
  {
    name: "pn-counter",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w pn-counter --program counter.ts --node-count 5 " +
      "--concurrency 4n --rate 50 --check-sessions --check-convergence",
  },
  {
    name: "kafka",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w kafka --program kafka.ts --node-count 3 --concurrency 2n " +
      "--rate 100 --check-convergence",
  },
  {
    name: "kafka, 100,000 messages",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w kafka --program kafka.ts --node-count 3 --concurrency 20n " +
      "--rate 2500 --check-convergence --max-writes-per-key 1000 " +
      "--latency 1 --p-loss 0.01 --time-limit 100 --nemesis-interval 10",
    mixes: ["kill"],
    every: 20,
  },
  {
    name: "txn, causal, 3 nodes",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w txn-rw-register --program txn.ts --node-count 3 " +
      "--concurrency 2n --rate 100 --check-convergence " +
      "--consistency-models causal-cerone,strong-session-read-committed",
  },
  {
    name: "txn, sessions, 3 nodes",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w txn-rw-register --program txn.ts --node-count 3 " +
      "--concurrency 2n --rate 100 --check-convergence " +
      "--consistency-models causal-cerone,PRAM",
    // A killed node loses its unreplicated writes, which breaks session
    // guarantees.
    except: ["kill"],
  },
  {
    name: "txn, read committed, 5 nodes",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w txn-rw-register --program txn.ts --node-count 5 " +
      "--concurrency 2n --rate 100 --check-convergence " +
      "--consistency-models read-committed",
  },
  {
    name: "lin-kv, 1 node",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w lin-kv --program beyond/lin_kv.ts --node-count 1 " +
      "--concurrency 4 --rate 100 --disk",
  },
  {
    name: "lin-kv, 3 nodes",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w lin-kv --program beyond/lin_kv.ts --node-count 3 " +
      "--concurrency 2n --rate 100 --disk",
    hasMembers: true,
  },
  {
    // A node with a corrupt disk stops permanently, so there is no recovery
    // deadline.
    name: "lin-kv, 5 nodes, disk corruption",
    flags: "-w lin-kv --program beyond/lin_kv.ts --node-count 5 " +
      "--concurrency 2n --rate 100 --disk --p-corrupt 0.02 --disk-latency 5",
    hasMembers: true,
  },
  {
    name: "lin-kv, 7 nodes",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w lin-kv --program beyond/lin_kv.ts --node-count 7 " +
      "--concurrency 2n --rate 100 --disk",
    hasMembers: true,
    every: 2,
  },
  {
    name: "lin-kv, no disk",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w lin-kv --program beyond/lin_kv.ts --node-count 5 " +
      "--concurrency 2n --rate 100",
    hasMembers: true,
    except: ["kill"],
  },
  {
    name: "list-append, strict",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w txn-list-append --program beyond/list_append.ts " +
      "--node-count 3 --concurrency 2n --rate 100 --check-convergence",
  },
  {
    name: "list-append, snapshots, registers",
    recoversWithin: COORDINATED_RECOVERY,
    flags: "-w txn-rw-register --program beyond/list_append.ts " +
      "--node-count 3 --concurrency 2n --rate 100 " +
      "--consistency-models snapshot-isolation",
    nodeArguments: ["--consistency", "snapshot-isolation"],
  },
  {
    name: "list-append, monotonic atomic view",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w txn-list-append --program beyond/list_append.ts " +
      "--node-count 3 --concurrency 2n --rate 100 --check-convergence " +
      "--consistency-models monotonic-atomic-view",
    except: ["kill"],
    nodeArguments: ["--consistency", "monotonic-atomic-view"],
  },
  {
    name: "list-append, causal, registers",
    recoversWithin: LOCAL_RECOVERY,
    flags: "-w txn-rw-register --program beyond/list_append.ts " +
      "--node-count 3 --concurrency 2n --rate 100 --check-convergence " +
      "--consistency-models causal-cerone",
    except: ["kill"],
    nodeArguments: ["--consistency", "causal"],
  },
];

interface Mix {
  readonly name: string;
  /** The fault kinds for `--nemesis`. */
  readonly faults: readonly string[];
  readonly flags: string;
}

const network = "--latency 20 --latency-dist exponential --p-loss 0.05 " +
  "--p-duplicate 0.05";

const mixes: readonly Mix[] = [
  { name: "calm", faults: [], flags: "--latency 20" },
  { name: "network", faults: [], flags: network },
  { name: "partition", faults: ["partition"], flags: "--latency 20" },
  { name: "one-way", faults: ["one-way"], flags: "--latency 20" },
  { name: "pause", faults: ["pause"], flags: "--latency 20" },
  { name: "kill", faults: ["kill"], flags: "--latency 20" },
  { name: "members", faults: ["membership"], flags: "--latency 20" },
  {
    name: "clocks",
    faults: ["partition"],
    flags: `${network} --clock-skew 1000`,
  },
  {
    name: "all",
    faults: ["partition", "one-way", "pause", "kill", "membership"],
    flags: `${network} --clock-skew 1000`,
  },
];

/**
 * Flags that make a run long enough to include several faults while still
 * leaving time for operations to succeed.
 */
const COMMON = "--time-limit 20 --nemesis-interval 4";

/**
 * The share of kills that are process crashes. The rest are power failures. The
 * difference matters only to nodes that have a disk.
 */
const CRASH_SHARE = 0.5;

/** One combination of a solution and a mix of faults. */
interface Cell {
  readonly subject: Subject;
  readonly mix: Mix;
}

/** Returns whether a solution tolerates a fault. */
const tolerates = ({ except, hasMembers }: Subject, fault: string): boolean =>
  fault === "membership" ? hasMembers === true : !except?.includes(fault);

function runOf({ subject, mix }: Cell): SimulatedRun {
  const { recoversWithin } = subject;
  const faults = mix.faults.filter((fault) => tolerates(subject, fault));
  const hasDisk = subject.flags.split(" ").includes("--disk");
  return parseRun([
    ...[COMMON, mix.flags, subject.flags].join(" ").split(" "),
    ...(hasDisk && faults.includes("kill")
      ? [`--p-process-crash=${CRASH_SHARE}`]
      : []),
    ...(recoversWithin ? [`--recovers-within=${recoversWithin}`] : []),
    ...(faults.length > 0 ? ["--nemesis", faults.join(",")] : []),
    ...(subject.nodeArguments ? ["--", ...subject.nodeArguments] : []),
  ]);
}

/**
 * Returns every combination of a solution and a mix of faults, except where the
 * mix consists of a single fault that the solution does not tolerate.
 */
function cellsOf(subjects: readonly Subject[]): Cell[] {
  return subjects.flatMap((subject) =>
    mixes.filter(({ name, faults }) =>
      (faults.length !== 1 || tolerates(subject, faults[0])) &&
      (subject.mixes?.includes(name) ?? true)
    ).map((mix) => ({ subject, mix }))
  );
}

export interface SoakOptions {
  /** The total number of runs. */
  readonly seeds: number;
  /** The seed prefix. The seeds are `base/1`, `base/2` and so on. */
  readonly base: string;
  readonly subjects?: readonly Subject[];
  /** The subset of the seeds to run. @default all */
  readonly shard?: Shard;
  /** The file or folder in which to save the verdict counts. @default none */
  readonly results?: string;
}

/**
 * Runs the seeds on all cores and prints each failure with the command that
 * replays it.
 *
 * @returns the exit code: 0 if all runs are valid, 1 if any is invalid, and 2
 * if some verdicts are unknown
 */
export async function soak(
  options: SoakOptions,
  pool: SeedRunner,
): Promise<number> {
  const { seeds, base, subjects: chosen = subjects, shard, results } = options;
  const share = shard ?? { index: 1, count: 1 };
  const cells = cellsOf(chosen);
  const runs = cells.map(runOf);
  const size = sizeOf(seeds, share);
  say(
    `seed base ${base}: ${
      counted(seeds, "seed")
    } over ${cells.length} combinations of solutions ` +
      `and faults${
        shard === undefined
          ? ""
          : `, of which shard ${shard.index} of ${shard.count} runs ${size}`
      }, on ${counted(pool.size, "core")}`,
  );
  function* jobs(): Generator<
    SeedJob & { readonly cell: Cell; readonly number: number }
  > {
    let number = 0;
    for (let i = 0; number < seeds; i++) {
      const cell = cells[i % cells.length];
      const run = runs[i % cells.length];
      const round = Math.floor(i / cells.length);
      if (round % (cell.subject.every ?? 1) > 0) continue;
      if (!inShard(++number, share)) continue;
      yield { number, cell, run: { ...run, seed: `${base}/${number}` } };
    }
  }
  const start = performance.now();
  using progress = new Progress(size);
  const tally = new Tally({
    command: "soak",
    base,
    seeds,
    keepGoing: true,
    rows: chosen.map(({ name }) => name),
    columns: mixes.map(({ name }) => name),
  }, share);
  for await (const [job, verdict] of pool.all(jobs())) {
    progress.ended(verdict.valid === false);
    const { number, cell: { subject, mix } } = job;
    const text = await tally.add(
      number,
      verdict,
      async () =>
        `\n${subject.name}, ${mix.name}:` +
        (await describeSeed(job, verdict, pool)).text,
      [subject.name, mix.name],
    );
    if (text !== undefined) progress.say(text);
  }
  progress.stop();
  say(tally.summary((performance.now() - start) / 1000));
  if (results !== undefined) tally.write(results);
  return tally.exitCode;
}

if (import.meta.main) {
  await runCommand("soak", () => usage(syntax), async (signal) => {
    const options = parseSoakOptions(Deno.args);
    const { seed = freshSeed(), only, ...rest } = options;
    const chosen = named(only ?? "", subjects);
    await using pool = new SeedPool({
      programs: programsOf(chosen),
      timeout: 120,
      signal,
    });
    return await soak({ ...rest, base: seed, subjects: chosen }, pool);
  });
}
