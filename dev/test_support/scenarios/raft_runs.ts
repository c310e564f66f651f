/**
 * Simulates lin_kv.ts, or a modified copy of it, with disks.
 *
 * @module
 */
import { linKv } from "@glomers/solutions";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { type Simulation } from "@glomers/cluster/simulation";

export const runOf = (
  program: typeof linKv,
  seed: string,
  flags: string,
): Promise<Simulation> =>
  simulate(
    parseRun([
      "-w",
      "lin-kv",
      "--program",
      "x",
      "--disk",
      "--concurrency",
      "2n",
      "--seed",
      seed,
      ...flags.split(" "),
    ]),
    (node) => program(node),
  );
