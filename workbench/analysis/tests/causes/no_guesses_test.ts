/**
 * Tests programs whose runs resemble those of a bug that they do not have. A
 * finding must describe the run and claim nothing about the code.
 */
import assert from "node:assert/strict";
import {
  array,
  integer,
  json,
  message,
  type Program,
  string,
} from "@glomers/maelstrom";
import { loadWording, needs } from "@glomers/test-support";
import { diagnosed } from "@glomers/test-support/runs";
import { JournalView } from "../../causes/journal_view.ts";

const wording = loadWording(import.meta.url);

/** Counts in steps of the cluster's size, and reads no clock. */
const stride: Program = (node) => {
  let count = 0;
  node.serve("unique-ids", {
    generate: () => ({
      type: "generate_ok",
      id: count++ * node.ids.length + node.ids.indexOf(node.id),
    }),
  });
};

Deno.test(
  "no guesses: IDs that grow steadily are not blamed on a clock",
  needs("slow"),
  async (t) => {
    const { run, text } = await diagnosed(
      stride,
      "-w unique-ids --node-count 3 --rate 1000 --time-limit 4 --nemesis kill " +
        "--nemesis-interval 1 --clock-skew 100 --seed s",
    );
    const [{ type, cause }] = run.findings;
    assert.deepEqual([type, cause], ["duplicated", undefined]);
    await wording.assert(t, text);
  },
);

const gossip = message("gossip", { values: array(integer) }, {});

/** Forwards every value, but empties a queue when a batch is acknowledged. */
const clearsQueue: Program = (node) => {
  const values = new Set<number>();
  const queues = new Map<string, number[]>();
  const learn = (value: number): void => {
    if (values.has(value)) return;
    values.add(value);
    for (const queue of queues.values()) queue.push(value);
  };
  node.every(500, async () => {
    await Promise.all([...queues].map(async ([peer, queue]) => {
      if (queue.length === 0) return;
      await node.rpc(peer, gossip({ values: [...queue] }));
      queue.length = 0;
    }));
  });
  node.on(gossip, (body) => {
    body.values.forEach(learn);
    return { type: "gossip_ok" };
  });
  node.serve("broadcast", {
    topology({ topology }) {
      for (const peer of topology[node.id]) queues.set(peer, []);
      return { type: "topology_ok" };
    },
    read: () => ({ type: "read_ok", messages: [...values] }),
    broadcast({ message }) {
      learn(Number(message));
      return { type: "broadcast_ok" };
    },
  });
};

Deno.test("no guesses: a value that arrived during an exchange is shown inside that exchange", async (t) => {
  const { run, cause, text } = await diagnosed(
    clearsQueue,
    "-w broadcast --node-count 5 --rate 10 --latency 20 --time-limit 3 --seed 1",
  );
  assert.equal(cause, "not-forwarded");
  const { messages } = JournalView.of(run);
  const shown = run.findings[0].steps
    .flatMap(({ message }) => message === undefined ? [] : [messages[message]]);
  assert.deepEqual(
    shown.slice(0, 3).map(({ type }) => type),
    ["gossip", "gossip", "gossip_ok"],
  );
  assert.equal(shown[1].to, shown[0].from);
  await wording.assert(t, text);
});

const append = message("append", { key: string, msg: json }, {
  offset: integer,
});

/** Forwards a send to the key's owner, but each node thinks the other owns it. */
const forwardsSends: Program = (node) => {
  const lengths = new Map<string, number>();
  node.on(append, ({ key }) => {
    const offset = lengths.get(key) ?? 0;
    lengths.set(key, offset + 1);
    return { type: "append_ok", offset };
  });
  node.serve("kafka", {
    async send({ key, msg }) {
      const { offset } = await node.rpc(node.peers[0], append({ key, msg }));
      return { type: "send_ok", offset };
    },
    poll: () => ({ type: "poll_ok", msgs: {} }),
    commit_offsets: () => ({ type: "commit_offsets_ok" }),
    list_committed_offsets: () => ({
      type: "list_committed_offsets_ok",
      offsets: {},
    }),
  });
};

Deno.test("no guesses: nodes that forward their sends are not said to act alone", async (t) => {
  const { run, cause, text } = await diagnosed(
    forwardsSends,
    "-w kafka --node-count 2 --concurrency 2n --rate 100 --time-limit 1 --seed 1",
  );
  assert.equal(run.findings[0].type, "inconsistent-offsets");
  assert.equal(cause, undefined);
  await wording.assert(t, text);
});
