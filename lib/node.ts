/**
 * The `Node` class, through which a program handles and sends messages, sets
 * timers and reaches the services.
 *
 * @module
 */
import {
  CommandLine,
  formatStartupError,
  type OptionRange,
  UsageError,
} from "./command_line.ts";
import { type Disk, DiskError } from "./disk.ts";
import { ErrorCode, messageOf, RpcError } from "./errors.ts";
import { HeldRequests } from "./held_requests.ts";
import { stringify } from "./json.ts";
import { KV } from "./kv.ts";
import { BlockedQueue, isTooLate } from "./late_replies.ts";
import {
  type Body,
  type Message,
  message,
  type MessageType,
  type Outgoing,
  type OutgoingRequest,
  type ReplyTo,
  type RequestType,
  type Sendable,
} from "./messages.ts";
import { outgoing, outgoingRequest, resolveMessageType } from "./legacy.ts";
import { PendingCalls } from "./pending_calls.ts";
import { plainCopy } from "./plain_copy.ts";
import { Retry } from "./retry.ts";
import { type RetryOptions, type RpcClient, type RpcOptions } from "./rpc.ts";
import { type Runtime, type Timer } from "./runtime.ts";
import { array, integer, json, object, type Shape, string } from "./shapes.ts";
import { SilentServices } from "./silent_services.ts";
import {
  type Awaitable,
  type Handlers,
  type Workload,
  workloads,
} from "./workloads.ts";

/**
 * A function that sets up a node by registering handlers and starting timers.
 */
export type Program = (node: Node) => void;

interface Handler {
  readonly shape: Shape<unknown>;
  // deno-lint-ignore no-explicit-any -- one table for handlers of all shapes
  readonly handle: (body: any, message: Message) => Awaitable<Body | void>;
}

/** The body of an outgoing message, as JSON text or as a private copy. */
type Payload = string | Body;

/**
 * The maximum number of distinct message types for which a node logs an
 * "ignored a message" warning.
 */
const MAX_WARNINGS = 100;
/** How long {@linkcode Node.inTime} waits, in ms. */
const IN_TIME = 4000;

const timestampRequest = message("ts", {}, { ts: integer });
const initRequest = object({ node_id: string, node_ids: array(string) });

/**
 * One node of a cluster.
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
export class Node implements RpcClient {
  #id = "";
  /** The folder specified by `--data-dir`. */
  #dataFolder: string | undefined;
  #incarnation = "";
  #ids: readonly string[] = [];
  #peers: readonly string[] = [];
  /**
   * Whether the program function is running. The node has no ID yet while that
   * function runs.
   */
  #isSettingUp = false;
  #isExternal = false;

  /**
   * This node's ID, which is empty before `init`.
   *
   * @throws {UsageError} if it is read directly in the program function. Read
   * it in {@linkcode onInit}, a handler or a task instead.
   */
  get id(): string {
    this.#refuseTooEarly("id");
    return this.#id;
  }

  /**
   * An ID that is unique to each start of the node, made of the node's ID and
   * 104 random bits. It is empty before `init`. A restarted node keeps its node
   * ID but gets a new incarnation, so its peers can detect that it has lost its
   * in-memory state. The probability that any two of a million starts get the
   * same incarnation is below 10^-19.
   *
   * @throws {UsageError} if it is read too early, like {@linkcode id}
   *
   * @example
   * ```ts
   * import { type Node } from "glomers";
   *
   * export default function uniqueIds(node: Node): void {
   *   let count = 0;
   *   node.serve("unique-ids", {
   *     generate: () => ({
   *       type: "generate_ok",
   *       id: `${node.incarnation}-${++count}`,
   *     }),
   *   });
   * }
   * ```
   */
  get incarnation(): string {
    this.#refuseTooEarly("incarnation");
    return this.#incarnation;
  }

  /**
   * The IDs of all nodes, including this one. The list is empty before `init`.
   *
   * @throws {UsageError} if it is read too early, like {@linkcode id}
   */
  get ids(): readonly string[] {
    this.#refuseTooEarly("ids");
    return this.#ids;
  }

  /**
   * The IDs of all other nodes. The list is empty before `init`.
   *
   * @throws {UsageError} if it is read too early, like {@linkcode id}
   */
  get peers(): readonly string[] {
    this.#refuseTooEarly("peers");
    return this.#peers;
  }

  /** The linearizable key-value store. */
  readonly linKv: KV = new KV(this, "lin-kv");
  /** The sequentially consistent key-value store, whose reads may be stale. */
  readonly seqKv: KV = new KV(this, "seq-kv");
  /**
   * The eventually consistent key-value store, in which the last writer wins.
   */
  readonly lwwKv: KV = new KV(this, "lww-kv");
  readonly #timestamps = new Retry(this);

  readonly #runtime: Runtime;
  readonly #commandLine: CommandLine;
  readonly #handlers = new Map<string, Handler>();
  readonly #calls: PendingCalls;
  readonly #held = new HeldRequests(() => this.now());
  readonly #queue = new BlockedQueue({
    now: () => this.now(),
    isStarting: () => this.#held.isHolding,
    isWaiting: () => this.#calls.isWaiting,
  });
  readonly #silentServices: SilentServices;
  readonly #initHooks: (() => unknown)[] = [];
  /**
   * The message types for which an "ignored a message" warning has been logged.
   */
  readonly #warned = new Set<string>();
  #unfinished = 0;
  #idle: (() => void)[] = [];

  /** Creates a node, which has no ID until it receives `init`. */
  constructor(runtime: Runtime) {
    this.#runtime = runtime;
    this.#commandLine = new CommandLine(runtime.args);
    this.#calls = new PendingCalls(runtime);
    this.#silentServices = new SilentServices(runtime);
  }

  /**
   * Starts a program on this node. Call it once.
   *
   * @throws {Error} if the program cannot start
   *
   * @example
   * ```ts
   * import { Node, type Program, type Runtime } from "glomers";
   *
   * export function host(program: Program, runtime: Runtime): Node {
   *   const node = new Node(runtime);
   *   node.start(program);
   *   return node;
   * }
   * ```
   */
  start(program: Program): void {
    this.#isSettingUp = true;
    try {
      program(this);
      this.#commandLine.end();
    } catch (error) {
      throw new Error(`can't start: ${formatStartupError(error)}`, {
        cause: error,
      });
    } finally {
      this.#isSettingUp = false;
    }
  }

  #refuseTooEarly(property: "id" | "incarnation" | "ids" | "peers"): void {
    if (!this.#isSettingUp) return;
    throw new UsageError(
      `node.${property} is not known while the program sets up its node: read ` +
        "it in node.onInit, in a handler or in a task",
    );
  }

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
    return typeof range === "number"
      ? this.#commandLine.anyNumber(name, range)
      : this.#commandLine.number(name, range);
  }

  /**
   * All command-line arguments, for a program that parses them itself. Reading
   * this property disables the check for unknown arguments.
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
    return this.#commandLine.all();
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
    return this.#commandLine.choice(name, values, byDefault);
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
    return this.#commandLine.flag(name, description);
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
    const folder = this.#commandLine.folder(
      "data-dir",
      "the folder for the nodes' durable data",
    );
    if (folder === undefined) return undefined;
    const { openDisk } = this.#runtime;
    if (openDisk === undefined) {
      throw new UsageError("--data-dir: this runtime does not support disks");
    }
    this.#dataFolder = folder;
    let opened: Disk | undefined;
    const disk = () => opened ??= openDisk(folder, this.id);
    return {
      read: async (file) => await disk().read(file),
      append: (file, bytes) => disk().append(file, bytes),
      sync: async (file) => await disk().sync(file),
      replace: async (file, bytes) => await disk().replace(file, bytes),
    };
  }

  /**
   * Exposes this node's state to the simulator, which checks it after every
   * event (see `workbench/cluster/invariants/`). This method has no effect in a
   * real process. Call it once, with an object that the program then updates in
   * place. State of the kind `"log"` is drawn instead of checked (see "Showing
   * a log" in `docs/library.md`).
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
    this.#runtime.reveal?.(kind, state);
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
    if (condition) return;
    const error = new Error(`assertion failed: ${assertionText(message)}`);
    // Only V8 begins a stack with the message.
    const frames = (error.stack ?? "").replace(`${error}\n`, "");
    this.#runtime.log(`${error.message}\n${frames}`);
    throw error;
  }

  // ---- handlers

  /**
   * Registers a handler for each request type of a Maelstrom workload. The
   * handlers behave like those registered with {@linkcode on}.
   *
   * @throws {UsageError} if the workload is unknown, or a handler is missing or
   * already registered
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { workloads } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) =>
   *   node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) })
   * );
   * const request = workloads.echo.echo({ echo: "hello" });
   * assert.equal((await cluster.call("n0", request)).echo, "hello");
   * ```
   */
  serve<W extends Workload>(workload: W, handlers: Handlers<W>): void {
    if (!Object.hasOwn(workloads, workload)) {
      const known = Object.keys(workloads).join(", ");
      throw new UsageError(
        `unknown workload ${workload}: expected one of ${known}`,
      );
    }
    for (const [type, { request }] of Object.entries(workloads[workload])) {
      const handle = handlers[type as keyof Handlers<W>] as Handler["handle"];
      this.#addHandler(type, { shape: request, handle });
    }
  }

  /**
   * Registers a handler for a message type. A handler for a request returns the
   * reply or a promise of it. If the handler throws an {@linkcode RpcError},
   * the node sends it as an error reply. Any other error is logged and answered
   * with {@linkcode ErrorCode.crash}. If the message type declares no reply, the
   * handler returns nothing.
   *
   * If the reply to a client is not ready within 4.5 s, the node does not send
   * it. Maelstrom's clients time out after 5 s, and Maelstrom stops reading a
   * node's output if the node replies to a client that no longer exists. On a
   * slow network, the time includes an estimate of the wait in Maelstrom's queue.
   *
   * @throws {UsageError} if the type already has a handler
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { integer, message } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const double = message("double", { of: integer }, { result: integer });
   * const cluster = new TestCluster((node) =>
   *   node.on(double, ({ of }) => ({ type: "double_ok", result: 2 * of }))
   * );
   * const { result } = await cluster.call("n0", double({ of: 21 }));
   * assert.equal(result, 42);
   * ```
   */
  on<T, B = T, R = unknown extends T ? unknown : never>(
    // One signature covers both kinds of message, because the compiler repeats
    // an error for each overload. `B = T` supports the call `on<Fields>(...)`.
    // The default of `R` forbids a reply, but only once `T` is inferred, which
    // takes a second pass if the argument is a call of `message`.
    type: MessageType<string, B> | RequestType<T & string, B, R>,
    handle: (
      body: B,
      message: Message,
    ) => Awaitable<Sendable<ReplyTo<NoInfer<T> & string, NoInfer<R>>> | void>,
  ): void;
  /**
   * Registers a handler by type name and shape, replacing any earlier handler.
   *
   * @deprecated Declare the type with {@linkcode message}, and call
   * `node.on(type, handler)`.
   */
  on<B>(
    type: string,
    shape: Shape<B>,
    handle: (body: B, message: Message) => Awaitable<Body | void>,
  ): void;
  on(
    type: MessageType<string, unknown> | string,
    ...[shape, last]: [unknown, Handler["handle"]?]
  ): void {
    const { type: name, request } = resolveMessageType(type, shape);
    if (typeof type === "string") this.#handlers.delete(name);
    const handle = last ?? shape as Handler["handle"];
    this.#addHandler(name, { shape: request, handle });
  }

  #addHandler(type: string, handler: Handler): void {
    if (type === "init") {
      throw new UsageError(
        "a node handles init itself: use onInit to run code at initialization",
      );
    }
    if (typeof handler.handle !== "function") {
      throw new UsageError(`no handler for ${type}`);
    }
    if (this.#handlers.has(type)) {
      throw new UsageError(`a handler for ${type} is already registered`);
    }
    this.#handlers.set(type, handler);
  }

  /**
   * Registers a hook that runs when the node receives `init`. The node replies
   * to `init` and handles client requests only after the hook has finished. If
   * the hook throws or rejects, the node answers `init` with an error and never
   * serves clients.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) => {
   *   assert.throws(() => node.id, /not known while the program sets up/);
   *   node.onInit(() => assert.equal(node.peers.length, 2));
   * }, { nodes: 3 });
   * await cluster.ready();
   * ```
   */
  onInit(hook: () => unknown): void {
    this.#initHooks.push(hook);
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
    this.#isExternal = true;
    for (const type of ["setup", "teardown"] as const) {
      this.#addHandler(type, {
        shape: object({}),
        async handle() {
          try {
            await hooks[type]();
          } catch (error) {
            // A failure to connect has one error for each address of the host.
            const all = error instanceof AggregateError
              ? error.errors
              : [error];
            throw new RpcError(ErrorCode.crash, all.map(messageOf).join("; "));
          }
          return { type: `${type}_ok` };
        },
      });
    }
  }

  /**
   * Delays client requests until a promise resolves. Messages from peers are
   * still handled meanwhile. A request that has waited for 4.5 s is dropped.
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
    this.#holdUntil(until, (error) => this.#report("holdRequests", error));
  }

  #holdUntil(until: Promise<unknown>, failed: (error: unknown) => void): void {
    this.#held.hold();
    this.#track(until.then(
      () => this.#held.release((message, age) => this.#dispatch(message, age)),
      failed,
    ));
  }

  /**
   * Handles a message from the network. Never throws.
   *
   * @example
   * ```ts
   * import { type Node, parseMessage } from "glomers";
   *
   * export function receiveLine(node: Node, line: string): void {
   *   node.receive(parseMessage(line));
   * }
   * ```
   */
  receive(message: Message): void {
    const { src, body } = message;
    const { in_reply_to } = body;
    if (in_reply_to !== undefined) return this.#settle(in_reply_to, message);
    if (!this.#isFromClient(message)) {
      this.#queue.fromServer();
      return this.#dispatch(message, 0);
    }
    const paused = this.#runtime.inputAge?.() ?? 0;
    this.#dispatch(message, Math.max(paused, this.#queue.fromClient(src)));
  }

  #settle(id: number, { src, body }: Message): void {
    this.#queue.fromServer(id, this.#calls.sentAt(id));
    this.#silentServices.replied(src);
    this.#calls.settle(id, body);
  }

  #isFromClient({ src, body }: Message): boolean {
    return body.type !== "init" && !this.#ids.includes(src);
  }

  /** Checks for a request whose sender waits longer than a client does. */
  #isExternalHook({ body: { type } }: Message): boolean {
    return this.#isExternal && (type === "setup" || type === "teardown");
  }

  /**
   * Handles a request that has already waited for `age` ms, or puts it on hold
   * if the node is not ready.
   */
  #dispatch(message: Message, age: number): void {
    if (isTooLate(age)) {
      return this.log(
        `${this.id}: dropped the ${message.body.type} request from ` +
          `${message.src}, which may have timed out after waiting for ` +
          `${Math.round(age)} ms`,
      );
    }
    let result: Awaitable<Body | void>;
    try {
      if (this.#held.isHolding && this.#isFromClient(message)) {
        return this.#held.add(message, age);
      }
      result = this.#handle(message);
    } catch (error) {
      return this.#fail(message, error);
    }
    if (!(result instanceof Promise)) return this.#reply(message, result);
    const since = this.now() - age;
    const canBeLate = this.#isFromClient(message) &&
      !this.#isExternalHook(message);
    /**
     * Returns the request, marked as needing no reply if its client has timed
     * out.
     */
    const request = () =>
      canBeLate && isTooLate(this.now() - since)
        ? withoutReply(message)
        : message;
    this.#track(
      result.then(
        (reply) => this.#reply(request(), reply),
        (error) => this.#fail(request(), error),
      ),
    );
  }

  #handle(message: Message): Awaitable<Body | void> {
    const { body } = message;
    const { type } = body;
    if (type === "init") return this.#init(body);
    if (this.id === "") {
      throw new RpcError(
        ErrorCode.temporarilyUnavailable,
        `not initialized yet: send init before ${type}`,
      );
    }
    const handler = this.#handlers.get(type);
    if (handler === undefined) {
      throw new RpcError(
        ErrorCode.notSupported,
        `no handler for messages of type ${type}`,
      );
    }
    if (!handler.shape.test(body)) {
      const problem = Object.values(body).every(json.test)
        ? `expected ${handler.shape.expected}`
        : "it contains a value that cannot be preserved: a number that a " +
          "double would change, half a surrogate pair, or more than 500 " +
          "levels of nesting";
      throw new RpcError(
        ErrorCode.malformedRequest,
        `malformed ${type}: ${problem}`,
      );
    }
    return handler.handle(body, message);
  }

  #init(body: unknown): Awaitable<Body> {
    if (!initRequest.test(body) || !body.node_ids.includes(body.node_id)) {
      throw new RpcError(
        ErrorCode.malformedRequest,
        `malformed init: expected ${initRequest.expected}`,
      );
    }
    if (this.id !== "") {
      throw new RpcError(
        ErrorCode.preconditionFailed,
        `already initialized as ${this.id}`,
      );
    }
    this.#id = body.node_id;
    const word = () => Math.floor(this.random() * 2 ** 52).toString(36);
    this.#incarnation = `${this.id}.${word()}.${word()}`;
    this.#ids = body.node_ids;
    this.#peers = body.node_ids.filter((id) => id !== this.id);
    const waits = this.#initHooks.map(runHook).filter((wait) => wait);
    const reply = {
      type: "init_ok",
      ...this.#isExternal && { external: true },
    };
    if (waits.length === 0) return reply;
    const ready = Promise.all(waits);
    // The reply to `init` reports a failure, so the hold does not log it again.
    this.#holdUntil(ready, () => {});
    return ready.then(() => reply);
  }

  /**
   * Sends a reply, unless the request has no `msg_id` and therefore expects no
   * reply.
   */
  #reply(request: Message, reply: Body | void): void {
    const { src, dest, body: { msg_id } } = request;
    if (reply === undefined || msg_id === undefined) return;
    let payload: Payload;
    try {
      payload = this.#capture({ ...reply, in_reply_to: msg_id });
    } catch (error) {
      return this.#fail(request, error);
    }
    this.#transmit(this.id || dest, src, payload);
  }

  #fail(request: Message, error: unknown): void {
    let { code, message }: { code: number; message: string } = {
      code: ErrorCode.crash,
      message: String(error),
    };
    if (error instanceof RpcError) ({ code, message } = error);
    else this.#report(`handling ${describe(request.body)}`, error);
    if (request.body.msg_id === undefined) {
      this.#warnOnce(request, code, message);
    }
    this.#reply(request, { type: "error", code, text: message });
  }

  /**
   * Logs a warning about an unsupported or malformed message, at most once per
   * message type.
   */
  #warnOnce({ src, body }: Message, code: number, reason: string): void {
    const isRefused = code === ErrorCode.notSupported ||
      code === ErrorCode.malformedRequest;
    if (!isRefused || this.#warned.has(body.type)) return;
    if (this.#warned.size === MAX_WARNINGS) return;
    this.#warned.add(body.type);
    this.#runtime.warn?.(
      `${this.id}: ignored a message from ${src}: ${reason}`,
    );
  }

  #report(activity: string, error: unknown): void {
    if (error instanceof DiskError && this.#runtime.stop) {
      const where = `--data-dir ${this.#dataFolder}`;
      return this.#runtime.stop(`${this.id}: ${where}: ${error.message}`);
    }
    this.#runtime.log(
      `${this.id}: ${activity.slice(0, 200)}: ${traceOf(error)}`,
    );
  }

  #track(work: Promise<unknown>): void {
    this.#unfinished++;
    this.#runtime.onAsync?.();
    work.then(() => {
      if (--this.#unfinished === 0) this.#idle.splice(0).forEach((f) => f());
    });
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
    while (this.#unfinished > 0) {
      await new Promise<void>((resolve) => this.#idle.push(resolve));
    }
  }

  // ---- sending

  /**
   * Sends a message that expects no reply. The message may also be a plain
   * object with a `type`.
   *
   * @throws {TypeError} if `dest` is not a string, for example because it is
   * the `undefined` result of picking from an empty list
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { message } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const hello = message("hello", {});
   * const heard: string[] = [];
   * const cluster = new TestCluster((node) => {
   *   node.on(hello, (_, { src }) => void heard.push(src));
   *   node.onInit(() => node.peers.forEach((id) => node.send(id, hello())));
   * }, { nodes: 2, latency: 10 });
   * await cluster.pass(20);
   * assert.deepEqual(heard.sort(), ["n0", "n1"]);
   * ```
   */
  send(dest: string, message: Outgoing | Body): void {
    const { body } = outgoing(message);
    checkDestination(dest, body);
    this.#transmit(this.#id, dest, this.#capture(body));
  }

  /**
   * Captures the current content of a body, so that later changes to the body
   * do not affect the message.
   *
   * @throws {TypeError} if the body has no JSON form
   */
  #capture(body: Body): Payload {
    const copy = this.#runtime.sendCopy ? plainCopy(body) : undefined;
    return copy ?? stringify(body);
  }

  #transmit(src: string, dest: string, payload: Payload): void {
    if (typeof payload === "object") {
      this.#runtime.sendCopy?.(src, dest, payload);
    } else {
      this.#runtime.send(src, dest, payload);
    }
  }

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
    const request = outgoingRequest(message);
    return new Promise((resolve, reject) => {
      checkDestination(dest, request.body);
      options.signal?.throwIfAborted();
      const id = this.#calls.nextId();
      const payload = this.#capture({ ...request.body, msg_id: id });
      this.#calls.add(id, { dest, request, resolve, reject }, options);
      if (!this.#ids.includes(dest)) {
        this.#queue.calledService(id);
        this.#silentServices.called(dest);
      }
      this.#transmit(this.id, dest, payload);
    });
  }

  /**
   * Sends a request like {@linkcode rpc} and retries with exponential backoff
   * and jitter until a reply arrives. The request must be idempotent.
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
  async retry(
    dest: string,
    message: OutgoingRequest<Body> | Body,
    options: RetryOptions = {},
  ): Promise<Body> {
    const request = outgoingRequest(message);
    const { minDelay = 100, maxDelay = 2000 } = options;
    for (let delay = minDelay;; delay = Math.min(2 * delay, maxDelay)) {
      try {
        return await this.rpc(dest, request, options);
      } catch (error) {
        if (!(error instanceof RpcError)) throw error;
        const temporary = error.code === ErrorCode.temporarilyUnavailable;
        if (error.definite && !temporary) throw error;
      }
      await this.sleep(delay * (0.5 + this.random()), options.signal);
    }
  }

  // ---- time and randomness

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
    return this.#runtime.now();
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
    return this.#runtime.random();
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
    return new Promise((resolve, reject) => {
      if (signal?.aborted) return reject(signal.reason);
      const end = (settle: () => void) => {
        timer.cancel();
        signal?.removeEventListener("abort", abort);
        this.#runtime.onAsync?.();
        settle();
      };
      const abort = () => end(() => reject(signal?.reason));
      const timer = this.#runtime.setTimer(() => end(resolve), ms);
      signal?.addEventListener("abort", abort);
    });
  }

  /**
   * Waits up to 4 s for a promise and returns undefined if it takes longer. The
   * limit is just below the 5 s after which clients time out. The node already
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
    const start = this.now();
    const { promise, resolve, reject } = Promise.withResolvers<T | undefined>();
    const timer = this.after(IN_TIME, () => resolve(undefined));
    // If the node was paused, the timer itself may fire late.
    const isInTime = () => !isTooLate(this.now() - start);
    work
      .then((result) => resolve(isInTime() ? result : undefined), reject)
      .finally(() => timer.cancel());
    return promise;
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
    checkTask("after", task);
    return this.#runtime.setTimer(() => this.#run(task), ms);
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
    checkTask("every", task);
    if (!(ms > 0)) {
      throw new RangeError(
        `node.every requires an interval above 0 ms, got ${ms}`,
      );
    }
    let timer: Timer;
    const next = () => {
      timer = this.after(ms * (0.75 + this.random() / 2), () => {
        next();
        return task();
      });
    };
    next();
    return { cancel: () => timer.cancel() };
  }

  #run(task: () => unknown): void {
    try {
      const result = task();
      if (result instanceof Promise) {
        this.#track(result.catch((error) => this.#report("task", error)));
      }
    } catch (error) {
      this.#report("task", error);
    }
  }

  /**
   * Writes a line to the node's log.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { TestCluster } from "glomers/testing";
   *
   * const lines: string[] = [];
   * const log = (text: string) => void lines.push(text);
   * const cluster = new TestCluster((node) => node.log("hello"), { log });
   * await cluster.ready();
   * assert.deepEqual(lines, ["hello"]);
   * ```
   */
  log(text: string): void {
    this.#runtime.log(text);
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
}

/** Runs a hook, and turns an exception into a rejected promise. */
function runHook(hook: () => unknown): unknown {
  try {
    return hook();
  } catch (error) {
    return Promise.reject(error);
  }
}

/** @throws {TypeError} if the destination is not a string */
function checkDestination(dest: unknown, { type }: Body): void {
  if (typeof dest === "string") return;
  throw new TypeError(
    `cannot send ${type} to ${dest}, which is not a node ID. node.ids and ` +
      "node.peers are empty before init, and node.peers is always empty in a " +
      "single-node cluster",
  );
}

/**
 * Throws if the task is not a function. The arguments are easy to swap, because
 * `setTimeout` takes them in the opposite order.
 */
function checkTask(method: string, task: unknown): void {
  if (typeof task === "function") return;
  throw new TypeError(
    `node.${method} takes the delay first and then the function: ` +
      `node.${method}(100, () => ...)`,
  );
}

/**
 * Returns a copy of a message without its `msg_id`, so that no reply is sent.
 */
function withoutReply(message: Message): Message {
  return { ...message, body: { ...message.body, msg_id: undefined } };
}

/**
 * Returns an error's message and stack. The message is prepended if the stack
 * lacks it, as it does in engines other than V8.
 */
function traceOf(error: unknown): string {
  if (!(error instanceof Error) || !error.stack) return String(error);
  const { stack, message } = error;
  return stack.includes(message) ? stack : `${error}\n${stack}`;
}

/** Returns the message of a failed assertion as one line. */
function assertionText(message: string | (() => string)): string {
  let text: string;
  try {
    text = String(typeof message === "function" ? message() : message);
  } catch (error) {
    // The broken state may also break the function that describes it.
    text = `its message threw ${error}`;
  }
  return text.replace(/[\r\n]+/g, " ");
}

/** Formats a body for the log. */
function describe(body: Body): string {
  try {
    return stringify(body);
  } catch {
    return body.type; // The body is nested too deeply.
  }
}
