/**
 * Repeats a run on the tracer if the Python host cannot control it. The decision
 * depends only on the run, so a replay makes the same one.
 *
 * @module
 */
import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { WSL_ADVICE } from "@glomers/common/platform";
import { displayPath } from "@glomers/cluster/options";
import { CAN_TRACE } from "@glomers/cluster/system";
import { warn } from "@glomers/terminal";
import { type SeedJob, type WorkerAnswer } from "../verdict.ts";
import { type SeedProcess } from "./seed_process.ts";

/** The programs for which the fallback has been reported. */
const reported = new Set<string>();

export async function performWithFallback(
  worker: Pick<SeedProcess, "perform">,
  job: SeedJob,
  canTrace: boolean = CAN_TRACE,
): Promise<WorkerAnswer> {
  const { run, storePath } = job;
  if (run.host !== "python") return await worker.perform(job);
  const earlierFiles = filesIn(storePath);
  const answer = await worker.perform(job);
  if (!("needsTracer" in answer)) return answer;
  const problem =
    `The Python host cannot simulate ${displayPath(run.program)}, ` +
    `because ${answer.unusable}.`;
  if (!canTrace) {
    return {
      unusable:
        `${problem} That requires the tracer, which runs only on x86-64 Linux.${WSL_ADVICE}`,
      isUnsupported: true,
    };
  }
  if (!reported.has(run.program)) {
    warn(`${problem} Such runs use the tracer, which is slower.`);
  }
  reported.add(run.program);
  for (const file of filesIn(storePath).difference(earlierFiles)) {
    rmSync(file, { recursive: true });
  }
  return await worker.perform({ ...job, run: { ...run, host: "tracer" } });
}

const filesIn = (folder: string | undefined): Set<string> =>
  new Set(folder ? readdirSync(folder).map((name) => join(folder, name)) : []);
