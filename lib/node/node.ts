/**
 * The `Node` class that a program receives. It inherits the handling of
 * messages from `core.ts`. This file is the reference for its other members,
 * which pass their work on to the parts that `parts.ts` lists.
 *
 * @module
 */
import { type OptionRange } from "./command_line.ts";
import { NodeCore } from "./core.ts";
import { type Disk } from "./disk.ts";
import { KV } from "../rpc/kv.ts";
import { outgoingRequest } from "./legacy.ts";
import {
  type Body,
  message,
  type OutgoingRequest,
} from "../protocol/messages.ts";
import { nodeDisk } from "./node_disk.ts";
import { PARTS } from "./parts.ts";
import { Retry, retryWithBackoff } from "../rpc/retry.ts";
import {
  type RetryOptions,
  type RpcClient,
  type RpcOptions,
} from "../rpc/rpc.ts";
import { type Timer } from "./runtime.ts";
import { integer } from "../protocol/shapes.ts";

/**
 * A function that sets up a node by registering handlers and starting timers.
 */
export type Program = (node: Node) => void;

const timestampRequest = message("ts", {}, { ts: integer });

/**
 * One node of a cluster. {@linkcode NodeCore} describes the members that
 * receive and send messages.
 *
 * @example
 * ```ts
 * import { integer, message, type Node } from "glomers";
 *
 * const heartbeat = message("heartbeat", { beat: integer });
 *
 * export default function program(node: Node): void {
 *   let beat = 0;
 *   node.on(heartbeat, ({ beat }, { src }) => node.log(`${src}: ${beat}`));
 *   node.every(1000, () => {
 *     beat++;
 *     for (const peer of node.peers) node.send(peer, heartbeat({ beat }));
 *   });
 * }
 * ```
 */
export class Node extends NodeCore implements RpcClient {
  // -------------------------------------------------------- calls and services

  /** The linearizable key-value store. */
  readonly linKv: KV = new KV(this, "lin-kv");
  /** The sequentially consistent key-value store, whose reads may be stale. */
  readonly seqKv: KV = new KV(this, "seq-kv");
  /**
   * The eventually consistent key-value store, in which the last writer wins.
   */
  readonly lwwKv: KV = new KV(this, "lww-kv");
  readonly #timestamps = new Retry(this);

  /**
   * Sends a request and waits for its reply. The request's message type must
   * declare a reply. If the request is a plain object with a `type`, the reply
   * is not validated.
   *
   * @throws {RpcError} the error in the reply, {@linkcode ErrorCode.timeout} if
   * no reply arrives, or {@linkcode ErrorCode.crash} if the reply does not have
   * the declared shape
   * @throws {TypeError} if `dest` is not a string, for example because it is
   * the `undefined` result of picking from an empty list
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { message, string } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const name = message("name", {}, { id: string });
   * const cluster = new TestCluster((node) => {
   *   node.on(name, () => ({ type: "name_ok", id: node.id }));
   *   node.onInit(async () => {
   *     assert.equal((await node.rpc("n1", name())).id, "n1");
   *   });
   * }, { nodes: 2 });
   * await cluster.ready();
   * ```
   */
  rpc<R extends Body = Body>(
    dest: string,
    request: OutgoingRequest<R> | Body,
    options?: RpcOptions,
  ): Promise<NoInfer<R>>;
  rpc(
    dest: string,
    message: OutgoingRequest<Body> | Body,
    options: RpcOptions = {},
  ): Promise<Body> {
    return this[PARTS].calls.call(dest, outgoingRequest(message), options);
  }

  /**
   * Sends a request like {@linkcode rpc} and retries with exponential backoff
   * and jitter until a reply arrives.
   *
   * An attempt that timed out may still take effect, even after later requests.
   * Retrying is therefore safe for a read, for adding to a set, and for a request
   * whose ID or version the receiver checks. It is not safe for an increment or
   * for overwriting a value.
   *
   * @throws {RpcError} any definite error other than
   * {@linkcode ErrorCode.temporarilyUnavailable}
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { message } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const ping = message("ping", {}, {});
   * let answers = 0;
   * const cluster = new TestCluster((node) => {
   *   node.on(ping, () => ({ type: "ping_ok" }));
   *   node.onInit(() => void node.retry("n1", ping()).then(() => answers++));
   * }, { nodes: 2, pLoss: 0.5 });
   * await cluster.pass(60_000);
   * assert.equal(answers, 2);
   * ```
   */
  retry<R extends Body = Body>(
    dest: string,
    request: OutgoingRequest<R> | Body,
    options?: RetryOptions,
  ): Promise<NoInfer<R>>;
  retry(
    dest: string,
    message: OutgoingRequest<Body> | Body,
    options: RetryOptions = {},
  ): Promise<Body> {
    return retryWithBackoff(this, dest, message, options);
  }

  /**
   * Fetches a timestamp from the `lin-tso` service. It is greater than every
   * timestamp that the service issued before.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) =>
   *   node.onInit(async () => {
   *     const before = await node.timestamp();
   *     assert.ok(await node.timestamp() > before);
   *   })
   * );
   * await cluster.ready();
   * ```
   */
  async timestamp(options?: RpcOptions): Promise<number> {
    const ask = (once: RpcOptions) =>
      this.rpc("lin-tso", timestampRequest(), once);
    const { ts } = await this.#timestamps.ask(ask, options);
    return ts;
  }

  // ------------------------------------------------------- time and randomness

  /**
   * Returns the time on the node's clock, in ms. Use it only to measure
   * durations. The clock may jump, so it cannot be used to order events.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) =>
   *   node.onInit(async () => {
   *     const start = node.now();
   *     await node.sleep(100);
   *     assert.equal(node.now() - start, 100);
   *   })
   * );
   * await cluster.ready();
   * ```
   */
  now(): number {
    return this[PARTS].runtime.now();
  }

  /**
   * Returns a random number in [0, 1).
   *
   * @example
   * ```ts
   * import { type Node } from "glomers";
   *
   * // Returns between 0.5 and 1.5 times `ms`.
   * export const jittered = (node: Node, ms: number): number =>
   *   ms * (0.5 + node.random());
   * ```
   */
  random(): number {
    return this[PARTS].runtime.random();
  }

  /**
   * Returns a random element of an array.
   *
   * @example
   * ```ts
   * import { message, type Node } from "glomers";
   *
   * const gossip = message("gossip", {});
   *
   * export default function program(node: Node): void {
   *   node.every(100, () => node.send(node.pick(node.ids), gossip()));
   * }
   * ```
   */
  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.random() * items.length)];
  }

  /**
   * Resolves after about `ms` milliseconds, or rejects as soon as the signal is
   * aborted.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) => node.onInit(() => node.sleep(250)));
   * await cluster.ready();
   * assert.equal(cluster.now(), 250);
   * ```
   */
  sleep(ms: number, signal?: AbortSignal): Promise<void> {
    return this[PARTS].tasks.sleep(ms, signal);
  }

  /**
   * Runs a task once, after about `ms` milliseconds. If it throws, the error is
   * logged.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * let isOver = false;
   * const cluster = new TestCluster((node) => {
   *   node.after(100, () => void (isOver = true));
   * });
   * await cluster.pass(99);
   * assert.equal(isOver, false);
   * await cluster.pass(1);
   * assert.equal(isOver, true);
   * ```
   */
  after(ms: number, task: () => unknown): Timer {
    return this[PARTS].tasks.after(ms, task);
  }

  /**
   * Runs a task about every `ms` milliseconds. Each interval varies randomly by
   * up to 25%.
   *
   * @throws {RangeError} if `ms` is not positive
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * let ticks = 0;
   * const cluster = new TestCluster((node) => {
   *   node.every(100, () => void ticks++);
   * });
   * await cluster.pass(1000);
   * assert.ok(ticks >= 8 && ticks <= 13);
   * ```
   */
  every(ms: number, task: () => unknown): Timer {
    return this[PARTS].tasks.every(ms, task);
  }

  /**
   * Resolves when no handler and no task is running.
   *
   * @example
   * ```ts
   * import { type Node } from "glomers";
   *
   * // Waits up to 5 s for all handlers and tasks to finish.
   * export function finish(node: Node): Promise<void> {
   *   return Promise.race([node.settled(), node.sleep(5000)]);
   * }
   * ```
   */
  async settled(): Promise<void> {
    await this[PARTS].tasks.settled();
    this[PARTS].clients.drops.flush(); // The process may be about to exit.
  }

  // -------------------------------------------------------------- slow answers

  /**
   * Delays client requests until a promise resolves. Messages from peers are
   * still handled meanwhile. A request is dropped, with a line in the log, if
   * it has waited for 4.5 s (see `--client-timeout` in {@linkcode NodeCore.on}).
   * At most 10,000 requests can wait, and further requests are rejected with
   * {@linkcode ErrorCode.temporarilyUnavailable}. If the promise rejects, the
   * requests are held forever.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { message } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const read = message("read", {}, {});
   * const cluster = new TestCluster((node) => {
   *   node.holdRequests(node.sleep(1000)); // Simulate loading state.
   *   node.on(read, () => ({ type: "read_ok" }));
   * });
   * await cluster.call("n0", read());
   * assert.equal(cluster.now(), 1000);
   * ```
   */
  holdRequests(until: Promise<unknown>): void {
    const { clients, errors } = this[PARTS];
    clients.holdUntil(until, (error) => errors.report("holdRequests", error));
  }

  /**
   * Waits up to 4 s for a promise and returns undefined if it takes longer. The
   * limit is one second less than the node's `--client-timeout`. The node already
   * suppresses late replies, so this method is needed only if the program must
   * take some other action on a timeout.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) =>
   *   node.onInit(async () => {
   *     assert.equal(await node.inTime(Promise.resolve(1)), 1);
   *     assert.equal(await node.inTime(node.sleep(9000)), undefined);
   *     assert.equal(node.now(), 4000);
   *   })
   * );
   * await cluster.ready();
   * ```
   */
  inTime<T>(work: Promise<T>): Promise<T | undefined> {
    return this[PARTS].clients.inTime(work);
  }

  // ---------------------------------------------------------- the command line

  /**
   * Returns the value of the command-line option `--name NUMBER` or
   * `--name=NUMBER`. Call it once per option, before the program function
   * returns. The program does not start if the number is out of range or if the
   * command line has an argument that the program never requested.
   *
   * @throws {UsageError} if the value is not a number in the range
   * @throws {TypeError} if the option is requested twice or too late
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const args = ["--wait", "50"];
   * const cluster = new TestCluster((node) => {
   *   assert.equal(node.option("wait", { default: 115, max: 5000 }), 50);
   * }, { args });
   * await cluster.ready();
   * ```
   */
  option(name: string, range: OptionRange): number;
  /**
   * Returns a numeric option without a range. It may be called at any time.
   *
   * @deprecated Pass a range, as in `node.option("wait", { default: 100 })`.
   */
  option(name: string, byDefault: number): number;
  option(name: string, range: OptionRange | number): number {
    const { commandLine, runtime } = this[PARTS];
    const isBare = typeof range === "number";
    runtime.onOption?.(name, isBare ? { default: range } : range);
    return isBare
      ? commandLine.anyNumber(name, range)
      : commandLine.number(name, range);
  }

  /**
   * All command-line arguments, for a program that parses them itself. Reading
   * this property disables the check for unknown arguments. The node then uses
   * `--client-timeout` only if its value is a number of at least 1000.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) => {
   *   assert.deepEqual(node.args, ["--color", "red"]);
   * }, { args: ["--color", "red"] });
   * await cluster.ready();
   * ```
   */
  get args(): readonly string[] {
    return this[PARTS].commandLine.all();
  }

  /**
   * Returns the value of the command-line option `--name`, which must be one of
   * `values`. Call this method once per option, before the program function
   * returns.
   *
   * @param byDefault the result if the argument is missing
   *
   * @throws {UsageError} if the value is not one of `values`
   * @throws {TypeError} if the option is requested twice or too late
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const args = ["--order", "causal"];
   * const cluster = new TestCluster((node) => {
   *   const order = node.choice("order", ["none", "causal", "total"], "none");
   *   assert.equal(order, "causal");
   * }, { args });
   * await cluster.ready();
   * ```
   */
  choice<T extends string>(
    name: string,
    values: readonly T[],
    byDefault: T,
  ): T {
    return this[PARTS].commandLine.choice(name, values, byDefault);
  }

  /**
   * Checks whether the command line has the flag `--name`. Call this method
   * once per flag, before the program function returns.
   *
   * @param description the text that `--help` prints for the flag
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) => {
   *   assert.equal(node.flag("durable"), true);
   *   assert.equal(node.flag("quiet"), false);
   * }, { args: ["--durable"] });
   * await cluster.ready();
   * ```
   */
  flag(name: string, description?: string): boolean {
    return this[PARTS].commandLine.flag(name, description);
  }

  /**
   * Returns this node's disk, which is a subfolder of `--data-dir FOLDER`, or
   * undefined if that option is absent. Call this method once, before the
   * program function returns, and use the disk only after `init`.
   *
   * @throws {UsageError} if `--data-dir` has no value or the runtime does not
   * support disks
   *
   * @example
   * ```ts
   * import { type Node } from "glomers";
   *
   * export default function program(node: Node): void {
   *   const disk = node.disk();
   *   if (disk === undefined) node.log("no --data-dir: state is not durable");
   * }
   * ```
   */
  disk(): Disk | undefined {
    const folder = this[PARTS].commandLine.folder(
      "data-dir",
      "the folder for the nodes' durable data",
    );
    if (folder === undefined) return undefined;
    this[PARTS].errors.dataFolder = folder;
    return nodeDisk(this, this[PARTS].runtime, folder);
  }

  // ------------------------------------------------------ support for the tools

  /**
   * Exposes this node's state to the simulator, which checks it after every
   * event (see `workbench/cluster/state/invariants/`). This method has no
   * effect in a real process. Call it once, with an object that the program
   * then updates in place. State of the kind `"log"` is drawn instead of
   * checked (see "Revealing a log" in `workbench/lab/README.md`).
   *
   * @param kind the name of the invariants that apply to the state
   *
   * @example
   * ```ts
   * import { canonicalJson, type Node, workloads } from "glomers";
   *
   * export default function program(node: Node): void {
   *   const elements = new Map<string, unknown>();
   *   node.reveal("sets", { elements, isLasting: false });
   *   node.on(workloads.broadcast.broadcast, ({ message }) => {
   *     elements.set(canonicalJson(message), message);
   *     return { type: "broadcast_ok" };
   *   });
   * }
   * ```
   */
  reveal(kind: string, state: object): void {
    this[PARTS].runtime.reveal?.(kind, state);
  }

  /**
   * Checks an invariant of this node. If the condition is falsy, the node logs
   * `assertion failed: MESSAGE` with a stack trace and throws. The workbench
   * fails the run at that line, even if the program catches the exception.
   * Maelstrom ignores the line.
   *
   * @param message a description of the violation, or a function that returns
   * one and is called only if the assertion fails
   *
   * @throws {Error} if the condition is falsy
   *
   * @example
   * ```ts
   * import { integer, message, type Node } from "glomers";
   *
   * export default function program(node: Node): void {
   *   node.on(message("credit", { amount: integer }), ({ amount }) => {
   *     node.assert(amount > 0, () => `a credit of ${amount} is not positive`);
   *   });
   * }
   * ```
   */
  assert(condition: unknown, message: string | (() => string) = ""): void {
    if (!condition) throw this[PARTS].errors.failedAssertion(message);
  }

  /**
   * Declares that this node forwards requests to an external server, such as a
   * database. `glomers test` calls `setup` on each node in turn before the
   * first request, and `teardown` in a new process after the run. It waits 10 s
   * for each.
   *
   * @example
   * ```ts
   * import { type Node } from "glomers";
   *
   * export function useBucket(node: Node, url: string): void {
   *   node.external({
   *     setup: () => fetch(url, { method: "PUT" }),
   *     teardown: () => fetch(url, { method: "DELETE" }),
   *   });
   * }
   * ```
   */
  external(hooks: Record<"setup" | "teardown", () => unknown>): void {
    for (const [type, handle] of this[PARTS].external.declare(hooks)) {
      this.on(type, handle);
    }
  }
}
