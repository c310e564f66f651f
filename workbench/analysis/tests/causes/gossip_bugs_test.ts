/**
 * Tests the causes reported for common mistakes in broadcast and g-set nodes.
 */
import assert from "node:assert/strict";
import { type Program } from "@glomers/maelstrom";
import { loadWording } from "@glomers/test-support";
import { diagnosed } from "@glomers/test-support/runs";
import { batcher, flooder } from "./gossip_nodes.ts";

const wording = loadWording(import.meta.url);

const LOAD = "-w broadcast --node-count 5 --rate 30 --latency 50 " +
  "--time-limit 4 --seed 2";
const PARTITIONS = "--nemesis partition --nemesis-interval 1";

type Case = readonly [
  name: string,
  cause: string,
  program: Program,
  flags?: string,
];

const cases: readonly Case[] = [
  [
    "only the first neighbor",
    "first-recipient-only",
    flooder({ neighbors: (topology, id) => topology[id].slice(0, 1) }),
  ],
  [
    "a captured loop variable",
    "last-recipient-only",
    flooder({ neighbors: (topology, id) => topology[id].slice(-1) }),
  ],
  [
    "another node's neighbors",
    "wrong-neighbors",
    flooder({ neighbors: (topology) => topology.n0 }),
  ],
  [
    "its own ID as the recipient",
    "sent-to-self",
    flooder({ neighbors: (_, id) => [id] }),
  ],
  [
    "only neighbors with a greater ID",
    "no-route",
    flooder({
      neighbors: (topology, id) => topology[id].filter((peer) => peer > id),
    }),
  ],
  ["no neighbors", "never-sent", flooder({ neighbors: () => [] })],
  ["no forwarding", "not-forwarded", flooder({ forwardTo: () => [] })],
  [
    "forwarding only to the sender",
    "neighbor-omitted",
    flooder({ forwardTo: (_, sender) => [sender] }),
  ],
  [
    "forwarding only to the first neighbor",
    "neighbor-omitted",
    flooder({ forwardTo: (neighbors) => neighbors.slice(0, 1) }),
  ],
  ["a falsy 0", "not-kept", flooder({ accepts: (value) => Boolean(value) })],
  [
    "a maximum in place of a set",
    "smaller-ignored",
    flooder({ accepts: (value, values) => value > Math.max(...values) }),
  ],
  ["three attempts", "given-up", flooder({ attempts: 3 }), PARTITIONS],
  [
    "clearing the queue before the reply",
    "never-repeated",
    batcher({ clears: "at-once" }),
    PARTITIONS,
  ],
  [
    "clearing the whole queue on a reply",
    "skipped-in-flight",
    batcher({ clears: "all-on-reply" }),
  ],
  [
    "sending only the newest value",
    "skipped-all-but-last",
    batcher({ batch: (queue) => queue.slice(-1) }),
  ],
  [
    "an index that is off by one",
    "skipped-first",
    batcher({ batch: (queue) => queue.slice(1) }),
  ],
  [
    "a batch that is cleared before it is sent",
    "constant-body",
    batcher({ batch: () => [] }),
  ],
  ["a timer that stops", "stopped-sending", batcher({ rounds: 1 })],
  ["a timer that never starts", "never-sent", batcher({ rounds: 0 })],
  [
    "storing one value of a batch",
    "only-first-kept",
    batcher({ merge: (values, batch) => [...values, batch[0]] }),
  ],
  ["storing nothing", "not-kept", batcher({ merge: (values) => values })],
  [
    "storing a batch as one element",
    "nested-values",
    batcher({ merge: (values, batch) => [...values, batch] }),
  ],
  ["clearing the set", "discarded", batcher({ merge: () => [] })],
  ["replacing the set", "replaced", batcher({ merge: (_, batch) => batch })],
];

for (const [name, expected, program, flags] of cases) {
  Deno.test(`gossip bugs: ${name}`, async (t) => {
    const { cause, text } = await diagnosed(
      program,
      flags ? `${LOAD} ${flags}` : LOAD,
    );
    assert.equal(cause, expected, text);
    wording.assert(t, text);
  });
}

Deno.test("gossip bugs: the nodes are correct without their mistakes", async () => {
  for (const program of [flooder({}), batcher({})]) {
    assert.deepEqual((await diagnosed(program, LOAD)).run.findings, []);
  }
});
