/**
 * The results of ordinary answers on Maelstrom itself, with a row for each run.
 * No cell contains a comma or a quote.
 *
 * @module
 */
import { execFileSync } from "node:child_process";
import { join, resolve } from "node:path";
import { INSTALLATION } from "@glomers/bundles/installation";

const TABLE = new URL("maelstrom.csv", import.meta.url);

export interface ReferenceRun {
  readonly stage: string;
  /** The path of the program in the project, followed by its arguments. */
  readonly node: string;
  /** Maelstrom's verdict, which does not include fly.io's limits. */
  readonly valid: boolean;
  readonly operations?: number;
  readonly msgsPerOp?: number;
  /** The stable latencies of broadcast, in ms. */
  readonly median?: number;
  readonly max?: number;
}

const readLines = (): string[] =>
  Deno.readTextFileSync(TABLE).trimEnd().split("\n");

export function readTable(): ReferenceRun[] {
  return readLines().slice(1).map((line) => {
    const [stage, node, valid, ...cells] = line.split(",");
    const [operations, msgsPerOp, median, max] = cells.map((cell) =>
      cell === "" ? undefined : Number(cell)
    );
    return {
      stage,
      node,
      valid: valid === "true",
      operations,
      msgsPerOp,
      median,
      max,
    };
  });
}

export function writeRow(index: number, run: ReferenceRun): void {
  const { stage, node, valid, operations, msgsPerOp, median, max } = run;
  const cells = [
    stage,
    node,
    valid,
    operations,
    msgsPerOp?.toFixed(2),
    median,
    max,
  ];
  Deno.writeTextFileSync(
    TABLE,
    `${readLines().with(index + 1, cells.join()).join("\n")}\n`,
  );
}

/** Returns a node's executable and arguments. A Go program is built in `folder`. */
export function commandOf(node: string, folder: string): string[] {
  const [path, ...args] = node.split(" ");
  const source = resolve(INSTALLATION, path);
  if (!path.endsWith(".go")) return [source, ...args];
  const executable = join(folder, "node");
  execFileSync("go", ["build", "-o", executable, source]);
  return [executable, ...args];
}
