/**
 * Measures the message counts in the README's table, all by one method.
 *
 * @module
 */
import { median } from "@glomers/checkers/history";
import { simulate } from "@glomers/cluster/run";
import { challenges } from "@glomers/cluster/workloads";
import { noTarget, type Row } from "./row.ts";
import { valid } from "./runs.ts";
import { parseRun } from "@glomers/cluster/options";
import { findStage } from "@glomers/exercises";
import { simulatedFlyIoFlags } from "@glomers/search/exercises";

const STAGES = ["1", "2", "3d", "4", "5c", "6c"];
const SEEDS = 11;

export async function* rows(): AsyncGenerator<Row> {
  for (const challenge of challenges.filter(({ id }) => STAGES.includes(id))) {
    const { id, script } = challenge;
    const { default: program } = await import(`../../${script}`);
    const flags = simulatedFlyIoFlags(findStage(id)!.stage);
    const options = parseRun(`${flags} --program ${script}`.split(" "));
    const counts: number[] = [];
    for (let i = 0; i < SEEDS; i++) {
      const result = await simulate(
        { ...options, seed: `bench ${i}` },
        program,
      );
      counts.push(valid(result).net.servers.msgsPerOp ?? NaN);
    }
    yield noTarget({
      area: "messages",
      figure: `${id}: messages`,
      value: median(counts),
      unit: "msgs/op",
      peer: `median of ${SEEDS} seeds`,
    });
  }
}
