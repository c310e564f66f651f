/**
 * Runs fly.io's commands on Maelstrom, and rewrites the rows of maelstrom.csv
 * whose stage and node match a pattern. To add a run, add a row with those two
 * cells first. A row takes about 45 seconds, and needs an idle machine.
 *
 * @module
 */
import { resolve } from "node:path";
import { findStage } from "@glomers/exercises";
import { flyIoFlags } from "@glomers/search/exercises";
import { runMaelstrom } from "@glomers/store/maelstrom";
import { folderWith } from "@glomers/test-support/system";
import { commandOf, readTable, writeRow } from "./table.ts";

const [maelstrom, pattern = ""] = Deno.args;
if (maelstrom === undefined) {
  console.error(
    "Usage: deno task tool dev/tools/reference/record.ts MAELSTROM [PATTERN]",
  );
  Deno.exit(2);
}

for (const [index, { stage, node }] of readTable().entries()) {
  if (!new RegExp(pattern).test(`${stage} ${node}`)) continue;
  using folder = folderWith({});
  const flags = flyIoFlags(findStage(stage)!.stage)!.split(" ");
  const { valid, explanation, operations, msgsPerOp, median, max } =
    await runMaelstrom(
      resolve(maelstrom),
      [...flags, "--bin", ...commandOf(node, folder.path)],
      folder.path,
    );
  console.log(`${stage} ${node}: ${valid}`, ...explanation);
  if (valid === "unknown") {
    console.error("That run has no verdict, so its row is unchanged.");
    Deno.exitCode = 1;
    continue;
  }
  const stable = flags.includes("broadcast") && { median, max };
  writeRow(index, { stage, node, valid, operations, msgsPerOp, ...stable });
}
