/**
 * Prepares the replay of `--break-at`, which waits for a debugger.
 *
 * @module
 */
import {
  displayPath,
  type SimulatedRun,
  withoutLogs,
} from "@glomers/cluster/options";
import { UsageError } from "@glomers/flags";
import { type SeedJob, type SeedRunner } from "@glomers/search";
import { UnusableProgram } from "@glomers/search/pool";
import { print } from "@glomers/terminal";

/** The port on which Chrome and VS Code look for a program by default. */
export const INSPECT_PORT = 9229;

/** A debugger can run any code, so it must be on the same machine. */
const HOST = "127.0.0.1";

/** The settings of a replay in a debugger. */
export interface DebugSession extends Pick<SeedJob, "breakpoint"> {
  /** The inspector's host and port. */
  readonly address: string;
}

/**
 * Finds the statement that handles a message, and prints how to attach.
 *
 * @param port the inspector's port, or 0 for any free port
 * @throws {UsageError} if the port is unavailable
 * @throws {UnusableProgram} if no node handles the message
 */
export async function prepareDebugging(
  run: SimulatedRun,
  id: number,
  port: number,
  openPool: () => SeedRunner & AsyncDisposable,
): Promise<DebugSession> {
  await using pool = openPool();
  const { breakpoint, explanation } = await pool.run({
    run: withoutLogs(run),
    findsBreakpoint: id,
  });
  if (breakpoint === undefined) {
    throw new UnusableProgram(
      `--break-at: the run did not reach message ${id}. ${
        explanation.join("\n")
      }`,
    );
  }
  const { type, src, dest, site } = breakpoint;
  const free = freePort(port);
  const address = `${HOST}:${free}`;
  const place = site === undefined
    ? "in the simulator, because the message runs none of your code"
    : `at ${displayPath(site.file)}:${site.line}`;
  const configure = free === INSPECT_PORT
    ? ""
    : `, add ${address} under "Configure",`;
  print(
    "stderr",
    `The replay will pause before ${dest} handles message ${id} (${type} ` +
      `from ${src}), ${place}.\n` +
      `  Chrome:  open chrome://inspect${configure} and click "inspect".\n` +
      `  VS Code: start the launch configuration {"name": "glomers", ` +
      `"type": "node", "request": "attach", "port": ${free}}.`,
  );
  return { breakpoint, address };
}

/** @throws {UsageError} if the port is unavailable */
function freePort(port: number): number {
  try {
    using listener = Deno.listen({ hostname: HOST, port });
    return listener.addr.port;
  } catch (error) {
    throw new UsageError(
      `--inspect-port: cannot listen on ${HOST}:${port} (${error}). Choose ` +
        "another port, or 0 for any free port.",
    );
  }
}
