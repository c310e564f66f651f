/**
 * Tests the causes reported for common mistakes in counters, IDs and stores.
 */
import assert from "node:assert/strict";
import { type Program } from "@glomers/maelstrom";
import { loadWording } from "@glomers/test-support";
import {
  asynchronousReplicas,
  gossipsTotal,
  idsFromMessageIds,
  initializesAgain,
  load,
  mismatch,
  missing,
  proxy,
  readsFromFollowers,
  resendsAdds,
  store,
} from "./beginner_nodes.ts";
import { idsFrom } from "./buggy_nodes.ts";
import { diagnosed } from "@glomers/test-support/runs";

const wording = loadWording(import.meta.url);

const ONE_STORE = "-w lin-kv --node-count 1 --concurrency 4n --rate 100";
const STORES =
  "-w lin-kv --node-count 3 --concurrency 2n --rate 100 --latency 20";
const COUNTER = "-w g-counter --node-count 3 --rate 30";
const IDS = "-w unique-ids --node-count 3 --concurrency 2n --rate 50";

type Case = readonly [
  name: string,
  cause: string | undefined,
  flags: string,
  Program,
];

const cases: readonly Case[] = [
  [
    "0 is treated as missing",
    "falsy-value",
    ONE_STORE,
    store({ get: (values, key) => values.get(key) || missing() }),
  ],
  [
    "a missing key is read as 0",
    "default-value",
    ONE_STORE,
    store({ get: (values, key) => values.get(key) ?? 0 }),
  ],
  [
    "cas ignores from",
    "cas-ignores-from",
    ONE_STORE,
    store({ cas: (values, key, _, to) => values.set(key, to) }),
  ],
  [
    "cas swaps its arguments",
    "cas-swapped",
    ONE_STORE,
    store({
      cas: (values, key, from, to) =>
        load(values, key) === to ? values.set(key, from) : mismatch(),
    }),
  ],
  [
    "cas stores nothing",
    "cas-not-stored",
    ONE_STORE,
    store({
      cas: (values, key, from) => load(values, key) === from || mismatch(),
    }),
  ],
  [
    "cas returns error 20 for a mismatch",
    "wrong-error-code",
    ONE_STORE,
    store({
      cas: (values, key, from, to) =>
        load(values, key) === from ? values.set(key, to) : missing(),
    }),
  ],
  [
    "cas returns no error for a mismatch",
    "cas-false-ok",
    ONE_STORE,
    store({
      cas: (values, key, from, to) =>
        load(values, key) === from && values.set(key, to),
    }),
  ],
  [
    "cas compares a string with a number",
    "cas-never-matches",
    ONE_STORE,
    store({
      cas: (values, key, from, to) =>
        load(values, key) === `${from}` ? values.set(key, to) : mismatch(),
    }),
  ],
  [
    "a store with a mistake that has no model",
    undefined,
    ONE_STORE,
    store({
      cas: (values, key, from, to) =>
        Number(load(values, key)) >= Number(from)
          ? values.set(key, to)
          : mismatch(),
    }),
  ],
  [
    "replicas answer on their own",
    "stale-replica",
    STORES,
    asynchronousReplicas,
  ],
  [
    "a follower receives copies out of order",
    "reordered-copies",
    `${STORES} --latency-dist exponential --seed s16`,
    readsFromFollowers,
  ],
  [
    "a proxy reports a timeout as a definite error",
    "false-failure",
    `${STORES} --concurrency 4n --latency 5 --p-loss 0.1 --time-limit 20 --seed s18`,
    proxy("fails on timeouts"),
  ],
  ["a proxy ignores errors", "error-ignored", STORES, proxy("ignores errors")],
  [
    "a proxy reads and then writes",
    "lost-update",
    `${STORES} --rate 300 --concurrency 4n`,
    proxy("reads and writes"),
  ],
  [
    "totals are merged with max",
    "merged-by-max",
    `${COUNTER} --latency 100`,
    gossipsTotal(Math.max),
  ],
  [
    "totals are overwritten",
    "merged-by-replace",
    `${COUNTER} --latency 100`,
    gossipsTotal((_, received) => received),
  ],
  [
    "totals are added",
    "merged-by-sum",
    `${COUNTER} --rate 10`,
    gossipsTotal((own, received) => own + received),
  ],
  [
    "totals are merged by an unknown rule",
    undefined,
    COUNTER,
    gossipsTotal(Math.min),
  ],
  [
    "resends are counted",
    "resend-counted",
    `${COUNTER} --p-loss 0.1`,
    resendsAdds,
  ],
  ["the key is initialized again", "reset", COUNTER, initializesAgain],
  ["IDs contain the msg_id", "id-from-msg-id", IDS, idsFromMessageIds],
  ["IDs are constant", "id-constant", IDS, idsFrom((node) => node.id)],
  [
    "IDs contain the time in seconds",
    "same-tick",
    IDS,
    idsFrom((node) => `${node.id}-${Math.floor(node.now() / 1000)}`),
  ],
  [
    "IDs are small random numbers",
    undefined,
    IDS,
    idsFrom((node) => `${node.id}-${Math.floor(node.random() * 100)}`),
  ],
];

for (const [name, expected, flags, program] of cases) {
  Deno.test(`causes: ${name}`, async (t) => {
    const { run, cause, text } = await diagnosed(
      program,
      `--time-limit 3 --seed 2 ${flags}`,
    );
    assert.equal(run.valid, false);
    assert.equal(cause, expected, text);
    wording.assert(t, text);
  });
}
