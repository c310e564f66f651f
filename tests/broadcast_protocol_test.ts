/** Tests a single broadcast node. Each test plays the part of its peers. */
import assert from "node:assert/strict";
import { type Body, ErrorCode, Node } from "@glomers/maelstrom";
import broadcast from "../broadcast.ts";
import { Clock } from "./support/clock.ts";
import { LinearizableStore } from "./support/services.ts";

/** A message's body, with its destination and the time of sending in ms. */
interface Sent extends Body {
  readonly dest: string;
  readonly time: number;
}

interface Setup {
  readonly args?: readonly string[];
  /** Whether the node runs without `--no-durable`, by default false. */
  readonly isDurable?: boolean;
  /** The size of the cluster, by default 3. */
  readonly nodes?: number;
  readonly linKv?: LinearizableStore;
}

/** The time of a subject's first tick, which is half an interval, in ms. */
const FIRST_TICK = 112.5;

/** A node whose timers have no jitter. */
class Subject {
  #questions = 0;
  readonly node: Node;
  readonly clock = new Clock();
  readonly revealed = new Map<string, object>();
  /** The error of the node's clock, in ms. It does not affect timers. */
  skew = 0;
  #sent: Sent[] = [];

  constructor(
    readonly id: string,
    { args = [], isDurable = false, nodes = 3, linKv }: Setup = {},
  ) {
    const { clock } = this;
    this.node = new Node({
      args: isDurable ? args : ["--no-durable", ...args],
      now: () => clock.now + this.skew,
      random: () => 0.5,
      setTimer: (callback, ms) => clock.setTimer(callback, ms),
      send: (_src, dest, text) => {
        const body: Body = JSON.parse(text);
        this.#sent.push({ ...body, dest, time: clock.now });
        if (!linKv || dest !== "lin-kv") return;
        const reply = { ...linKv.apply(body), in_reply_to: body.msg_id };
        clock.setDelivery(() => this.receive(dest, reply), 1);
      },
      reveal: (kind, state) => this.revealed.set(kind, state),
      log: (text) => {
        if (/\n\s+at /.test(text)) clock.fail(new Error(text));
      },
    });
    this.node.start(broadcast);
    const node_ids = Array.from({ length: nodes }, (_, i) => `n${i}`);
    this.receive("c0", { type: "init", node_id: id, node_ids });
  }

  receive(src: string, body: Body): void {
    this.node.receive({ src, dest: this.id, body });
  }

  /** Delivers a value from a client. */
  broadcast(message: unknown): void {
    this.receive("c0", { type: "broadcast", message });
  }

  /** Delivers an empty batch from the root with this index. */
  heartbeat(tree: number, have: object = {}, src = `n${tree}`): void {
    this.receive(src, { type: "batch", tree, runs: [], have });
  }

  /** Waits, and returns the messages that were sent since the last call. */
  async pass(ms: number, type?: string): Promise<Sent[]> {
    await this.clock.advance(ms);
    return this.#sent.splice(0).filter((sent) => !type || sent.type === type);
  }

  async request(body: Body): Promise<Sent> {
    this.receive("c0", { ...body, msg_id: 1 });
    const sent = await this.pass(20);
    return sent.find(({ dest }) => dest === "c0") ?? assert.fail("No reply.");
  }

  /** Returns the node that this one treats as the root. */
  async root(): Promise<string> {
    this.broadcast(`where to, at question ${++this.#questions}?`);
    return (await this.pass(1, "submit"))[0]?.dest ?? this.id;
  }
}

/** Describes each message as "TYPE DESTINATION VALUE...". */
function summary(sent: readonly Sent[]): string[] {
  return sent.map((body) =>
    [body.type, body.dest, ...valuesOf(body)].join(" ")
  );
}

/** Lists the time and the values of each message that has values for `dest`. */
function timeline(sent: readonly Sent[], dest: string): unknown[][] {
  return sent.filter((body) => body.dest === dest && valuesOf(body).length > 0)
    .map((body) => [body.time, ...valuesOf(body)]);
}

function valuesOf({ runs }: Body): unknown[] {
  return Array.isArray(runs) ? runs.flatMap(([, , values]) => values) : [];
}

/** Returns the runs for a value that is the first of an origin of that name. */
const runsWith = (value: string): unknown[] => [[value, 0, [value]]];
const submit = (value: string): Body => ({
  type: "submit",
  runs: runsWith(value),
});
/** The version vector of a node that has only `runsWith("x")`. */
const HAS_X = { x: [0, 1] };

const DIRECT: Setup = { args: ["--max-wait=0"] };
const SYNCHRONIZED: Setup = { args: ["--max-wait=1000"] };
/** The documented silence after which a follower takes over, in ms. */
const TAKEOVER = 1350;

// -------------------------------------------------------------- without faults

Deno.test("broadcast: a follower numbers its values and submits each at once", async () => {
  const n1 = new Subject("n1");
  n1.broadcast("a");
  n1.broadcast("b");
  const sent = await n1.pass(1);
  assert.deepEqual(summary(sent), ["submit n0 a", "submit n0 b"]);
  assert.deepEqual(sent[1].runs, [[n1.node.incarnation, 1, ["b"]]]);
});

Deno.test("broadcast: the root publishes at once after a lull, and otherwise once per --max-wait", async () => {
  const n0 = new Subject("n0", { args: ["--max-wait=200"] });
  await n0.pass(10);
  n0.receive("n1", submit("a"));
  assert.deepEqual(summary(await n0.pass(50)), ["batch n1 a", "batch n2 a"]);
  n0.receive("n2", submit("b"));
  n0.broadcast("c");
  assert.deepEqual(timeline(await n0.pass(300), "n1"), [[210, "b", "c"]]);
});

Deno.test("broadcast: a duplicate submission causes no batch", async () => {
  const n0 = new Subject("n0");
  n0.receive("n1", submit("a"));
  await n0.pass(1);
  n0.receive("n1", submit("a"));
  assert.deepEqual(await n0.pass(300), []);
});

Deno.test("broadcast: setting the root's clock back does not delay a batch", async () => {
  const n0 = new Subject("n0");
  n0.broadcast("a");
  await n0.pass(1);
  n0.skew = -60_000;
  n0.broadcast("b");
  assert.deepEqual(summary(await n0.pass(116)), ["batch n1 b", "batch n2 b"]);
});

Deno.test("broadcast: a follower stores a batch and forwards it to its children", async () => {
  const n1 = new Subject("n1", { nodes: 7, args: ["--fan-out=2"] });
  n1.receive("n0", {
    type: "batch",
    tree: 0,
    runs: runsWith("x"),
    have: HAS_X,
  });
  const sent = await n1.pass(1);
  assert.deepEqual(summary(sent), ["batch n3 x", "batch n4 x"]);
  assert.deepEqual([sent[0].tree, sent[0].have], [0, HAS_X]);
  assert.deepEqual((await n1.request({ type: "read" })).messages, ["x"]);
});

Deno.test("broadcast: a read has the first spelling of equal values", async () => {
  const n0 = new Subject("n0");
  n0.broadcast({ a: 1, b: 2 });
  n0.broadcast({ b: 2, a: 1 });
  const { messages } = await n0.request({ type: "read" });
  assert.equal(JSON.stringify(messages), '[{"a":1,"b":2}]');
});

Deno.test("broadcast: a topology is acknowledged and ignored", async () => {
  const n1 = new Subject("n1");
  const reply = await n1.request({
    type: "topology",
    topology: { n1: ["n2"] },
  });
  assert.equal(reply.type, "topology_ok");
  assert.equal(await n1.root(), "n0");
});

Deno.test("broadcast: malformed messages between nodes are refused", async () => {
  const malformed: Body[] = [
    { type: "submit", runs: ["a"] },
    { type: "batch", tree: 3, runs: [] },
    { type: "probe", tree: 3, have: {} },
  ];
  for (const body of malformed) {
    const { code } = await new Subject("n1").request(body);
    assert.equal(code, ErrorCode.malformedRequest, body.type);
  }
});

// --------------------------------------------------------------- lost messages

Deno.test("broadcast: a follower requests a missing value at once, and again until it arrives", async () => {
  const n1 = new Subject("n1");
  await n1.pass(FIRST_TICK);
  n1.heartbeat(0, HAS_X);
  assert.deepEqual(summary(await n1.pass(1)), ["digest n0"]);
  assert.deepEqual(await n1.pass(300), []); // The reply may be in flight.
  assert.deepEqual(summary(await n1.pass(300)), ["digest n0"]);
  n1.receive("n0", { type: "repair", runs: runsWith("x") });
  assert.deepEqual(await n1.pass(600), []);
});

Deno.test("broadcast: a follower resends a value only when it can no longer be in flight", async () => {
  const n1 = new Subject("n1");
  n1.broadcast("a");
  await n1.pass(300);
  n1.heartbeat(0);
  assert.deepEqual(await n1.pass(600), []);
  n1.heartbeat(0);
  assert.deepEqual(summary(await n1.pass(1)), ["repair n0 a"]);
});

Deno.test("broadcast: the root publishes the values of a repair, but only announces those of a transfer", async () => {
  const published = { repair: ["x"], transfer_data: [] };
  for (const [type, values] of Object.entries(published)) {
    const n0 = new Subject("n0");
    n0.receive("n1", { type, number: 0, runs: runsWith("x") });
    const [batch] = await n0.pass(1, "batch");
    assert.deepEqual([valuesOf(batch), batch.have], [values, HAS_X]);
  }
});

// -------------------------------------------------------------------- failover

Deno.test("broadcast: an idle root sends few heartbeats, but well before a follower would take over", async () => {
  const n0 = new Subject("n0", { args: ["--fan-out=1"] });
  const sent = await n0.pass(3000);
  assert.deepEqual(new Set(summary(sent)), new Set(["batch n1"]));
  assert.deepEqual([sent[0].runs, sent[0].have], [[], {}]);
  const interval = sent[1].time - sent[0].time;
  assert.ok(interval > 0.5 * TAKEOVER && interval < 0.75 * TAKEOVER);
  assert.deepEqual(await new Subject("n1").pass(sent[0].time + 300), []);
});

Deno.test("broadcast: a follower takes over after 1.35 s without a batch from a root", async () => {
  const n1 = new Subject("n1");
  await n1.pass(FIRST_TICK);
  n1.heartbeat(0);
  assert.deepEqual(await n1.pass(TAKEOVER - 50), []);
  n1.receive("n0", { type: "batch", tree: 0, runs: [] }); // It has no `have`.
  assert.deepEqual(summary(await n1.pass(100)), ["batch n2", "batch n0"]);
  assert.equal(await n1.root(), "n1");
});

Deno.test("broadcast: a root steps down only for an earlier node, and still sends the values that it holds", async () => {
  const n1 = new Subject("n1");
  await n1.pass(TAKEOVER);
  n1.heartbeat(2);
  assert.equal(await n1.root(), "n1");
  n1.broadcast("a");
  n1.heartbeat(0);
  const sent = await n1.pass(200, "batch");
  assert.deepEqual(summary(sent), ["batch n2 a", "batch n0 a"]);
  assert.equal(sent[0].have, undefined);
  assert.equal(await n1.root(), "n0");
});

Deno.test("broadcast: a follower switches to a later root only if its root's heartbeat is overdue", async () => {
  for (const [silence, root] of [[1000, "n0"], [1300, "n2"]] as const) {
    const n1 = new Subject("n1");
    await n1.pass(FIRST_TICK);
    n1.heartbeat(0);
    await n1.pass(silence);
    n1.heartbeat(2);
    assert.equal(await n1.root(), root);
  }
});

Deno.test("broadcast: a node exchanges values with a second root that reaches it directly", async () => {
  const n1 = new Subject("n1", { nodes: 4 });
  n1.broadcast("a");
  await n1.pass(1);
  n1.heartbeat(2, HAS_X, "n3");
  assert.deepEqual(await n1.pass(1), []);
  n1.receive("n2", { type: "probe", tree: 2, have: HAS_X });
  assert.deepEqual(summary(await n1.pass(1)), ["digest n2", "repair n2 a"]);
});

/** Waits for the next probes, and returns their destinations. */
async function nextProbes(subject: Subject): Promise<string[]> {
  for (let i = 0; i < 20; i++) {
    const probes = await subject.pass(100, "probe");
    if (probes.length > 0) return probes.map(({ dest }) => dest);
  }
  return assert.fail("The node sends no probes.");
}

Deno.test("broadcast: a replacement root probes all nodes but its children in turn, at a steady rate", async () => {
  const n1 = new Subject("n1", { nodes: 50, args: ["--fan-out=1"] });
  n1.receive("n0", { type: "batch", tree: 0, runs: runsWith("x") });
  const probes = await n1.pass(2000, "probe");
  const others = n1.node.peers.filter((peer) => peer !== "n2");
  assert.deepEqual(
    probes.slice(0, 2 * others.length).map(({ dest }) => dest),
    [...others, ...others],
  );
  assert.deepEqual([probes[0].tree, probes[0].have], [1, HAS_X]);
  const times = [...new Set(probes.map(({ time }) => time))];
  const gaps = times.slice(1).map((time, i) => time - times[i]);
  assert.equal(new Set(gaps).size, 1);
});

Deno.test("broadcast: each takeover begins by probing the first few nodes", async () => {
  const n1 = new Subject("n1", { nodes: 100 });
  const first = await nextProbes(n1);
  assert.ok(first[0] === "n0" && first.length < 50, `${first}`);
  n1.heartbeat(0);
  assert.deepEqual(await nextProbes(n1), first);
});

// ------------------------------------------------------------- the other modes

Deno.test("broadcast: in direct mode, a node sends a value to all others without claiming to be the root", async () => {
  const n1 = new Subject("n1", DIRECT);
  n1.broadcast("a");
  const sent = await n1.pass(1);
  assert.deepEqual(summary(sent), ["batch n2 a", "batch n0 a"]);
  assert.equal(sent[0].have, undefined);
});

Deno.test("broadcast: in synchronized mode, the root holds its values for --max-wait", async () => {
  const n0 = new Subject("n0", SYNCHRONIZED);
  await n0.pass(1000);
  n0.broadcast("a");
  assert.deepEqual(await n0.pass(500), []);
  n0.broadcast("b");
  assert.deepEqual(timeline(await n0.pass(600), "n1"), [[2000, "a", "b"]]);
});

Deno.test("broadcast: in synchronized mode, the root answers a round's submissions with one early batch", async () => {
  const n0 = new Subject("n0", SYNCHRONIZED);
  n0.broadcast("a");
  n0.receive("n1", submit("b"));
  assert.deepEqual(await n0.pass(10), []);
  n0.receive("n2", submit("c"));
  assert.deepEqual(summary(await n0.pass(100)), [
    "batch n1 b c a",
    "batch n2 b c a",
  ]);
  assert.deepEqual(await n0.pass(1200), []);
});

Deno.test("broadcast: in synchronized mode, a heartbeat replaces the batch that was scheduled", async () => {
  const n0 = new Subject("n0", SYNCHRONIZED);
  await n0.pass(500);
  n0.broadcast("a");
  assert.deepEqual(summary(await n0.pass(1500)), ["batch n1 a", "batch n2 a"]);
});

Deno.test("broadcast: only a batch from a follower's own root starts a round", async () => {
  const n1 = new Subject("n1", SYNCHRONIZED);
  n1.heartbeat(2);
  n1.broadcast("a");
  n1.heartbeat(0);
  n1.broadcast("b");
  assert.deepEqual(summary(await n1.pass(500)), ["submit n0 a"]);
});

Deno.test("broadcast: a further batch does not prolong a round", async () => {
  const n1 = new Subject("n1", SYNCHRONIZED);
  n1.heartbeat(0);
  n1.broadcast("a");
  await n1.pass(500);
  n1.heartbeat(0);
  n1.broadcast("b");
  assert.deepEqual(summary(await n1.pass(200)), ["submit n0 a b"]);
});

Deno.test("broadcast: a value that misses a round is held for the next one", async () => {
  const n1 = new Subject("n1", SYNCHRONIZED);
  n1.heartbeat(0);
  assert.deepEqual(await n1.pass(700), []); // An empty round sends nothing.
  n1.broadcast("a");
  n1.heartbeat(0);
  assert.deepEqual(await n1.pass(500), []);
  assert.deepEqual(summary(await n1.pass(200)), ["submit n0 a"]);
});

Deno.test("broadcast: a follower stops holding values if no batch follows a round", async () => {
  const n1 = new Subject("n1", SYNCHRONIZED);
  n1.heartbeat(0);
  await n1.pass(700);
  n1.broadcast("a");
  assert.deepEqual(summary(await n1.pass(300)), ["submit n0 a"]);
  n1.broadcast("b");
  assert.deepEqual(summary(await n1.pass(1)), ["submit n0 b"]);
});

// ------------------------------------------------------------------ durability

Deno.test("broadcast: a durable node restores its log, offers it in the first repair, and continues its numbering", async () => {
  const linKv = new LinearizableStore();
  const value = { by: "an earlier incarnation", values: ["a"] };
  linKv.apply({ type: "write", key: "broadcast/n1/0", value });
  const n1 = new Subject("n1", { isDurable: true, linKv });
  assert.deepEqual((await n1.request({ type: "read" })).messages, ["a"]);
  n1.heartbeat(0);
  assert.deepEqual(summary(await n1.pass(1)), ["repair n0 a"]);
  n1.broadcast("b");
  const [{ runs }] = await n1.pass(20, "submit");
  assert.deepEqual(runs, [["n1", 1, ["b"]]]);
});

Deno.test("broadcast: a durable node neither acknowledges nor sends a value before lin-kv has it", async () => {
  const n1 = new Subject("n1", { isDurable: true });
  n1.receive("c0", { type: "broadcast", message: "a", msg_id: 1 });
  assert.ok((await n1.pass(300)).every(({ dest }) => dest === "lin-kv"));
});

Deno.test("broadcast: the simulator sees a node's values, and whether they must survive a kill", async () => {
  for (const isLasting of [false, true]) {
    const linKv = new LinearizableStore();
    const n0 = new Subject("n0", { isDurable: isLasting, linKv });
    const reply = await n0.request({ type: "broadcast", message: 7 });
    assert.equal(reply.type, "broadcast_ok");
    const elements = new Map([["7", 7]]);
    assert.deepEqual(n0.revealed.get("sets"), { elements, isLasting });
  }
});
