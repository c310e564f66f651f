/**
 * A fault that runs the shell commands in GLOMERS_FAULT_BEGIN and
 * GLOMERS_FAULT_END, with a random node's name in $NODE. The commands are not
 * recorded, because they may contain a password. See docs/live_databases.md.
 */
import { spawnSync } from "node:child_process";
import { env } from "node:process";
import { type Nemesis } from "glomers/custom";

const BEGIN = "GLOMERS_FAULT_BEGIN";
const END = "GLOMERS_FAULT_END";
/** The time limit of a command, in ms. Clients wait while it runs. */
const TIMEOUT = 30_000;

function runCommand(variable: string, node: string): void {
  const { status, signal, error } = spawnSync(
    "/bin/sh",
    ["-c", `${env[variable]}`],
    {
      env: { ...env, NODE: node },
      stdio: ["ignore", "ignore", "inherit"],
      timeout: TIMEOUT,
    },
  );
  if (status === 0) return;
  const reason = error?.message ?? signal ?? `status ${status}`;
  throw new Error(`${variable} ended with ${reason} for ${node}`);
}

const shellFault: Nemesis = (cluster, random) => {
  if (!env[BEGIN] || !env[END]) {
    throw new Error(`Set ${BEGIN} and ${END} to shell commands`);
  }
  let affected: string | undefined;

  function recover(): void {
    const node = affected;
    affected = undefined;
    if (node !== undefined) runCommand(END, node);
  }

  return {
    begin() {
      const node = random.pick(cluster.nodeIds);
      return {
        f: "start-shell-fault",
        value: [node],
        apply() {
          affected = node;
          runCommand(BEGIN, node);
        },
      };
    },
    end() {
      if (affected === undefined) return undefined;
      return { f: "stop-shell-fault", value: null, apply: recover };
    },
    // An interrupted run must not leave the fault in place.
    close: recover,
  };
};
export default shellFault;
