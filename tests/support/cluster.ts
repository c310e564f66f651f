/**
 * A cluster of three nodes in memory, for the tests of a bare `deno test`. It
 * needs only the node library, so it runs on every Deno that the solutions
 * support. Time is virtual and randomness is seeded, so tests are repeatable.
 *
 * @module
 */
import assert from "node:assert/strict";
import {
  type Body,
  type Message,
  Node,
  type Program,
} from "@glomers/maelstrom";
import { Clock } from "./clock.ts";
import { KeyValueStore, type Service, TimestampOracle } from "./services.ts";

export const NODES: readonly string[] = ["n0", "n1", "n2"];
const CLIENT = "c0";

/** The longest delay of a message, in ms. Random delays reorder messages. */
const MAX_LATENCY = 20;
/** The time that Maelstrom's clients wait for a reply, in ms. */
const CLIENT_TIMEOUT = 5000;
/** The time that Maelstrom waits before its final reads, in ms. */
const RECOVERY_TIME = 10_000;

/** A fault of the network. It never affects the client's messages. */
export interface Fault {
  /** A node that can reach the services, but no other node. */
  readonly isolated?: string;
  /** The probability that a message is lost. */
  readonly loss?: number;
  /** The probability that a message arrives twice. */
  readonly duplication?: number;
}

/** The networks on which every solution must work, by description. */
export const NETWORKS: ReadonlyMap<string, Fault> = new Map<string, Fault>([
  ["on a healthy network", {}],
  ["when n0 is isolated", { isolated: "n0" }],
  ["when n2 is isolated", { isolated: "n2" }],
  ["when messages are lost", { loss: 0.1 }],
  ["when messages are duplicated", { duplication: 0.5 }],
]);

export class Cluster {
  fault: Fault = {};
  readonly #clock = new Clock();
  readonly #nodes = new Map<string, Node>();
  readonly #services = new Map<string, Service>([
    ["lin-tso", new TimestampOracle()],
    ["lin-kv", new KeyValueStore()],
    ["seq-kv", new KeyValueStore()],
  ]);
  readonly #replies = new Map<unknown, Body>();
  readonly #log: string[] = [];
  #lastMessageId = 0;
  #seed = 1;

  private constructor(
    private readonly program: Program,
    private readonly args: readonly string[],
  ) {}

  /** Starts a program on every node, with the given command-line arguments. */
  static async start(program: Program, ...args: string[]): Promise<Cluster> {
    const cluster = new Cluster(program, args);
    await cluster.restart(NODES);
    return cluster;
  }

  /** Replaces nodes with new ones, which remember nothing. */
  async restart(ids: readonly string[]): Promise<void> {
    for (const id of ids) this.#startNode(id);
    await this.requestEach(
      (id) => ({ type: "init", node_id: id, node_ids: NODES }),
      ids,
    );
  }

  /** Ends the fault, and gives the nodes time to converge. */
  async recover(): Promise<void> {
    this.fault = {};
    await this.#clock.advance(RECOVERY_TIME);
  }

  /** Sends a request that must succeed, and returns the reply. */
  async request(id: string, body: Body): Promise<Body> {
    const [reply] = await this.requestEach(() => body, [id]);
    return reply;
  }

  /** Sends concurrent requests that must succeed, and returns the replies. */
  async requestEach(
    bodyFor: (id: string) => Body,
    ids: readonly string[] = NODES,
  ): Promise<Body[]> {
    const requests = ids.map((dest) => ({
      src: CLIENT,
      dest,
      body: { ...bodyFor(dest), msg_id: ++this.#lastMessageId },
    }));
    for (const request of requests) this.#send(request);
    await this.#clock.advance(
      CLIENT_TIMEOUT,
      () => requests.every(({ body }) => this.#replies.has(body.msg_id)),
    );
    return requests.map(({ dest, body }) => {
      const reply = this.#replies.get(body.msg_id);
      if (reply?.type === `${body.type}_ok`) return reply;
      return assert.fail(
        `${dest} answered ${JSON.stringify(body)} with ` +
          `${JSON.stringify(reply) ?? "nothing"}.\n${this.#log.join("\n")}`,
      );
    });
  }

  #startNode(id: string): void {
    const node: Node = new Node({
      args: this.args,
      now: () => this.#clock.now,
      random: () => this.#random(),
      setTimer: (callback, ms) =>
        this.#clock.setTimer(() => {
          // A node's timers end when it is replaced.
          if (this.#nodes.get(id) === node) callback();
        }, ms),
      send: (src, dest, body) =>
        this.#send({ src, dest, body: JSON.parse(body) }),
      log: (text) => this.#log.push(text),
    });
    this.#nodes.set(id, node);
    node.start(this.program);
  }

  #send(message: Message): void {
    for (let copies = this.#copiesOf(message); copies > 0; copies--) {
      const copy = structuredClone(message);
      const latency = this.#random() * MAX_LATENCY;
      this.#clock.setTimer(() => this.#deliver(copy), latency);
    }
  }

  /** Decides how many times a message arrives under the current fault. */
  #copiesOf({ src, dest }: Message): number {
    const { isolated, loss = 0, duplication = 0 } = this.fault;
    if (src === CLIENT || dest === CLIENT) return 1;
    const isBetweenNodes = NODES.includes(src) && NODES.includes(dest);
    if (isBetweenNodes && (src === isolated) !== (dest === isolated)) return 0;
    if (this.#random() < loss) return 0;
    return this.#random() < duplication ? 2 : 1;
  }

  #deliver({ src, dest, body }: Message): void {
    const service = this.#services.get(dest);
    if (service !== undefined) {
      const reply = { ...service.apply(body), in_reply_to: body.msg_id };
      this.#send({ src: dest, dest: src, body: reply });
    } else if (dest === CLIENT) {
      this.#replies.set(body.in_reply_to, body);
    } else {
      const node = this.#nodes.get(dest) ??
        assert.fail(`${dest} does not exist.`);
      node.receive({ src, dest, body });
    }
  }

  /** Returns a number between 0 and 1 from the Park-Miller generator. */
  #random(): number {
    const modulus = 2 ** 31 - 1;
    this.#seed = this.#seed * 48_271 % modulus;
    return this.#seed / modulus;
  }
}
