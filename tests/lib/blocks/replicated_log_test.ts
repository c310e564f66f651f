import assert from "node:assert/strict";
import {
  array,
  type Body,
  json,
  message,
  type Node,
  ReplicatedLog,
  type ReplicatedLogOptions,
  string,
} from "@glomers/maelstrom";
import { Cluster } from "../../support/cluster.ts";
import { Revealed } from "../../support/revealed.ts";
import { listed } from "../../support/sizes.ts";

const LATENCY = 10;
const askMessage = message("ask", {}, { value: json });

/**
 * Creates a cluster whose nodes collect the distinct words in the log. `ask`
 * runs a function on a node.
 */
function createCluster(nodes = 3, latency = LATENCY) {
  type Log = ReplicatedLog<string[]>;
  type Action = (log: Log, applied: readonly string[]) => unknown;
  const next = new Map<string, Action>();
  const program = (node: Node) => {
    const applied: string[] = [];
    const log: Log = new ReplicatedLog(node, "log", {
      shape: array(string),
      apply(words) {
        const newWords = words.filter((word) => !applied.includes(word));
        applied.push(...newWords);
        return newWords;
      },
      merge: (entries) => entries.flat(),
    });
    node.on(askMessage, async () => {
      const value = await next.get(node.id)?.(log, applied);
      return { type: "ask_ok", value: value ?? "nothing" };
    });
  };
  const cluster = new Cluster(program, { nodes, latency });
  /**
   * Runs `action` on a node. Pass a peer as `src` to run it during recovery,
   * when client requests are held.
   */
  const ask = async (node: string, action: Action, src?: string) => {
    next.set(node, action);
    return (await cluster.submit(node, { type: "ask" }, src).first())?.value;
  };
  const state = (node: string) => ask(node, (_, applied) => applied);
  const get = async (key: string) =>
    (await cluster.submit("lin-kv", { type: "read", key }).first())?.value;
  return { cluster, ask, state, get };
}

const words = (count: number, prefix = "") =>
  Array.from({ length: count }, (_, i) => `${prefix}${i}`);

const proposeAll = (log: ReplicatedLog<string[]>, entries: readonly string[]) =>
  Promise.all(entries.map((word) => log.propose([word])));

Deno.test("replicated log: concurrent proposals on three nodes are applied in one order", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  await Promise.all(
    cluster.ids.map((id) =>
      ask(id, (log) =>
        Promise.all(
          words(20, `${id}/`).map(async (word) => {
            while (!(await log.propose([word])).isChosen);
          }),
        ))
    ),
  );
  await cluster.pass(3000);
  const states = await Promise.all(cluster.ids.map(state)) as string[][];
  assert.equal(states[0].length, 60);
  for (const other of states) assert.deepEqual(other, states[0]);
});

Deno.test("replicated log: a losing proposal is reported as not chosen, and the winner is applied", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  const first = await ask("n0", (log) => log.propose(["mine"]));
  assert.deepEqual(first, { slot: 0, isChosen: true });
  const second = await ask("n1", (log) => log.propose(["too late"]));
  assert.deepEqual(second, { slot: 0, isChosen: false });
  assert.deepEqual(await state("n1"), ["mine"]);
});

Deno.test("replicated log: a node recognizes its own proposal after the reply is lost", async () => {
  const { cluster, ask } = createCluster();
  await cluster.ready();
  let left = 1;
  cluster.isLost = (src) => src === "lin-kv" && left-- > 0;
  const result = await ask("n0", (log) => log.propose(["mine"]));
  assert.deepEqual(result, { slot: 0, isChosen: true });
});

Deno.test("replicated log: an earlier incarnation's entry is not mistaken for the current proposal", async () => {
  const { cluster, ask, state } = createCluster();
  const late: Body[] = [];
  cluster.isLost = (_src, _dest, body) =>
    body.type === "cas" && late.push(body) > 0;
  await cluster.ready();
  ask("n0", (log) => log.propose(["same"]));
  while (late.length === 0) await cluster.pass(1);
  cluster.isLost = undefined;
  cluster.kill("n0");
  await cluster.start("n0").first();
  await cluster.pass(5 * LATENCY);
  const result = ask("n0", (log) => log.propose(["same"]));
  cluster.submit("lin-kv", late[0]);
  assert.deepEqual(await result, { slot: 0, isChosen: false });
  assert.deepEqual(await state("n0"), ["same"]);
});

Deno.test("replicated log: entries learned out of order wait until the gap is fetched", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  await ask("n0", (log) => proposeAll(log, ["a", "b", "c"]));
  await ask("n1", (log) => log.learn(2, ["c"]));
  await ask("n1", (log) => log.learn(1, ["b"]));
  assert.deepEqual(await state("n1"), []);
  await cluster.pass(100 + 2 * LATENCY + 1);
  assert.deepEqual(await state("n1"), ["a", "b", "c"]);
});

Deno.test("replicated log: a gap that closes quickly is not fetched", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  await ask("n0", (log) => proposeAll(log, ["a", "b"]));
  const reads = () =>
    cluster.sent.filter((packet) =>
      packet.src === "n1" && packet.body.type === "read"
    ).length;
  const before = reads();
  await ask("n1", (log) => log.learn(1, ["b"]));
  await ask("n1", (log) => log.learn(0, ["a"]));
  await cluster.pass(500);
  assert.equal(reads(), before);
  assert.deepEqual(await state("n1"), ["a", "b"]);
});

Deno.test("replicated log: a node that gets no notification finds new entries within two seconds", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  await ask("n0", (log) => log.propose(["a"]));
  assert.deepEqual(await state("n2"), []);
  await cluster.pass(2500);
  assert.deepEqual(await state("n2"), ["a"]);
  await ask("n2", (log) => log.learn(0, ["a"])); // n2 already has this slot.
  await ask("n0", (log) => log.propose(["b"]));
  await cluster.pass(2500);
  assert.deepEqual(await state("n2"), ["a", "b"]);
});

Deno.test("replicated log: segments contain their merged slots after 1,000 concurrent proposals", async () => {
  const { cluster, ask, get } = createCluster();
  await cluster.ready();
  const entries = words(1000);
  await ask("n0", (log) => proposeAll(log, entries));
  for (let i = 0; i < 6; i++) {
    assert.deepEqual(
      await get(`log/segment/${i}`),
      entries.slice(128 * i, 128 * (i + 1)),
      `segment ${i}`,
    );
  }
});

Deno.test("replicated log: no slot is written until the second-to-last segment is durable", async () => {
  const { cluster, ask, get } = createCluster();
  await cluster.ready();
  cluster.isLost = (_src, _dest, { key }) => key === "log/segment/0";
  ask("n0", (log) => proposeAll(log, words(400)));
  await cluster.pass(5000);
  assert.notEqual(await get("log/255"), undefined);
  assert.equal(await get("log/256"), undefined);
  cluster.isLost = undefined;
  await cluster.pass(5000);
  assert.notEqual(await get("log/399"), undefined);
});

Deno.test("replicated log: the next writer stores a segment that a killed writer left unwritten", async () => {
  const { cluster, ask, get } = createCluster();
  await cluster.ready();
  cluster.isLost = (_src, _dest, { key }) => key === "log/segment/0";
  await ask("n0", (log) => proposeAll(log, words(200)));
  cluster.kill("n0");
  await cluster.pass(2500);
  const proposed = ask("n1", (log) => proposeAll(log, words(200, "n1/")));
  await cluster.pass(2500);
  assert.equal(await get("log/256"), undefined);
  cluster.isLost = undefined;
  await proposed;
  assert.deepEqual(await get("log/segment/0"), words(128));
});

for (const slots of [0, 1, 127, 128, 129, 255, 256, 257, 1000]) {
  Deno.test(`replicated log: a restarted node applies ${slots} slots in 7 round trips and can propose again`, async () => {
    const { cluster, ask, state } = createCluster();
    await cluster.ready();
    const entries = words(slots);
    await ask("n0", (log) => proposeAll(log, entries));
    cluster.kill(...cluster.ids);
    const before = cluster.now();
    await cluster.start("n1").first();
    const proposed = await ask("n1", (log) => log.propose(["next"]));
    assert.deepEqual(proposed, { slot: slots, isChosen: true });
    assert.ok(
      cluster.now() - before <= 8 * 2 * LATENCY,
      `${cluster.now() - before}`,
    );
    assert.deepEqual(await state("n1"), [...entries, "next"]);
  });
}

Deno.test("replicated log: entries learned during recovery are applied once and in order", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  const entries = words(300);
  await ask("n0", (log) => proposeAll(log, entries));
  cluster.kill("n1");
  cluster.start("n1");
  for (const slot of [0, 5, 299]) {
    const notify = (log: ReplicatedLog<string[]>) =>
      log.learn(slot, [entries[slot]]);
    await ask("n1", notify, "n0");
    await cluster.pass(1);
  }
  await cluster.pass(1000);
  assert.deepEqual(await state("n1"), entries);
  await ask("n0", (log) => log.propose(["next"]));
  await cluster.pass(2500);
  assert.deepEqual(await state("n1"), [...entries, "next"]);
});

Deno.test("replicated log: old notifications during a restart are not mistaken for the end of the log", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  const entries = words(20);
  await ask("n0", (log) => proposeAll(log, entries));
  const step = listed({ quick: 3 * LATENCY, all: LATENCY / 2 });
  for (let early = 0; early <= 10 * LATENCY; early += LATENCY / 2) {
    for (let late = early; late <= 10 * LATENCY; late += step) {
      cluster.kill("n1");
      cluster.start("n1");
      await cluster.pass(early);
      await ask("n1", (log) => log.learn(3, [entries[3]]), "n0");
      await cluster.pass(late - early);
      await ask("n1", (log) => log.learn(9, [entries[9]]), "n0");
      assert.deepEqual(
        await state("n1"),
        entries,
        `after ${early} and ${late} ms`,
      );
    }
  }
});

Deno.test("replicated log: learning a later slot during recovery does not repeat reads in flight", async () => {
  const { cluster, ask, state } = createCluster(3, 40);
  await cluster.ready();
  const entries = words(20);
  await ask("n0", (log) => proposeAll(log, entries));
  cluster.kill("n1");
  const before = cluster.sent.length;
  cluster.start("n1");
  await cluster.pass(100);
  await ask("n1", (log) => log.learn(19, [entries[19]]), "n0");
  assert.deepEqual(await state("n1"), entries);
  const reads = cluster.sent.slice(before).filter((
    { src, body },
  ) => src === "n1" && body.type === "read")
    .map((packet) => `${packet.body.key}`);
  for (let i = 0; i < 19; i++) {
    assert.equal(reads.filter((key) => key === `log/${i}`).length, 1, `${i}`);
  }
});

Deno.test("replicated log: catchUp applies every earlier entry, even with gaps or a catch-up in flight", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  const entries = words(20);
  const caughtUp = async (action: (log: ReplicatedLog<string[]>) => void) => {
    await ask("n1", (log) => {
      action(log);
      return log.catchUp();
    });
    return state("n1");
  };
  await ask("n0", (log) => proposeAll(log, entries.slice(0, 10)));
  assert.deepEqual(
    await caughtUp((log) => log.learn(3, [entries[3]])),
    entries.slice(0, 10),
  );
  ask("n1", (log) => log.catchUp()); // finds nothing new after 2 * LATENCY
  await cluster.pass(1.5 * LATENCY);
  await ask("n0", (log) => proposeAll(log, entries.slice(10)), "n1");
  assert.deepEqual(await caughtUp(() => {}), entries);
});

Deno.test("replicated log: catchUp during recovery includes all segments", async () => {
  const found: number[] = [];
  const cluster = new Cluster((node) => {
    const applied: string[] = [];
    const log = new ReplicatedLog<string[]>(node, "log", {
      shape: array(string),
      apply(words) {
        applied.push(...words);
        return words;
      },
      merge: (entries) => entries.flat(),
    });
    node.onInit(async () => {
      await log.catchUp();
      found.push(applied.length);
      if (found.length === 1) await proposeAll(log, words(300));
    });
  }, { latency: LATENCY });
  await cluster.ready();
  cluster.kill("n0");
  await cluster.start("n0").first();
  assert.deepEqual(found, [0, 300]);
});

Deno.test("replicated log: a node that cannot apply a segment logs the error and serves no clients", async () => {
  const logged: string[] = [];
  let isBroken = false;
  const cluster = new Cluster((node) => {
    const log = new ReplicatedLog<string[]>(node, "log", {
      shape: array(string),
      apply(words) {
        if (isBroken) throw new Error("no room");
        return words;
      },
      merge: (entries) => entries.flat(),
    });
    node.on(askMessage, async () => {
      await proposeAll(log, words(300));
      return { type: "ask_ok", value: null };
    });
  }, { latency: LATENCY, log: (text) => logged.push(text) });
  await cluster.call("n0", askMessage());
  cluster.kill("n0");
  isBroken = true;
  cluster.start("n0");
  const { replies } = cluster.submit("n0", { type: "ask" });
  await cluster.pass(3000);
  assert.deepEqual(replies, []);
  assert.match(logged.join(), /Error: no room/);
});

Deno.test("replicated log: a proposal during recovery follows all existing entries", async () => {
  const { cluster, ask } = createCluster();
  await cluster.ready();
  await ask("n0", (log) => proposeAll(log, words(300)));
  cluster.kill("n1");
  cluster.start("n1");
  const proposed = await ask("n1", (log) => log.propose(["next"]), "n0");
  assert.deepEqual(proposed, { slot: 300, isChosen: true });
});

Deno.test("replicated log: every node skips a stored value that is not a valid entry", async () => {
  const { cluster, ask, state } = createCluster();
  await cluster.ready();
  const write = { type: "write", key: "log/1", value: { not: "an entry" } };
  await cluster.submit("lin-kv", write).first();
  const results = await ask("n0", (log) => proposeAll(log, ["a", "b", "c"]));
  assert.deepEqual(
    (results as { isChosen: boolean }[]).map((result) => result.isChosen),
    [true, false, true],
  );
  await cluster.pass(2500);
  for (const id of cluster.ids) assert.deepEqual(await state(id), ["a", "c"]);
});

for (const missed of [0, 1, 2, 3, 100, 1000]) {
  Deno.test(`replicated log: catching up on ${missed} slots takes at most two reads per slot, or one if none was missed`, async () => {
    const { cluster, ask } = createCluster(2, 1);
    await cluster.ready();
    await ask("n0", (log) => proposeAll(log, words(missed)));
    let reads = 0;
    cluster.isLost = (src, _dest, { type }) => {
      if (src === "n1" && type === "read") reads++;
      return false;
    };
    const length = await ask(
      "n1",
      (log) => log.catchUp().then(() => log.length),
    );
    assert.equal(length, missed);
    assert.ok(reads <= Math.max(2 * missed, 1), `${reads} reads`);
  });
}

type Hooks = Pick<
  ReplicatedLogOptions<string[]>,
  "onRead" | "onIdle" | "onSegment"
>;

/** A single node's copy of a log. The test acts as the other writers. */
class Learner {
  readonly cluster: Cluster;
  readonly revealed = new Revealed();
  log!: ReplicatedLog<string[]>;
  applied: string[] = [];

  constructor(hooks: Hooks = {}, latency = LATENCY) {
    this.cluster = new Cluster((node) => {
      this.applied = [];
      this.log = new ReplicatedLog(this.revealed.watch(node), "log", {
        ...hooks,
        shape: array(string),
        apply: (entry) => {
          this.applied.push(...entry);
          return entry;
        },
        merge: (entries) => entries.flat(),
      });
    }, { latency });
  }

  static async start(hooks?: Hooks, latency?: number): Promise<Learner> {
    const learner = new Learner(hooks, latency);
    await learner.recovered();
    return learner;
  }

  /** Waits until the log is ready, and forgets the messages so far. */
  async recovered(): Promise<void> {
    while (!this.log.isReady) await this.cluster.pass(LATENCY);
    this.cluster.sent.length = 0;
  }

  store(key: string, value: unknown): void {
    this.cluster.submit("lin-kv", { type: "write", key, value });
  }

  /** Fills slots in lin-kv, each with its own number as the only word. */
  fill(slots: Iterable<number>): void {
    for (const slot of slots) this.store(`log/${slot}`, ["other", [`${slot}`]]);
  }

  /** Reports slots that `fill` has written, as a peer would. */
  report(...slots: number[]): void {
    for (const slot of slots) this.log.learn(slot, [`${slot}`]);
  }

  /** Returns the keys of the requests of a type since the recovery. */
  keys(type: "read" | "cas"): unknown[] {
    return this.cluster.sent.filter(({ body }) => body.type === type)
      .map(({ body }) => body.key);
  }
}

const NEVER_POLLS: Hooks = { onIdle: () => false };

Deno.test("replicated log: a node is ready only when it has applied the stored entries", async () => {
  const learner = new Learner();
  learner.fill([0, 1, 2]);
  assert.equal(learner.log.isReady, false);
  await learner.recovered();
  assert.deepEqual(learner.applied, words(3));
});

Deno.test("replicated log: a gap causes one read for each missing slot", async () => {
  const learner = await Learner.start(NEVER_POLLS);
  learner.fill([0, 1, 2, 3, 4, 5]);
  learner.report(1, 3);
  await learner.cluster.pass(500);
  assert.deepEqual(learner.applied, words(4));
  learner.report(5);
  await learner.cluster.pass(500);
  assert.deepEqual(learner.applied, words(6));
  assert.deepEqual(learner.keys("read"), ["log/0", "log/2", "log/4"]);
});

Deno.test("replicated log: a node waits 100 ms for a missing slot, from the time that the gap opens", async () => {
  const learner = await Learner.start(NEVER_POLLS);
  learner.fill([0, 1, 2]);
  learner.report(0);
  await learner.cluster.pass(50);
  learner.report(0); // A duplicate opens no gap.
  await learner.cluster.pass(10);
  learner.report(2);
  await learner.cluster.pass(99);
  assert.deepEqual(learner.keys("read"), []);
  await learner.cluster.pass(2);
  assert.deepEqual(learner.keys("read"), ["log/1"]);
});

Deno.test("replicated log: onRead receives only the valid entries that were read after startup", async () => {
  const read: [number, string[]][] = [];
  const learner = new Learner({ onRead: (...args) => read.push(args) });
  learner.fill([0]);
  await learner.recovered();
  learner.log.propose(["mine"]);
  await learner.cluster.pass(100);
  learner.fill([2, 3, 5]);
  learner.store("log/4", "invalid");
  learner.report(2);
  learner.log.propose(["loses slot 3"]);
  await learner.cluster.pass(1500);
  assert.deepEqual(learner.applied, ["0", "mine", "2", "3", "5"]);
  assert.deepEqual(read, [[3, ["3"]], [5, ["5"]]]);
});

Deno.test("replicated log: an idle node polls every 750 ms", async () => {
  const learner = await Learner.start();
  await learner.cluster.pass(LATENCY);
  for (let polls = 0; polls < 3; polls++) {
    await learner.cluster.pass(700);
    assert.equal(learner.keys("read").length, polls);
    await learner.cluster.pass(50);
    assert.equal(learner.keys("read").length, polls + 1);
  }
});

Deno.test("replicated log: new slots postpone the poll, but repeated reports do not", async () => {
  const learner = await Learner.start();
  for (let slot = 0; slot < 6; slot++) {
    if (slot < 3) learner.report(slot);
    else learner.log.propose(["mine"]);
    await learner.cluster.pass(400);
  }
  assert.deepEqual(learner.keys("read"), []);
  learner.report(0);
  await learner.cluster.pass(400);
  assert.deepEqual(learner.keys("read"), ["log/6"]);
});

Deno.test("replicated log: onIdle receives the length and the faster of the last two polls, and can prevent a poll", async () => {
  const calls: [length: number, pollTime: number][] = [];
  const learner = await Learner.start({
    onIdle: (...args) => calls.push(args) <= 2,
  });
  learner.fill([0]); // The first poll takes two round trips, and the second one.
  await learner.cluster.pass(2500);
  assert.deepEqual(calls, [[0, 0], [1, 0], [1, 2 * LATENCY]]);
  assert.deepEqual(learner.keys("read"), ["log/0", "log/1", "log/1"]);
});

Deno.test("replicated log: calls of catchUp during a read share one later read", async () => {
  const learner = await Learner.start(NEVER_POLLS);
  for (let i = 0; i < 5; i++) {
    learner.log.catchUp();
    await learner.cluster.pass(1);
  }
  await learner.cluster.pass(100);
  assert.deepEqual(learner.keys("read"), ["log/0", "log/0"]);
});

Deno.test("replicated log: catchUp doubles its progress with each round trip", async () => {
  const learner = await Learner.start(NEVER_POLLS);
  learner.fill(Array(16).keys());
  learner.log.catchUp();
  await learner.cluster.pass(1);
  for (const length of [1, 2, 4, 8, 16]) {
    await learner.cluster.pass(2 * LATENCY);
    assert.equal(learner.log.length, length);
  }
});

Deno.test("replicated log: a node that is cut off reads ahead, except for a while after a slow read", async () => {
  const learner = await Learner.start(NEVER_POLLS);
  const { cluster, log } = learner;
  /** Catches up on three new slots, and returns the reads beyond the log's end. */
  async function readsAhead(latency: number): Promise<number> {
    const end = log.length + 3;
    learner.fill(Array(end).keys());
    await cluster.pass(200);
    cluster.latencyOf = () => latency;
    cluster.sent.length = 0;
    log.catchUp();
    await cluster.pass(8 * latency);
    assert.equal(log.length, end);
    return new Set(learner.keys("read")).size - 4;
  }
  assert.ok(await readsAhead(100) > 0, "no peer reports the slots");
  assert.equal(await readsAhead(150), 0, "the first read is slow");
  assert.equal(await readsAhead(100), 0, "a recent read was slow");
  await cluster.pass(60_000);
  assert.ok(await readsAhead(100) > 0, "the slow read was long ago");
});

Deno.test("replicated log: a node forgets after 30 seconds that it was cut off", async () => {
  /** Returns the reads for one slot, some time after a node has missed three. */
  async function readsAfter(ms: number): Promise<number> {
    const learner = await Learner.start(NEVER_POLLS, 100);
    const { cluster, log } = learner;
    learner.fill([0, 1, 2]);
    log.catchUp();
    await cluster.pass(ms);
    learner.fill([3]);
    cluster.sent.length = 0;
    log.catchUp();
    await cluster.pass(1000);
    return new Set(learner.keys("read")).size;
  }
  assert.equal(await readsAfter(29_000), 13);
  assert.equal(await readsAfter(31_000), 2);
});

Deno.test("replicated log: recovery reads the slots of an invalid segment, and skips invalid slots", async () => {
  const learner = new Learner();
  learner.store("log/segment/0", "invalid");
  learner.store("log/1", "invalid");
  learner.fill([0, 2]);
  await learner.recovered();
  assert.deepEqual(learner.applied, ["0", "2"]);
});

Deno.test("replicated log: a slot that is reported during recovery is kept unless a segment includes it", async () => {
  const learner = new Learner(NEVER_POLLS);
  learner.store("log/segment/0", words(128));
  learner.report(0, 127, 128);
  await learner.recovered();
  assert.deepEqual(learner.applied, words(129));
  // The discarded reports are no gap, so the next gap gets its full waiting time.
  learner.report(129);
  await learner.cluster.pass(60);
  learner.report(131);
  await learner.cluster.pass(60);
  assert.deepEqual(learner.keys("read"), []);
});

Deno.test("replicated log: after startup, a node applies only the segments that onSegment accepts", async () => {
  async function slotsRead(onSegment?: Hooks["onSegment"]): Promise<number> {
    let count = 0;
    const onRead = () => void count++;
    const learner = await Learner.start({ ...NEVER_POLLS, onRead, onSegment });
    const all = words(4 * 128 + 1);
    learner.fill(all.keys());
    for (let i = 0; i < 4; i++) {
      learner.store(`log/segment/${i}`, all.slice(128 * i, 128 * (i + 1)));
    }
    learner.report(0, 4 * 128);
    await learner.cluster.pass(1000);
    assert.deepEqual(learner.applied, all);
    return count;
  }
  assert.equal(await slotsRead(() => true), 127);
  assert.equal(await slotsRead(([first]) => first !== "256"), 127 + 128);
  assert.equal(await slotsRead(), 4 * 128 - 1);
});

Deno.test("replicated log: a node keeps the entries of two segments at most, until it has stored them", async () => {
  const learner = await Learner.start(NEVER_POLLS);
  const { name, log, unsaved } = learner.revealed.get<
    { name: string; log: unknown; unsaved: Map<number, unknown> }
  >("replicated-log");
  assert.equal(name, "log");
  assert.equal(log, learner.log);
  learner.report(...Array(4 * 128).keys());
  assert.deepEqual([...unsaved.keys()], [2, 3]);
  learner.log.propose(["first of segment 4"]);
  await learner.cluster.pass(500);
  assert.ok(learner.keys("cas").includes("log/segment/3"));
  assert.deepEqual([...unsaved.keys()], [4]);
});
