/**
 * Compares `sweep` with `simulate --seeds` on the same runs.
 *
 * @module
 */
import { INSTALLATION } from "@glomers/bundles/installation";
import { type Row } from "../../row.ts";
import { type Invocation, measure, measureInTurns } from "../measure.ts";
import { ratio } from "../ratios.ts";

const MAX_RATIO = 1.3;
const ROUNDS = 3;

const CASES = [
  [
    "five runs of 3e",
    "broadcast.ts",
    "-w broadcast --node-count 25 --rate 100 --latency 100 --time-limit 20 --seeds 5",
  ],
  [
    "300 short runs of Kafka",
    "kafka.ts",
    "-w kafka --rate 100 --time-limit 2 --seeds 300",
  ],
  [
    "20 long, invalid runs of transactions",
    "txn.ts",
    "-w txn-rw-register --node-count 2 --rate 1000 --time-limit 20 --seeds 20",
  ],
] as const;

export function* rows(): Generator<Row> {
  for (const [work, script, flags] of CASES) {
    const commands = ["sweep", "simulate --keep-going"].map((
      name,
    ): Invocation => ({
      argv: [
        `${INSTALLATION}run.sh`,
        ...`${name} ${flags} --seed bench --timing maelstrom`.split(" "),
        `--program=${INSTALLATION}${script}`,
      ],
      codes: [0, 1],
    }));
    measure(commands[0]); // Build the bundles.
    const [ours, theirs] = measureInTurns(ROUNDS, commands);
    const comparison = { area: "sweep", work, ours, other: "simulate", theirs };
    yield ratio("seconds", comparison, MAX_RATIO);
    yield ratio("megabytes", comparison, MAX_RATIO);
  }
}
