import assert from "node:assert/strict";
import {
  KafkaInvariant,
  type RevealedKafka,
} from "../../../../state/invariants/solutions/kafka.ts";
import { type Op } from "@glomers/checkers/history";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

class Copy implements RevealedKafka {
  readonly logs = new Map<string, unknown[]>();
  readonly committed = new Map<string, number>();
  readonly machine = { position: 0, isReady: true };

  /** Applies one slot with a message and an optional commit. */
  take(message: unknown, committed?: number): this {
    this.logs.getOrInsert("k", []).push(message);
    if (committed !== undefined) this.committed.set("k", committed);
    this.machine.position++;
    return this;
  }
}

function twoCopies() {
  const invariant = new KafkaInvariant();
  const nodes = { n0: new Copy(), n1: new Copy() };
  for (const [id, copy] of Object.entries(nodes)) invariant.revealed(id, copy);
  return { invariant, ...nodes };
}

Deno.test("kafka invariant: a copy may lag behind another", () => {
  const { invariant, n0, n1 } = twoCopies();
  n0.take({ a: [1] }, 0).take("b");
  assert.equal(invariant.check("n0"), undefined);
  n1.take({ a: [1] }, 0);
  assert.equal(invariant.check("n1"), undefined);
  n1.take("b");
  assert.equal(invariant.check("n1"), undefined);
  assert.equal(invariant.end([]), undefined);
});

Deno.test("kafka invariant: different messages at one offset are reported", async (t) => {
  const { invariant, n0, n1 } = twoCopies();
  n0.take("a").take("b");
  n1.take("a").take("c");
  assert.equal(invariant.check("n0"), undefined);
  await wording.assert(t, invariant.check("n1"));
});

Deno.test("kafka invariant: a lowered offset or a shortened log on a running node is reported", async (t) => {
  const { invariant, n0, n1 } = twoCopies();
  n0.take("a", 5);
  assert.equal(invariant.check("n0"), undefined);
  n0.take("b", 4);
  await wording.assert(t, invariant.check("n0"));
  n1.take("a", 5).take("b");
  assert.equal(invariant.check("n1"), undefined);
  n1.logs.get("k")?.pop();
  n1.machine.position++;
  await wording.assert(t, invariant.check("n1"));
});

Deno.test("kafka invariant: copies at the same position with different commits are reported", async (t) => {
  const { invariant, n0, n1 } = twoCopies();
  n0.take("a", 5);
  n1.take("a");
  assert.equal(invariant.check("n0"), undefined);
  await wording.assert(t, invariant.check("n1"));
});

Deno.test("kafka invariant: a restarted node may lack its earlier state until it serves clients", async (t) => {
  const { invariant, n0 } = twoCopies();
  n0.take("a").take("b", 1);
  assert.equal(invariant.check("n0"), undefined);
  const restart = (): Copy => {
    invariant.killed("n0");
    const copy = new Copy();
    copy.machine.isReady = false;
    invariant.revealed("n0", copy);
    copy.take("a");
    assert.equal(invariant.check("n0"), undefined);
    return copy;
  };
  restart(); // This incarnation is killed before it is ready.
  restart().take("b", 1).machine.isReady = true;
  assert.equal(invariant.check("n0"), undefined);
  restart().machine.isReady = true;
  await wording.assert(t, invariant.check("n0"));
});

Deno.test("kafka invariant: every acknowledged send and commit must be on some node at the end", async (t) => {
  const { invariant, n0, n1 } = twoCopies();
  const op = { index: 0, time: 0, process: 0, type: "ok" } as const;
  const send: Op = { ...op, f: "send", value: [["send", "k", [1, "b"]]] };
  const poll: Op = { ...op, f: "poll", value: [["poll", { k: [[0, "a"]] }]] };
  const odd: Op = { ...op, f: "send", value: [["send", "k"], 3] };
  n0.take("a");
  await wording.assert(t, invariant.end([poll]));
  await wording.assert(t, invariant.end([send]));
  n1.take("a", 0).take("b");
  assert.equal(invariant.end([send, poll, odd]), undefined);
  n1.machine.isReady = false;
  await wording.assert(t, invariant.end([send]));
  n0.machine.isReady = false; // Both nodes are still recovering from lin-kv.
  assert.equal(invariant.end([send]), undefined);
});

Deno.test("kafka invariant: a check does not read the logs that the node has not accessed", () => {
  const { invariant, n0 } = twoCopies();
  let reads = 0;
  const idle = new Proxy(["a"], {
    get(target, property) {
      reads++;
      return Reflect.get(target, property);
    },
  });
  n0.logs.set("idle", idle);
  assert.equal(invariant.check("n0"), undefined);
  n0.take("a");
  assert.equal(invariant.check("n0"), undefined);
  const readsOfFirstCheck = reads;
  assert.ok(readsOfFirstCheck > 0);
  n0.take("b");
  assert.equal(invariant.check("n0"), undefined);
  assert.equal(reads, readsOfFirstCheck);
});
