/**
 * Measures the throughput of the network between real processes.
 *
 * @module
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import {
  Cluster,
  Network,
  ProcessNode,
  RealScheduler,
  RpcClient,
} from "@glomers/cluster/internals";
import { Journal, Random } from "@glomers/cluster";
import { StoredFile } from "@glomers/store";
import { Watchdog } from "@glomers/cluster/system";
import { atLeast, noTarget, type Row } from "./row.ts";

const area = "network";
const SECONDS = 4;

interface Rate {
  readonly messages: number;
  /**
   * The fraction of one CPU core that the test runner used, excluding the node
   * processes.
   */
  readonly cpu: number;
}

/**
 * Measures pairs of nodes that bounce messages back and forth. Each pair keeps
 * `balls` messages in flight.
 */
async function measure(pairs: number, balls: number): Promise<Rate> {
  await using watchdog = new Watchdog();
  const scheduler = new RealScheduler();
  const journal = new Journal(false);
  const network = new Network(scheduler, new Random("bench"), journal, {
    latency: 0,
    latencyDist: "constant",
    pLoss: 0,
    pDuplicate: 0,
    delivery: "maelstrom",
    downQueue: 10,
  });
  const logs = mkdtempSync(join(tmpdir(), "network_"));
  const bin = fileURLToPath(new URL("nodes/juggler.ts", import.meta.url));
  const ids = Array.from({ length: 2 * pairs }, (_, i) => `n${i}`);
  let fail: (reason: unknown) => void = () => {};
  const failure = new Promise<never>((_, reject) => fail = reject);
  const failed = (text: string) => fail(new Error(text));
  const hosts = new Map(ids.map((id) => [
    id,
    new ProcessNode(id, {
      bin,
      args: [],
      log: new StoredFile(`${logs}/${id}.log`, failed),
      logStderr: false,
      watchdog,
    }, {
      sent: (src, dest, body, text) => network.send(src, dest, body, text),
      failed,
    }),
  ]));
  const cluster = new Cluster(scheduler, network, hosts, new Map(), fail);
  const work = async (): Promise<Rate> => {
    await cluster.boot();
    for (let i = 0; i < ids.length; i += 2) {
      const juggle = { type: "juggle", partner: ids[i + 1], balls };
      const client = new RpcClient(scheduler, network);
      await new Promise((done) => client.rpc(ids[i], juggle, done));
    }
    const count = () => journal.stats(0).servers.recvCount;
    const pause = (seconds: number) =>
      new Promise((resolve) => setTimeout(resolve, seconds * 1000));
    await pause(1); // Warm up the JIT compilers.
    const [before, cpu, start] = [count(), process.cpuUsage(), Date.now()];
    await pause(SECONDS);
    const seconds = (Date.now() - start) / 1000;
    const { user, system } = process.cpuUsage(cpu);
    return {
      messages: (count() - before) / seconds,
      cpu: (user + system) / 1e6 / seconds,
    };
  };
  try {
    return await Promise.race([work(), failure]);
  } finally {
    await cluster.stop();
    scheduler.stop();
    rmSync(logs, { recursive: true });
  }
}

export async function* rows(): AsyncGenerator<Row> {
  const peer = "own target; the workbench and the nodes share two cores";
  for (const [pairs, balls] of [[1, 100], [2, 50], [5, 20]]) {
    const { messages, cpu } = await measure(pairs, balls);
    const figure = `${2 * pairs} processes, ${
      pairs * balls
    } messages in flight`;
    yield atLeast(30_000, {
      area,
      figure,
      value: messages,
      unit: "msgs/s",
      peer,
    });
    yield noTarget({
      area,
      figure: `${figure}: workbench CPU time per message`,
      value: cpu / messages * 1e6,
      unit: "us",
      peer: "excludes the node processes",
    });
  }
}
