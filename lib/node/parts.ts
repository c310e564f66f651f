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
import { type Owner, type Runtime } from "./runtime.ts";
import { Tasks } from "./tasks.ts";

/**
 * The parts of one node.
 *
 * @internal
 */
export interface Parts {
  /** The node itself. */
  readonly owner: Owner;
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

/**
 * The key of a node's parts. A symbol cannot collide with a subclass's names.
 *
 * @internal
 */
export const PARTS: unique symbol = Symbol("parts");

/**
 * Lets subclasses read `this.parts`. The library never reads that name, so a
 * subclass may also declare or assign it for a purpose of its own.
 */
export function offerPartsByName(prototype: object): void {
  Object.defineProperty(prototype, "parts", {
    configurable: true,
    get(): Parts {
      return this[PARTS];
    },
    set(value: unknown): void {
      Object.defineProperty(this, "parts", {
        value,
        configurable: true,
        enumerable: true,
        writable: true,
      });
    },
  });
}

/**
 * Creates the parts of a node, and connects them.
 *
 * @param isNode distinguishes the cluster's nodes from clients and services
 */
export function createParts(
  node: Owner,
  runtime: Runtime,
  isNode: (id: string) => boolean,
): Parts {
  const commandLine = new CommandLine(runtime.args);
  const outbox = new Outbox(runtime);
  const errors = new ErrorReports(node, runtime);
  const tasks = new Tasks(
    node,
    runtime,
    (error) => errors.report("task", error),
  );
  const external = new ExternalServer();
  const queue: BlockedQueue = new BlockedQueue({
    now: () => node.now(),
    isStarting: () => clients.isHolding,
    isWaiting: () => calls.isWaiting,
  });
  const calls = new Calls(node, runtime, outbox, queue, isNode);
  const clients = new ClientRequests(
    node,
    runtime,
    tasks,
    queue,
    external,
    isNode,
  );
  return {
    owner: node,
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
