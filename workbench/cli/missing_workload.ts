/**
 * Advice for a run that used the default workload by accident.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { basename } from "node:path";
import { quoted } from "@glomers/flags";
import { calledAs } from "@glomers/flags/command";
import { workloadIn } from "@glomers/cluster/options";
import { type Verdict } from "@glomers/search";
import { workloadSpecs } from "@glomers/cluster/workloads";
import { isFile } from "@glomers/cluster/search-path";

/**
 * An explanation of the likely mistake, and a corrected command line that
 * includes `-w` if the workload could be guessed.
 */
export interface WorkloadAdvice {
  readonly hint: string;
  readonly next: string | undefined;
}

/**
 * Returns advice if `-w` is missing and no write or compare-and-set of the
 * default workload, lin-kv, succeeded. Successful reads do not show that the
 * node implements lin-kv, because other workloads also use `read` requests.
 *
 * @param command the command's name, such as `test`
 * @param args its arguments
 * @param program the path of the node program
 */
export function adviseWorkload(
  command: string,
  args: readonly string[],
  program: string,
  run: Pick<Verdict, "valid" | "operations" | "succeeded">,
): WorkloadAdvice | undefined {
  const { valid, operations, succeeded = [] } = run;
  if (workloadIn(args) !== undefined) return undefined;
  if (valid === true || operations === 0) return undefined;
  if (succeeded.some((name) => name !== "read")) return undefined;
  const guess = guessWorkload(program);
  const advice = guess === undefined
    ? `If the node implements another workload, name it with -w: ${
      Object.keys(workloadSpecs).join(", ")
    }.`
    : `The program appears to implement ${guess}; if so, add -w ${guess}.`;
  return {
    hint:
      "-w is missing, so the default workload, lin-kv, was used. The node " +
      `completed none of that workload's writes.\n${advice}`,
    next: guess &&
      `${calledAs(command)} ${quoted(["-w", guess, ...args])}`,
  };
}

/**
 * Guesses which workload a program implements from the contents and the name of
 * its file.
 */
function guessWorkload(program: string): string | undefined {
  const text = isFile(program) ? readFileSync(program, "latin1") : "";
  const fileName = basename(program).replaceAll("_", "-");
  const workloads = Object.values(workloadSpecs);
  const served = workloads.filter(({ name }) =>
    text.includes(`serve("${name}"`)
  );
  const answered = workloads.filter(({ rpcs }) =>
    rpcs.every(({ message }) => text.includes(`${message.type}_ok`))
  );
  const candidates = [served, answered].find((found) => found.length > 0);
  const guess = (candidates ?? workloads)
    .find(({ name }) => fileName.includes(name)) ?? candidates?.[0];
  return guess?.name === "lin-kv" ? undefined : guess?.name;
}
