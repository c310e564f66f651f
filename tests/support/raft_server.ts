/**
 * A single Raft server, n0, whose peers are played by the test.
 *
 * @module
 */
import assert from "node:assert/strict";
import {
  type Body,
  Node,
  Raft,
  type RaftOptions,
  type RpcError,
  string,
} from "@glomers/maelstrom";
import { Clock } from "./clock.ts";
import { type RaftDisk } from "./raft_disk.ts";
import { appended, preVoted, voted } from "./raft_messages.ts";

/** The default election timeout and batch interval, in ms. */
export const ELECTION_TIMEOUT = 1000;
export const BATCH_INTERVAL = 10;

/** The messages that the server sent during one step, by recipient. */
export type Sent = Record<string, Body[]>;

export interface ServerOptions extends RaftOptions {
  /** The size of the cluster, which is 3 by default. */
  readonly nodes?: number;
  readonly disk?: RaftDisk;
}

/** The outcome of a call. It is empty while the call is pending. */
interface Outcome<T> {
  value?: T;
  code?: number;
}

export function outcomeOf<T>(call: Promise<T>): Outcome<T> {
  const outcome: Outcome<T> = {};
  call.then(
    (value) => outcome.value = value,
    (error: RpcError) => outcome.code = error.code,
  );
  return outcome;
}

export const PENDING: Outcome<void> = {};
export const DONE: Outcome<void> = { value: undefined };

/**
 * Each step of a test, such as `receive` or `pass`, returns the messages that it
 * caused. It throws if the server logs an error or stops.
 */
export class RaftServer {
  readonly raft: Raft<string, string>;
  /** The replicated state, which is the concatenation of all commands. */
  state = "";
  readonly warnings: string[] = [];
  readonly revealed = new Map<string, object>();
  /** The next random numbers. All later ones are 0.5, which adds no jitter. */
  readonly randomNumbers: number[] = [];
  readonly #clock = new Clock();
  readonly #node: Node;
  readonly #disk: RaftDisk | undefined;
  readonly #errors: string[] = [];
  /** The successful reply to the last append message, by recipient. */
  readonly #acknowledgments = new Map<string, Body>();
  #sent: Sent = {};
  #onSend = (): void => {};

  private constructor(options: ServerOptions) {
    this.#disk = options.disk;
    this.#node = new Node({
      args: [],
      now: () => this.#clock.now,
      random: () => this.randomNumbers.shift() ?? 0.5,
      setTimer: (callback, ms) => this.#clock.setTimer(callback, ms),
      send: (_, dest, json) => this.#record(dest, json),
      log: (text) =>
        (text.startsWith("warning") ? this.warnings : this.#errors).push(text),
      stop: (reason) => this.#errors.push(`stopped: ${reason}`),
      reveal: (kind, state) => this.revealed.set(kind, state),
    });
    this.raft = new Raft(this.#node, {
      command: string,
      apply: (command) => this.state += command,
      snapshot: () => this.state,
      restore: (state) => this.state = state as string,
    }, options);
  }

  static async start(
    { nodes = 3, ...options }: ServerOptions = {},
  ): Promise<RaftServer> {
    const server = new RaftServer(options);
    const node_ids = Array.from({ length: nodes }, (_, i) => `n${i}`);
    await server.receive("c0", { type: "init", node_id: "n0", node_ids });
    return server;
  }

  /** Starts the leader of term 1. All peers have acknowledged its entry 1. */
  static async leader(options?: ServerOptions): Promise<RaftServer> {
    const server = await RaftServer.start(options);
    await server.elect();
    await server.acknowledge(...server.#node.peers);
    return server;
  }

  #record(dest: string, json: string): void {
    const body = JSON.parse(json);
    (this.#sent[dest] ??= []).push(body);
    this.#onSend();
    if (body.type !== "append") return;
    const { term, round, prev, entries } = body;
    const match = prev[0] + entries.length;
    this.#acknowledgments.set(dest, appended({ term, round, match }));
  }

  /** Lets the server finish all work that takes no time. */
  async settle(): Promise<Sent> {
    let operations: number | undefined;
    do {
      operations = this.#disk?.operations;
      await this.#clock.advance(0);
    } while (operations !== this.#disk?.operations);
    if (this.#errors.length > 0) assert.fail(this.#errors.splice(0).join("\n"));
    const sent = this.#sent;
    this.#sent = {};
    return sent;
  }

  async pass(ms: number): Promise<Sent> {
    await this.#clock.advance(ms);
    return this.settle();
  }

  /** Waits up to a minute for the server to send something. */
  async nextMessages(): Promise<Sent> {
    const sending = new Promise<void>((resolve) => this.#onSend = resolve);
    await this.#clock.advance(60_000, sending);
    return this.settle();
  }

  /** Measures the time until the server sends something, in ms. */
  async timeToNextMessages(): Promise<number> {
    const start = this.#clock.now;
    await this.nextMessages();
    return this.#clock.now - start;
  }

  /** Delivers messages in one batch. */
  receive(src: string, ...bodies: Body[]): Promise<Sent> {
    for (const body of bodies) this.#node.receive({ src, dest: "n0", body });
    return this.settle();
  }

  /** Delivers a message and asserts that the server sends only this reply. */
  async assertReply(src: string, body: Body, reply: Body): Promise<void> {
    assert.deepEqual(await this.receive(src, body), { [src]: [reply] });
  }

  /** Delivers a message and asserts that the server sends nothing. */
  async assertSilent(src: string, body: Body): Promise<void> {
    assert.deepEqual(await this.receive(src, body), {});
  }

  /** Grants all votes of the next election. Returns the leader's first round. */
  async elect(): Promise<Sent> {
    const voters = Object.keys(await this.nextMessages());
    const term = this.raft.log.term + 1;
    await this.#receiveFromEach(voters, () => preVoted({ term }));
    return this.#receiveFromEach(voters, () => voted({ term }));
  }

  /** Makes each peer accept the last append message that was sent to it. */
  acknowledge(...peers: string[]): Promise<Sent> {
    return this.#receiveFromEach(peers, (id) => this.#acknowledgments.get(id)!);
  }

  #receiveFromEach(
    peers: string[],
    bodyOf: (peer: string) => Body,
  ): Promise<Sent> {
    for (const src of peers) {
      this.#node.receive({ src, dest: "n0", body: bodyOf(src) });
    }
    return this.settle();
  }

  /** Lets at least `ms` milliseconds pass, during which only `peers` reply. */
  async leadFor(ms: number, ...peers: string[]): Promise<void> {
    for (const end = this.#clock.now + ms; this.#clock.now < end;) {
      await this.nextMessages();
      await this.acknowledge(...peers);
    }
  }

  /** Proposes each letter of `commands`, and waits for one batch interval. */
  propose(commands: string): Promise<Sent> {
    for (const command of commands) outcomeOf(this.raft.propose(command));
    return this.pass(BATCH_INTERVAL);
  }

  /** Requests a membership change. n1 confirms the leadership for it. */
  async change(id: string, isMember: boolean): Promise<Outcome<void>> {
    const outcome = outcomeOf(this.raft.change(id, isMember));
    await this.pass(BATCH_INTERVAL);
    const { term, round } = this.#acknowledgments.get("n1")!;
    await this.receive("n1", appended({ term, round }));
    return outcome;
  }
}
