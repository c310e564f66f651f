/**
 * Simulates lin_kv.ts, or a modified copy of it, with disks.
 *
 * @module
 */
import type linKv from "../../../beyond/lin_kv.ts";
import { parseRun } from "../../../workbench/cluster/run/run_flags.ts";
import { simulate } from "../../../workbench/cluster/run/run.ts";
import { type Simulation } from "../../../workbench/cluster/run/simulation.ts";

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
