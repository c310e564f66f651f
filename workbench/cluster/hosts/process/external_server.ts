/**
 * Sends `setup` and `teardown` to nodes that forward their requests to a server
 * outside the run, such as a database.
 *
 * @module
 */
import { type Body } from "@glomers/maelstrom";
import { type Cluster } from "../cluster.ts";
import { UnusableError } from "../../base/errors.ts";
import { Packet } from "../../network/journal.ts";
import { type RpcResult } from "../../network/rpc_client.ts";
import { type NodeEvents, type NodeHost } from "../node_host.ts";
import { nodeArguments, type RunOptions } from "../../options/run_options.ts";

/** How long a node has to answer `setup` or `teardown`, in ms. */
const TIMEOUT = 10_000;
/** A server may still be recovering from a fault, so a teardown is retried. */
const TEARDOWN_ATTEMPTS = 3;
/** A password in a URL, a variable or a flag. */
const PASSWORD = /:\/\/[^/@:]*:.+@|password(=|$)/i;

type CreateHost = (id: string, events: NodeEvents) => NodeHost;

/** The data of one run on an external server, if the nodes use one. */
export class ExternalServerData {
  /** A name for the run's data, which differs even between runs of one seed. */
  readonly runId: string = crypto.randomUUID().replaceAll("-", "");
  /** The nodes whose setup has begun and has not failed. */
  readonly #nodes: string[] = [];

  constructor(private readonly options: RunOptions) {}

  get isUsed(): boolean {
    return this.#nodes.length > 0;
  }

  /**
   * Sets up one node at a time, so that they do not race to create a table.
   *
   * @throws {UnusableError} if a node fails or a password would be stored
   */
  async setUp(cluster: Cluster): Promise<void> {
    const { externalNodes } = cluster;
    if (externalNodes.length > 0) this.#refusePasswords();
    for (const id of externalNodes) {
      this.#nodes.push(id);
      const { error } = await new Promise<RpcResult>((resolve) =>
        cluster.ask(id, { type: "setup" }, resolve, TIMEOUT)
      );
      if (error === undefined) continue;
      this.#nodes.pop();
      throw new UnusableError(
        `Nothing was tested, because ${id} could not set up its server: ` +
          error.message,
      );
    }
  }

  #refusePasswords(): void {
    const stored = [...nodeArguments(this.options), ...this.options.env ?? []];
    if (!stored.some((text) => PASSWORD.test(text))) return;
    throw new UnusableError(
      "The command line contains a password, which would be stored with the " +
        "run. Export it in an environment variable instead.",
    );
  }

  /**
   * Asks a new process to remove the run's data. The run's own processes must
   * have stopped, so that they cannot write again.
   *
   * @returns a warning if the data may remain
   */
  async tearDown(createHost: CreateHost): Promise<string | undefined> {
    if (!this.isUsed) return undefined;
    let problem: string | undefined;
    for (let attempt = 0; attempt < TEARDOWN_ATTEMPTS; attempt++) {
      const id = this.#nodes[attempt % this.#nodes.length];
      problem = await this.#tryTeardown(id, createHost);
      if (problem === undefined) return undefined;
    }
    return `The data of run ${this.runId} may remain on the server, because ` +
      `the teardown failed: ${problem}`;
  }

  /** Returns the reason if the attempt fails. */
  async #tryTeardown(
    id: string,
    createHost: CreateHost,
  ): Promise<string | undefined> {
    let finish: (problem?: string) => void = () => {};
    const finished = new Promise<string | undefined>((resolve) => {
      finish = resolve;
    });
    const send = (body: Body): void =>
      host.deliver(new Packet(0, "c0", id, body, undefined));
    const host = createHost(id, {
      sent(src: string, dest: string, parsed?: Body, text?: string) {
        const { body } = new Packet(0, src, dest, parsed, text);
        if (body.type === "init_ok") send({ type: "teardown", msg_id: 2 });
        else if (body.type === "teardown_ok") finish();
        else if (body.type === "error") finish(`${body.text ?? body.code}`);
      },
      failed: finish,
    });
    const timer = setTimeout(() => finish(`${id} did not reply`), TIMEOUT);
    try {
      host.start();
      const { nodeIds } = this.options;
      send({ type: "init", msg_id: 1, node_id: id, node_ids: nodeIds });
      return await finished;
    } finally {
      clearTimeout(timer);
      await host.stop();
    }
  }
}
