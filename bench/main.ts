/**
 * Runs the benchmarks and prints each result as it arrives.
 *
 * The benchmarks are grouped into areas, such as `broadcast`. `deno task bench`
 * runs every area and writes docs/data/results.md. If the command line lists
 * areas, it runs only those areas and writes no file.
 *
 * @module
 */
import { cpus } from "node:os";
import { runCommand } from "../workbench/cli/command.ts";
import { Arguments, type Command, usage } from "../workbench/run/arguments.ts";
import { toggle, UsageError } from "../checkers/util/flags.ts";
import { RunError } from "../workbench/cluster/nodes/node_host.ts";
import { linesOf } from "../checkers/util/lines.ts";
import { markdown as markdownTable } from "../workbench/store/table.ts";
import { measuredAt } from "../tools/measured_at.ts";
import { documented } from "./documented.ts";
import { type Row } from "./row.ts";
import { sources } from "./sources.ts";

const commandFlags = {
  "json": toggle("print rows as JSON, for the parent process"),
};

/** The syntax of the command. */
export const syntax: Command = {
  name: "bench",
  synopsis: "[AREA ...]",
  description: "Runs the benchmarks, and compares each figure with its target.",
  flags: {},
  hidden: commandFlags,
  takesPositionals: true,
};

/**
 * Parses the command line.
 *
 * @throws {UsageError} if it is invalid
 */
export function parseBenchOptions(args: readonly string[]) {
  const given = new Arguments(args, syntax);
  return { ...given.values(commandFlags), areas: given.words };
}

/** The benchmark areas. Each one is imported only when it runs. */
const areas: Record<
  string,
  () => Promise<{ rows(): AsyncIterable<Row> | Iterable<Row> }>
> = {
  broadcast: () => import("./broadcast.ts"),
  counter: () => import("./counter.ts"),
  kafka: () => import("./kafka.ts"),
  txn: () => import("./txn.ts"),
  raft: () => import("./raft.ts"),
  library: () => import("./library.ts"),
  network: () => import("./network.ts"),
  simulation: () => import("./simulation.ts"),
  modules: () => import("./modules.ts"),
  tracer: () => import("./tracer.ts"),
  memory: () => import("./memory.ts"),
  txn_checker: () => import("./checkers/txn_checker.ts"),
  txn_oracle: () => import("./checkers/txn_oracle.ts"),
  kafka_checker: () => import("./checkers/kafka_checker.ts"),
  linearizable: () => import("./checkers/linearizable.ts"),
  linearizability_oracle: () => import("./checkers/linearizability_oracle.ts"),
  histories: () => import("./checkers/histories.ts"),
  report: () => import("./report.ts"),
  lab: () => import("./lab.ts"),
};

function cells({ figure, value, unit, target, peer, pass }: Row) {
  const verdict = target === "-" ? "" : pass ? "pass" : "MISS";
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
  const shown = `${Number(value.toFixed(digits)).toLocaleString("en")} ${unit}`;
  return [verdict, figure, shown.trim(), target, peer];
}

function markdown(rows: readonly Row[]): string {
  const tables = Object.entries(documented).map(([heading, selections]) => {
    const lines = selections.flatMap(([area, figure, label]) => {
      const row = rows.find((row) =>
        row.area === area && figure.test(row.figure)
      );
      if (row === undefined) {
        console.error(
          `bench/documented.ts: ${figure} matches no row of ${area}`,
        );
        return [];
      }
      const [, , value, target] = cells(row);
      return [[label, value, row.pass ? target : `${target} (missed)`]];
    });
    const table = markdownTable(["figure", "value", "target"], lines);
    return `## ${heading}\n\n${table}`;
  });
  const machine = `${cpus().length} cores of ` +
    `${cpus()[0]?.model ?? "an unknown processor"} ` +
    `(${Deno.build.os}, Deno ${Deno.version.deno})`;
  return `# Benchmark figures

These figures were measured by \`./run.sh bench\` at ${measuredAt()}, on
${machine}. The command prints several hundred more figures, and
\`./run.sh bench AREA\` runs a single area, such as \`broadcast\`.

Unless a row says otherwise, message counts and stable latencies come from
simulation and are therefore reproducible. Other timings depend on the machine and its
load. The targets are the project's own, and
[Results](../results.md#missed-targets) explains the missed targets.

${tables.join("\n\n")}

## Sources

Other authors measured these figures on Maelstrom with fly.io's commands, unless a
row says otherwise.

${sources()}
`;
}

/**
 * Runs the benchmarks of one area in a separate process, so that other areas do
 * not affect its memory measurements.
 */
async function* measure(
  area: string,
  signal: AbortSignal,
): AsyncGenerator<Row> {
  const process = new Deno.Command(Deno.execPath(), {
    args: ["run", "--allow-all", import.meta.filename ?? "", "--json", area],
    stdout: "piped",
    stderr: "inherit",
    signal,
  }).spawn();
  for await (const line of linesOf(process.stdout)) {
    yield JSON.parse(line);
  }
  const { code } = await process.status;
  if (code !== 0) {
    throw new RunError(`the ${area} benchmark failed; see the error above`);
  }
}

const names = Object.keys(areas).join(", ");

const help = () => `${usage(syntax)}\n\nAreas: ${names}`;

async function main(signal: AbortSignal): Promise<number> {
  const { areas: given, json } = parseBenchOptions(Deno.args);
  const unknown = given.find((area) => !Object.hasOwn(areas, area));
  if (unknown !== undefined) {
    throw new UsageError(`unknown benchmark ${unknown}; choose from ${names}`);
  }
  const wanted = given.length > 0 ? given : Object.keys(areas);
  if (json) {
    signal.addEventListener("abort", () => Deno.exit(1));
    for (const area of wanted) {
      const { rows } = await areas[area]();
      for await (const row of rows()) console.log(JSON.stringify(row));
    }
    return 0;
  }
  const rows: Row[] = [];
  for (const area of wanted) {
    for await (const row of measure(area, signal)) {
      rows.push(row);
      const [verdict, figure, value, target, peer] = cells(row);
      console.log(
        `${verdict.padEnd(5)} ${area}: ${figure}: ${value}` +
          (target === "-" ? "" : `, target ${target}`) + ` (${peer})`,
      );
    }
  }
  const missed = rows.filter((row) => !row.pass).length;
  console.log(`\n${rows.length} figures, ${missed} missed their targets`);
  if (given.length === 0) {
    const path = new URL("../docs/data/results.md", import.meta.url);
    Deno.writeTextFileSync(path, markdown(rows));
    console.log("written to docs/data/results.md");
  }
  return 0;
}

if (import.meta.main) await runCommand("bench", help, main);
