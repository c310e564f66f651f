/**
 * The parts of a node. Each does one job, and its file can be read alone.
 *
 * @module
 */
import { Calls } from "../rpc/calls.ts";
import { ClientRequests } from "./client_requests.ts";
import { CommandLine } from "./command_line.ts";
import { ErrorReports } from "./error_reports.ts";
import { ExternalServer } from "./external_server.ts";
import { BlockedQueue } from "./late_replies.ts";
import { Outbox } from "./outbox.ts";
import { type Identity, type Runtime } from "./runtime.ts";
import { Tasks } from "./tasks.ts";

/**
 * The parts of one node.
 *
 * @internal
 */
export interface Parts {
  /** The clock, the network and the log, either real or simulated. */
  readonly runtime: Runtime;
  /** The program's flags. */
  readonly commandLine: CommandLine;
  /** The way from a message's body to the network. */
  readonly outbox: Outbox;
  /** The error replies and log lines for exceptions. */
  readonly errors: ErrorReports;
  /** The timers, and the async work that is still running. */
  readonly tasks: Tasks;
  /** The requests that this node has sent, until their replies arrive. */
  readonly calls: Calls;
  /** The clients' requests, which may have to wait or may be too old. */
  readonly clients: ClientRequests;
  /** The setup and teardown of a database behind this node. */
  readonly external: ExternalServer;
}

/** Creates the parts of a node, and connects them. */
export function createParts(node: Identity, runtime: Runtime): Parts {
  const commandLine = new CommandLine(runtime.args);
  const outbox = new Outbox(runtime);
  const errors = new ErrorReports(node, runtime);
  const tasks = new Tasks(runtime, (error) => errors.report("task", error));
  const external = new ExternalServer();
  const queue: BlockedQueue = new BlockedQueue({
    now: () => runtime.now(),
    isStarting: () => clients.isHolding,
    isWaiting: () => calls.isWaiting,
  });
  const calls = new Calls(node, runtime, outbox, queue);
  const clients = new ClientRequests(node, runtime, tasks, queue, external);
  return {
    runtime,
    commandLine,
    outbox,
    errors,
    tasks,
    calls,
    clients,
    external,
  };
}
