/**
 * The core of a node, which takes a message to its handler and sends the reply:
 *
 * 1. A program registers its handlers with `serve` or `on`.
 * 2. `receive` gets each line of stdin as a message, and runs its handler.
 * 3. The handler's result, or its error, goes back to the sender.
 *
 * The first message is always `init`, which gives the node its ID. `node.ts`
 * adds calls, timers, services and flags to this class.
 *
 * @module
 */
import { formatStartupError, UsageError } from "./command_line.ts";
import { ErrorCode, RpcError } from "../protocol/errors.ts";
import { outgoing, resolveMessageType } from "./legacy.ts";
import {
  type Body,
  type Message,
  type MessageType,
  type Outgoing,
  type ReplyTo,
  type RequestType,
  type Sendable,
} from "../protocol/messages.ts";
import { createParts, offerPartsByName, PARTS, type Parts } from "./parts.ts";
import { type Owner, type Runtime } from "./runtime.ts";
import { array, json, object, type Shape, string } from "../protocol/shapes.ts";
import {
  type Awaitable,
  type Handlers,
  type Workload,
  workloads,
} from "../protocol/workloads.ts";

interface Handler {
  readonly shape: Shape<unknown>;
  // deno-lint-ignore no-explicit-any -- one table for handlers of all shapes
  readonly handle: (body: any, message: Message) => Awaitable<Body | void>;
}

const initRequest = object({ node_id: string, node_ids: array(string) });

/**
 * The members of a {@linkcode Node} that receive and send messages.
 *
 * @example
 * ```ts
 * import { type NodeCore } from "glomers";
 *
 * export default function echo(node: NodeCore): void {
 *   node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
 * }
 * ```
 */
export abstract class NodeCore {
  readonly #handlers = new Map<string, Handler>();
  readonly #initHooks: (() => unknown)[] = [];
  #id = "";
  #incarnation = "";
  #ids: readonly string[] = [];
  #peers: readonly string[] = [];
  /**
   * Whether the program function is running. The node has no ID yet while that
   * function runs.
   */
  #isSettingUp = false;
  /**
   * The objects that do the node's other jobs.
   *
   * @internal
   */
  protected readonly [PARTS]: Parts;

  /** Creates a node, which has no ID until it receives `init`. */
  constructor(runtime: Runtime) {
    const owner = this as this & Owner; // `Node` adds time and randomness.
    this[PARTS] = createParts(owner, runtime, (id) => this.#isNode(id));
  }

  // ------------------------------------------- 1. a program registers handlers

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
  start(program: (node: this) => void): void {
    const { clients, commandLine } = this[PARTS];
    this.#isSettingUp = true;
    try {
      program(this);
      clients.readTimeout(commandLine);
      commandLine.end(); // Rejects the flags that nothing has read.
    } catch (error) {
      throw new Error(`can't start: ${formatStartupError(error)}`, {
        cause: error,
      });
    } finally {
      this.#isSettingUp = false;
    }
  }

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
   * If the reply to a client is not ready within 4.5 s, the node logs this and
   * does not send it. Maelstrom's clients time out after 5 s, and Maelstrom stops
   * reading a node that replies to a client that no longer exists. For clients
   * that wait longer, start the node with `--client-timeout MS`.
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
    // The handler is the last argument, in both forms of the call.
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
    this[PARTS].runtime.onHandler?.(type);
  }

  // ------------------------------------------ 2. a message reaches its handler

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
    const { calls, clients } = this[PARTS];
    const { in_reply_to } = message.body;
    // A reply has no handler. It completes a call that this node made.
    if (in_reply_to !== undefined) calls.settle(in_reply_to, message);
    else this.#answer(message, clients.timeLeftAtArrival(message));
  }

  /**
   * Runs a request's handler, and sends its result.
   *
   * @param timeLeft how much longer the sender waits for a reply, in ms
   */
  readonly #answer = (request: Message, timeLeft: number): void => {
    const { clients, errors, tasks } = this[PARTS];
    let result: Awaitable<Body | void>;
    try {
      // A client's request is dropped if it is too old. If the node is not ready
      // yet, `admit` keeps the request and calls this function again later.
      if (!clients.admit(request, timeLeft, this.#answer)) return;
      result = this.#runHandler(request);
    } catch (error) {
      result = errors.toReply(request, error);
    }
    if (!(result instanceof Promise)) return this.#reply(request, result);

    // The handler is async, so its client may time out before it finishes.
    // `track` makes the process wait for the handler at the end of input.
    const replyInTime = clients.unlessLate(
      request,
      timeLeft,
      (reply) => this.#reply(request, reply),
    );
    tasks.track(result.then(
      replyInTime,
      (error) => replyInTime(errors.toReply(request, error)),
    ));
  };

  #runHandler(message: Message): Awaitable<Body | void> {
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
    if (!handler.shape.test(body)) throw malformed(body, handler.shape);
    return handler.handle(body, message);
  }

  // ------------------------------------------------ 3. the node sends messages

  /**
   * Sends a reply, unless the request has no `msg_id` and therefore expects no
   * reply.
   */
  #reply(request: Message, reply: Body | void): void {
    const { src, dest, body: { msg_id } } = request;
    if (reply === undefined || msg_id === undefined) return;
    const { errors, outbox } = this[PARTS];
    try {
      // Before `init`, only the request shows what this node is called.
      outbox.send(this.id || dest, src, { ...reply, in_reply_to: msg_id });
    } catch (error) {
      // The reply has no JSON form, for example because it contains a cycle.
      const failure = errors.toReply(request, error);
      outbox.send(this.id, src, { ...failure, in_reply_to: msg_id });
    }
  }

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
    // The outbox turns the body into JSON, and passes it to `runtime.send`.
    this[PARTS].outbox.send(this.#id, dest, outgoing(message).body);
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
    const { clients, runtime } = this[PARTS];
    if (clients.drops.isWriting && runtime.warn) runtime.warn(text);
    else runtime.log(text);
  }

  // ---------------------------------------------- init and the node's identity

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
    const { clients, external, owner, runtime } = this[PARTS];
    this.#id = body.node_id;
    // Modulo 1, the sum is as unpredictable as the better of its two parts.
    const fraction = () => (owner.random() + (runtime.entropy?.() ?? 0)) % 1;
    const word = () => Math.floor(fraction() * 2 ** 52).toString(36);
    this.#incarnation = `${this.id}.${word()}.${word()}`;
    this.#ids = body.node_ids;
    this.#peers = body.node_ids.filter((id) => id !== this.id);
    const waits = this.#initHooks.map(runHook).filter((wait) => wait);
    // The announcement is empty unless the program has called `node.external`.
    const reply = { type: "init_ok", ...external.announcement };
    if (waits.length === 0) return reply;
    const ready = Promise.all(waits);
    // The reply to `init` reports a failure, so the hold does not log it again.
    clients.holdUntil(ready, () => {});
    return ready.then(() => reply);
  }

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

  /** Checks for a node that `init` lists, or that a subclass adds to `ids`. */
  #isNode(id: string): boolean {
    if (this.#ids.includes(id)) return true;
    return this.ids !== this.#ids && this.ids.includes(id);
  }

  #refuseTooEarly(property: "id" | "incarnation" | "ids" | "peers"): void {
    if (!this.#isSettingUp) return;
    throw new UsageError(
      `node.${property} is not known while the program sets up its node: read ` +
        "it in node.onInit, in a handler or in a task",
    );
  }
}

/** @internal */
export interface NodeCore {
  /**
   * The node's parts, unless a subclass has its own member named `parts`.
   * Unlike a property, this signature lets it declare any kind of member.
   */
  // deno-lint-ignore no-explicit-any -- the subclass chooses the type
  [name: `parts${string}`]: any;
}
offerPartsByName(NodeCore.prototype);

/** Runs a hook, and turns an exception into a rejected promise. */
function runHook(hook: () => unknown): unknown {
  try {
    return hook();
  } catch (error) {
    return Promise.reject(error);
  }
}

/** Returns the error for a request that does not have its declared shape. */
function malformed(body: Body, shape: Shape<unknown>): RpcError {
  const problem = Object.values(body).every(json.test)
    ? `expected ${shape.expected}`
    : "it contains a value that cannot be preserved: a number that a " +
      "double would change, half a surrogate pair, or more than 500 " +
      "levels of nesting";
  return new RpcError(
    ErrorCode.malformedRequest,
    `malformed ${body.type}: ${problem}`,
  );
}
