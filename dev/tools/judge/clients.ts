/**
 * The clients of a run, which send updates and watch them spread.
 *
 * @module
 */
import { type Body } from "@glomers/maelstrom";
import { type Cluster } from "@glomers/solutions/cluster";
import { type Scenario } from "./scenario.ts";
import { type Ack, type Workload, WORKLOADS } from "./workloads.ts";

/** The shortest time between two reads of a watcher, in ms. */
const READ_INTERVAL = 200;
/** The bytes per ms that a watcher reads at most, which keeps a run cheap. */
const READ_RATE = 2000;

/** A client that reads one node until it has seen certain updates. */
interface Watcher {
  /** The time from the sending of each update until it was seen, in ms. */
  readonly lags: ReadonlyMap<Ack, number>;
  stop(): void;
}

export class Clients {
  readonly acks: Ack[] = [];
  readonly #workload: Workload;
  #updates = 0;
  #requests = 0;

  constructor(
    private readonly scenario: Scenario,
    private readonly cluster: Cluster,
  ) {
    this.#workload = WORKLOADS[scenario.solution];
  }

  /** Sends an update of about this size. */
  update(node: string, bytes: number, onAck: () => void): void {
    const { acks, cluster, scenario: { isAccented, keys } } = this;
    const id = ++this.#updates;
    const [letter, size] = isAccented ? ["é", 2] : ["x", 1];
    const value = `${id}`.padEnd(bytes / size, letter);
    const update = { id, key: `${id % keys}`, value, sentAt: cluster.now() };
    this.#request(node, this.#workload.update(update), (reply) => {
      acks.push({ ...update, reply, rank: acks.length });
      onAck();
    });
  }

  /** Reads a node repeatedly. The list of updates may grow meanwhile. */
  watch(node: string, acks: readonly Ack[]): Watcher {
    const { cluster } = this;
    const lags = new Map<Ack, number>();
    let replyBytes = 0;
    const read = (): void => {
      timer = cluster.after(READ_INTERVAL + replyBytes / READ_RATE, read);
      const unseen = acks.filter((ack) => !lags.has(ack));
      if (unseen.length === 0) return;
      this.#request(node, this.#workload.read(unseen), (reply) => {
        replyBytes = JSON.stringify(reply).length;
        for (const ack of unseen.filter(this.#workload.shows(reply))) {
          if (!lags.has(ack)) lags.set(ack, cluster.now() - ack.sentAt);
        }
      });
    };
    let timer = cluster.after(0, read);
    return { lags, stop: () => timer.cancel() };
  }

  /** Sends a request from a new client, because earlier ones may still wait. */
  #request(node: string, body: Body, onOk: (reply: Body) => void): void {
    this.cluster.ask(`c${++this.#requests}`, node, body, (reply) => {
      if (reply.type !== "error") onOk(reply);
    });
  }
}
