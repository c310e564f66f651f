import assert from "node:assert/strict";
import { Random } from "@glomers/common/random";
import { VirtualScheduler } from "../../clock/scheduler.ts";
import { Journal } from "../../network/journal.ts";
import { Network, type NetworkOptions } from "../../network/network.ts";

/** Creates a network whose node records each batch when its handlers resume. */
function batchingNetwork(options: Partial<NetworkOptions>) {
  const scheduler = new VirtualScheduler();
  const network = new Network(scheduler, new Random("1"), new Journal(false), {
    latency: 0,
    latencyDist: "constant",
    pLoss: 0,
    pDuplicate: 0,
    delivery: "maelstrom",
    downQueue: 10,
    receiveIntervalMs: 10,
    ...options,
  });
  const started: string[] = [];
  const batches: string[] = [];
  network.connectNode("n0", async ({ body: { type } }) => {
    started.push(type);
    if (type === "remind") network.send("n0", "n0", { type: "reminder" });
    await Promise.resolve();
    if (started.length === 0) return;
    batches.push(`${scheduler.now()}: ${started.splice(0).join(" ")}`);
  });
  function send(time: number, src: string, type: string): void {
    scheduler.at(time, () => network.send(src, "n0", { type }));
  }
  async function run(): Promise<string[]> {
    await scheduler.run(new Promise<void>((done) => scheduler.at(100, done)));
    assert.equal(batches.shift(), "0: init", "init waits for no batch.");
    return batches;
  }
  send(0, "c0", "init");
  return { scheduler, network, send, run };
}

for (const delivery of ["maelstrom", "independent"] as const) {
  Deno.test(`batches: waiting messages arrive before any handler resumes (${delivery})`, async () => {
    const { send, run } = batchingNetwork({ delivery });
    send(1, "c0", "a");
    send(9, "n1", "b");
    send(11, "c1", "c");
    assert.deepEqual(await run(), ["10: a b", "20: c"]);
  });

  Deno.test(`batches: a node's message to itself waits for the next batch (${delivery})`, async () => {
    const { send, run } = batchingNetwork({ delivery });
    send(1, "c0", "remind");
    assert.deepEqual(await run(), ["10: remind", "20: reminder"]);
  });

  Deno.test(`batches: a node receives nothing while it is down (${delivery})`, async () => {
    const { scheduler, network, send, run } = batchingNetwork({ delivery });
    send(1, "c0", "a");
    scheduler.at(5, () => network.takeDown("n0"));
    send(15, "c1", "b");
    scheduler.at(25, () => network.bringUp("n0"));
    assert.deepEqual(await run(), ["30: a b"]);
  });
}

Deno.test("batches: a stalled link catches up in one batch", async () => {
  const { scheduler, network, send, run } = batchingNetwork({
    delivery: "independent",
    orderedLinks: true,
  });
  scheduler.at(2, network.disturb(() => 25));
  send(1, "n1", "a");
  send(3, "n1", "b");
  send(4, "n1", "c");
  assert.deepEqual(await run(), ["30: a b c"]);
});
