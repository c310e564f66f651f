/**
 * Runs the benchmarks and prints each result as it arrives.
 *
 * `deno task bench` runs every area and writes docs/data/results.md. If areas
 * are named, it runs only those and writes no file.
 *
 * @module
 */
import { cpus } from "node:os";
import { runCommand } from "../workbench/cli/command.ts";
import { Arguments, type Command, usage } from "../workbench/run/arguments.ts";
import { toggle, UsageError } from "../checkers/util/flags.ts";
import { RunError } from "../workbench/cluster/nodes/node_host.ts";
import { linesOf } from "../checkers/util/lines.ts";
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
  takesWords: true,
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

const columns = ["", "figure", "value", "target", "held against"];

function cells({ figure, value, unit, target, peer, pass }: Row) {
  const verdict = target === "-" ? "" : pass ? "pass" : "MISS";
  const digits = Math.abs(value) >= 100 ? 0 : Math.abs(value) >= 10 ? 1 : 2;
  const shown = `${Number(value.toFixed(digits)).toLocaleString("en")} ${unit}`;
  return [verdict, figure, shown.trim(), target, peer];
}

function table(rows: readonly Row[]): string {
  return [columns, columns.map(() => "---"), ...rows.map(cells)]
    .map((row) => row.map((cell) => cell === "own target" ? "" : cell))
    .map((row) => `| ${row.join(" | ")} |`).join("\n");
}

function markdown(rows: readonly Row[], seconds: number): string {
  const tables = [...Map.groupBy(rows, ({ area }) => area)].map((
    [area, rows],
  ) => `## ${area}\n\n${table(rows)}`);
  const missed = rows.filter((row) => !row.pass);
  return `# Results, measured

Written by \`deno task bench\`, in \
${Math.round(seconds / 60)} minutes, on ${cpus().length} cores of \
${cpus()[0]?.model ?? "an unknown processor"}, ${Deno.build.os}, Deno \
${Deno.version.deno}. ${rows.length} figures, ${missed.length} missed.

Counts of messages come from runs under virtual time and are exact. Times depend
on the machine and on what else it does. [Results](../results.md)
explains those that miss their target. Targets without a source are our own.

${tables.join("\n\n")}

## Sources

What others have measured on Maelstrom with fly.io's command. The figures are
their own unless a row says otherwise. The tables above refer to them by name.

${sources()}

fly.io itself asks for less than 30 msgs/op, a median below 400 ms and a maximum
below 600 ms in [3d](https://fly.io/dist-sys/3d/), and for less than 20 msgs/op,
1 s and 2 s in [3e](https://fly.io/dist-sys/3e/). It gives no figures for the
other challenges.
`;
}

/**
 * Runs an area in its own process, so that other areas do not affect its
 * memory.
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
  if (code !== 0) throw new RunError(`the bench of ${area} failed: see above`);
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
  const start = performance.now();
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
  console.log(`\n${rows.length} figures, ${missed} missed`);
  if (given.length === 0) {
    const path = new URL("../docs/data/results.md", import.meta.url);
    const seconds = (performance.now() - start) / 1000;
    Deno.writeTextFileSync(path, markdown(rows, seconds));
    console.log("written to docs/data/results.md");
  }
  return 0;
}

if (import.meta.main) await runCommand("bench", help, main);
