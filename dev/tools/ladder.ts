/**
 * `deno task dev ladder` measures the cost of each consistency setting of
 * beyond/list_append.ts. It also checks that each setting satisfies its model
 * and violates the next stronger model. The results go to docs/data/ladder.md.
 *
 * @module
 */
import { listAppend } from "@glomers/solutions";
import { number } from "@glomers/flags";
import { Arguments, type Command } from "@glomers/flags/command";
import { seedPrefixFlag } from "./table_flags.ts";
import {
  commandOnPage,
  parseRun,
  type SimulatedRun,
} from "@glomers/cluster/options";
import { Progress } from "@glomers/terminal/streams";
import { type Answer, TestCluster } from "@glomers/cluster/testing";
import { jobsFlags } from "@glomers/search/pool";
import { type Seeds, type Verdict } from "@glomers/search";
import { formatNumber } from "@glomers/search/sweep";
import { type SweepSettings, sweepWith } from "./sweeps.ts";
import { measuredAt } from "./measured_at.ts";
import { runSeries, runTool, Series } from "./series.ts";
import { writePage } from "./write_page.ts";

const commandFlags = {
  "seeds": number("count", {
    value: "N",
    help: "runs per model and workload",
    default: 1000,
  }),
  "seed": seedPrefixFlag("ladder"),
  ...jobsFlags,
};

/** The command line. */
export const syntax: Command = {
  name: "ladder",
  synopsis: "[--seeds N] [--seed BASE]",
  description:
    "Measures the cost of each consistency model and checks that the " +
    "solution satisfies that model but not the next stronger one.",
  flags: commandFlags,
};

/** Parses the arguments. Throws a `UsageError` if they are invalid. */
export function parseLadderOptions(args: readonly string[]) {
  return new Arguments(args, syntax).values(commandFlags);
}

/**
 * The consistency models from weakest to strongest, each with its name in the
 * solution and its name in the checkers.
 */
const models = [
  ["read-uncommitted", "read-uncommitted"],
  ["read-committed", "read-committed"],
  ["monotonic-atomic-view", "monotonic-atomic-view"],
  ["causal", "causal-cerone"],
  ["snapshot-isolation", "snapshot-isolation"],
  ["serializable", "serializable"],
  ["strict-serializable", "strict-serializable"],
] as const;

type Workload = "txn-rw-register" | "txn-list-append";
const workloads: readonly Workload[] = ["txn-rw-register", "txn-list-append"];

/** The expected guarantees of one consistency setting under one workload. */
export interface Claim {
  readonly workload: Workload;
  /** The value of `--consistency`. */
  readonly rung: string;
  /**
   * The strongest model that the setting satisfies, as the checkers name it.
   */
  readonly satisfiedModel: string;
  /**
   * The next stronger model, which the setting violates. Undefined for the
   * strongest model.
   */
  readonly violatedModel?: string;
}

/**
 * The model that a setting satisfies on lists, if it is stronger than the model
 * that the setting satisfies on registers. Lists can have stronger guarantees
 * because the solution applies appends in the same order on every node.
 */
const listModels: Readonly<Record<string, string>> = {
  "read-uncommitted": "monotonic-atomic-view",
  "read-committed": "monotonic-atomic-view",
  "causal": "snapshot-isolation",
};

export const claims: readonly Claim[] = workloads.flatMap((workload) =>
  models.map(([rung]) => {
    const kept = workload === "txn-list-append"
      ? listModels[rung] ?? rung
      : rung;
    const place = models.findIndex(([model]) => model === kept);
    return {
      workload,
      rung,
      satisfiedModel: models[place][1],
      violatedModel: models[place + 1]?.[1],
    };
  })
);

const isBelowSnapshotIsolation = ({ rung }: Claim) =>
  models.findIndex(([model]) => model === rung) <
    models.findIndex(([model]) => model === "snapshot-isolation");

/**
 * Returns a run that checks a claim's consistency setting against `model`,
 * under every fault that the setting tolerates.
 */
export function runOf(claim: Claim, model: string, seed: string): SimulatedRun {
  const { workload, rung } = claim;
  const faults = isBelowSnapshotIsolation(claim)
    ? "partition,pause"
    : "partition,pause,kill";
  return parseRun([
    ...`-w ${workload} --program beyond/list_append.ts`.split(" "),
    ..."--node-count 3 --concurrency 2n --rate 100 --time-limit 20".split(" "),
    ..."--latency 20 --latency-dist exponential".split(" "),
    ..."--p-loss 0.05 --p-duplicate 0.05 --clock-skew 1000".split(" "),
    ...`--nemesis ${faults} --nemesis-interval 4`
      .split(" "),
    "--consistency-models",
    model,
    "--seed",
    seed,
    "--",
    "--consistency",
    rung,
  ]);
}

// ---------------------------------------------------------------------- costs

const latencies = [0, 10, 100] as const;
const COST_SEEDS = 3;

/** Sweeps the models at one latency, and returns the cells of each model. */
async function costsAt(
  workload: Workload,
  latency: number,
  settings: SweepSettings,
): Promise<string[]> {
  const seconds = 10;
  const rate = 1000;
  // Each client waits for its reply, so higher latency needs more clients to
  // reach the target request rate.
  const clients = Math.max(2, Math.ceil(rate * latency * 10 / 1000 / 2));
  const { rows } = await sweepWith(
    `-w ${workload} --program beyond/list_append.ts --node-count 2 ` +
      `--concurrency ${clients}n --rate ${rate} --time-limit ${seconds} --latency ${latency} ` +
      "--consistency-models read-uncommitted " +
      "--delivery independent " + // A fast reply may overtake a slow message.
      `--vary model=${models.map(([rung]) => rung)} -- --consistency {model}`,
    settings,
  );
  return rows.map(({ figures, problems: [problem], runs }) => {
    if (problem) throw new Error(`${problem.text}\n${problem.replay}`);
    for (const { operations = 0, figures, replay } of runs) {
      if (operations * figures!.ok >= 0.95 * rate * seconds) continue;
      throw new Error(`Too few transactions succeeded in ${replay}`);
    }
    return [figures.msgs_per_op, figures.latency_median_ms]
      .map((spread) => formatNumber(spread!.median)).join(" | ");
  });
}

/**
 * Returns the fraction of transactions that a node answers within a second
 * while it is partitioned from its peers. If `isWithoutLinKv` is set, the node
 * cannot reach lin-kv either.
 */
export async function answered(
  { workload, rung }: Claim,
  isWithoutLinKv: boolean,
): Promise<number> {
  const cluster = new TestCluster(listAppend, {
    nodes: 3,
    latency: 10,
    args: ["--consistency", rung],
  });
  await cluster.ready();
  await cluster.pass(1000);
  cluster.partition(["n0"], ["n1", "n2", ...isWithoutLinKv ? ["lin-kv"] : []]);
  const write = workload === "txn-list-append" ? "append" : "w";
  const answers: Answer[] = [];
  for (let i = 0; i < 100; i++) {
    const txn = [["r", i % 5, null], ...i % 2 ? [[write, i % 3, i]] : []];
    answers.push(cluster.request("n0", { type: "txn", txn }));
    await cluster.pass(50);
  }
  await cluster.pass(1000);
  const good = answers.filter(({ replies }) => replies[0]?.type === "txn_ok");
  return good.length / answers.length;
}

// ------------------------------------------------------------------- the page

interface ClaimResult {
  valid: number;
  seeds: number;
  /**
   * The number of seeds that were checked against the stronger model, up to and
   * including the first that violated it.
   */
  tried: number;
  rejected?: { readonly run: SimulatedRun; readonly verdict: Verdict };
}

const percent = (share: number) => `${Math.round(100 * share)}%`;

async function costTable(
  workload: Workload,
  settings: SweepSettings,
): Promise<string> {
  const costs: string[][] = [];
  for (const ms of latencies) costs.push(await costsAt(workload, ms, settings));
  const rows: string[] = [];
  const own = claims.filter((claim) => claim.workload === workload);
  for (const [i, claim] of own.entries()) {
    const cells = costs.map((column) => column[i]);
    const shares = [await answered(claim, false), await answered(claim, true)];
    rows.push(
      `| ${claim.rung} | ${cells.join(" | ")} | ` +
        `${shares.map(percent).join(" | ")} |`,
    );
  }
  const heads = latencies.map((ms) => `msgs/op, ${ms} ms | median`).join(" | ");
  return [
    `| model | ${heads} | without peers | without lin-kv too |`,
    `| --- |${" --: |".repeat(2 * latencies.length + 2)}`,
    ...rows,
  ].join("\n");
}

function proofTable(
  found: ReadonlyMap<Claim, ClaimResult>,
  workload: Workload,
) {
  const rows = [...found].filter(([claim]) => claim.workload === workload)
    .map(
      (
        [
          { rung, satisfiedModel, violatedModel },
          { valid, seeds, tried, rejected },
        ],
      ) => {
        const passed = valid === seeds
          ? `${seeds}`
          : `**${valid} of ${seeds}**`;
        const violation = violatedModel === undefined
          ? "-"
          : rejected === undefined
          ? `**no violation in ${tried} seeds**`
          : `${violatedModel}: ${rejected.verdict.kinds[0]}, seed ${tried}`;
        return `| ${rung} | ${satisfiedModel} | ${passed} | ${violation} |`;
      },
    );
  return [
    "| setting | checked against | valid seeds | violation of the next model |",
    "| --- | --- | --: | --- |",
    ...rows,
  ].join("\n");
}

function examples(found: ReadonlyMap<Claim, ClaimResult>): string {
  return [...found].flatMap((
    [{ rung, workload, violatedModel }, { rejected }],
  ) =>
    rejected === undefined ? [] : [
      `### ${rung} is weaker than ${violatedModel} (${workload})`,
      "",
      `![Anomaly: ${
        rejected.verdict.kinds[0]
      }](../pictures/ladder_${workload}_${rung}.png)`,
      "",
      "```sh",
      commandOnPage(rejected.run),
      "```",
      "",
    ]
  ).join("\n");
}

async function pageOf(
  found: ReadonlyMap<Claim, ClaimResult>,
  settings: SweepSettings,
): Promise<string> {
  return `# Consistency models: measurements

This page compares the [consistency models](../beyond.md#consistency-models) of
\`beyond/list_append.ts\`. It was generated by \`./run.sh ladder\` at ${measuredAt()},
with the seed prefix \`${settings.seed}\`.

## Cost

Two simulated nodes receive 1,000 transactions per second for 10 seconds. The
tables show messages per operation and the median transaction latency in ms, at
network latencies of 0, 10 and 100 ms. There are 4 clients at 0 ms, and otherwise
as many as the rate requires. Each figure is the median of ${settings.seeds} seeds.

The last two columns come from a cluster of three nodes. They show the percentage
of transactions that one node answers within a second while it is partitioned from
its peers, and while it cannot reach lin-kv either. Half of these transactions include a write.

**Registers**

${await costTable("txn-rw-register", settings)}

**Lists**

${await costTable("txn-list-append", settings)}

## Verification

Three nodes run under partitions, pauses, message loss, duplication and clock skew.
Snapshot isolation and the stronger models are also tested with kills. The last
column shows that each setting is weaker than the next model. It names that model,
an anomaly that the model forbids, and the first seed that produced the anomaly.

**Registers**

${proofTable(found, "txn-rw-register")}

**Lists**

All nodes must [apply appends in the same order](../beyond.md#ordering-appends), so some settings
satisfy a stronger model than the one requested.

${proofTable(found, "txn-list-append")}

## Example anomalies

Each example shows the picture from the run's report and the command that
reproduces the run. The verdict is "invalid", as expected. \`deno task pictures\`
redraws the pictures.

${examples(found)}`;
}

/** Searches for the first seed that violates the next stronger model. */
async function findViolation(
  claim: Claim,
  base: string,
  seeds: number,
  pool: Seeds,
): Promise<Pick<ClaimResult, "tried" | "rejected">> {
  const { violatedModel } = claim;
  if (violatedModel === undefined) return { tried: 0 };
  const series = new Series({ run: runOf(claim, violatedModel, base) }, base);
  await runSeries([series], pool, { seeds, maxFailures: 1 });
  const index = series.results.findIndex(([, { valid }]) => valid === false);
  if (index < 0) return { tried: seeds };
  const [run, verdict] = series.results[index];
  return { tried: index + 1, rejected: { run, verdict } };
}

async function ladder(
  { seeds, seed: base, jobs }: ReturnType<typeof parseLadderOptions>,
  pool: Seeds,
  signal: AbortSignal,
): Promise<boolean> {
  const satisfied = claims.map((claim) =>
    new Series({ run: runOf(claim, claim.satisfiedModel, base) }, base)
  );
  const progress = new Progress(claims.length * seeds);
  await runSeries(satisfied, pool, {
    seeds,
    ended: (valid) => progress.ended(valid),
  });
  progress.stop();
  const found = new Map<Claim, ClaimResult>();
  for (const [i, claim] of claims.entries()) {
    const valid = satisfied[i].withVerdict(true).length;
    const violation = await findViolation(claim, base, seeds, pool);
    found.set(claim, { valid, seeds, ...violation });
  }
  const settings = {
    seed: base,
    seeds: Math.min(seeds, COST_SEEDS),
    jobs,
    signal,
  };
  writePage("ladder.md", await pageOf(found, settings));
  console.log("written to docs/data/ladder.md");
  return [...found].every((
    [{ violatedModel }, { valid, seeds, rejected }],
  ) =>
    valid === seeds && (violatedModel === undefined || rejected !== undefined)
  );
}

if (import.meta.main) {
  await runTool(syntax, () => {
    const options = parseLadderOptions(Deno.args);
    return {
      size: options.jobs,
      programs: ["beyond/list_append.ts"],
      timeout: 120,
      run: async (pool, signal) => await ladder(options, pool, signal) ? 0 : 1,
    };
  });
}
