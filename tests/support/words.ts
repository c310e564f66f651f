/**
 * A `StateMachine` that orders words, and ways to observe it from outside.
 *
 * @module
 */
import {
  json,
  message,
  type Node,
  StateMachine,
  string,
} from "@glomers/maelstrom";
import { Cluster } from "./cluster.ts";

export const say = message("say", { word: string }, { place: json });
export const hear = message("hear", {}, { words: json });

/** Replies to `say` with the word's index, and to `hear` with all words. */
export function program(node: Node): void {
  const words: string[] = [];
  const machine = new StateMachine(node, "words", {
    command: string,
    apply: (word) => words.push(word) - 1,
  });
  node.on(say, async ({ word }) => {
    return { type: "say_ok", place: await machine.submit(word) };
  });
  node.on(hear, () => ({ type: "hear_ok", words }));
}

export type Batch = [lane: string, number: number, words: string[]];

/** A batch number beyond those that the cluster's own nodes assign. */
export const UNUSED = 2 ** 50;

/** Starts a cluster, and forgets the messages of its startup. */
export async function startCluster(
  nodes: number,
  latency = 1,
): Promise<Cluster> {
  const cluster = new Cluster(program, { nodes, latency });
  await cluster.pass(20 * latency);
  cluster.sent.length = 0;
  return cluster;
}

/** Writes one of the machine's keys in lin-kv. */
export function put(
  cluster: Cluster,
  key: string | number,
  value: unknown,
): void {
  cluster.linKv.apply({ type: "write", key: `words/${key}`, value });
}

/** Returns the value of such a key, or undefined if it does not exist. */
export const get = (cluster: Cluster, key: string | number): unknown =>
  cluster.linKv.apply({ type: "read", key: `words/${key}` }).value;

/** Writes a slot, as a writer would whose reports are lost. */
export function store(
  cluster: Cluster,
  slot: number,
  ...batches: Batch[]
): void {
  put(cluster, slot, ["other", batches]);
}

export const wordsAt = async (cluster: Cluster, id: string): Promise<unknown> =>
  (await cluster.call(id, hear())).words;

/** Returns the sender and receiver of each message of a type. */
export const routesOf = (cluster: Cluster, type: string): string[] =>
  cluster.sent.filter(({ body }) => body.type === type)
    .map(({ src, dest }) => `${src} > ${dest}`);

/** Returns the keys that a node has read, without their prefix. */
export const keysReadBy = (cluster: Cluster, id: string): string[] =>
  cluster.sent.filter(({ src, body }) => src === id && body.type === "read")
    .map(({ body }) => `${body.key}`.slice("words/".length));
