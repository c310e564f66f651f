/** Tests the advice for mistakes that are common in a first program. */
import assert from "node:assert/strict";
import { json, message, type Program } from "@glomers/maelstrom";
import { assertMentions } from "@glomers/test-support";
import { diagnosed } from "@glomers/test-support/runs";

const LOAD = "--rate 10 --time-limit 1 --latency 50 --seed 1";
const BROADCAST = `-w broadcast --node-count 2 ${LOAD} --availability total`;

const gossip = message("gossip", { values: json }, {});

interface Mistakes {
  readonly forPeers?: (values: unknown[]) => unknown;
  readonly forClients?: (values: unknown[]) => unknown;
  readonly forwardsAgain?: boolean;
}

function broadcaster(
  { forPeers = Array.from, forClients = Array.from, forwardsAgain }: Mistakes,
): Program {
  return (node) => {
    const seen = new Set<unknown>();
    const add = async (value: unknown): Promise<void> => {
      if (seen.has(value) && !forwardsAgain) return;
      seen.add(value);
      await node.rpc(node.peers[0], gossip({ values: forPeers([value]) }));
    };
    node.on(gossip, async ({ values }) => {
      if (Array.isArray(values)) await add(values[0]);
      return { type: "gossip_ok" };
    });
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => ({
        type: "read_ok",
        messages: forClients([...seen]) as never,
      }),
      async broadcast({ message }) {
        await add(message);
        return { type: "broadcast_ok" };
      },
    });
  };
}

Deno.test("a call that nodes pass back and forth is a loop, not a deadlock", async () => {
  const { run, cause, text } = await diagnosed(
    broadcaster({ forwardsAgain: true }),
    BROADCAST,
  );
  assert.equal(cause, "passed-on-again", text);
  assert.ok(run.findings.every(({ type }) => type !== "wait-cycle"));
});

Deno.test("a call that returns to its sender once is no loop", async () => {
  const { run } = await diagnosed(broadcaster({}), `${BROADCAST} --p-loss 0.3`);
  assert.equal(run.valid, false);
  assert.ok(run.findings.every(({ type }) => type !== "forwarding-loop"));
});

Deno.test("a Set in a reply is named", async () => {
  const forClients = (values: unknown[]) => new Set(values);
  const { cause, text } = await diagnosed(
    broadcaster({ forClients }),
    BROADCAST,
  );
  assert.equal(cause, "not-json", text);
  assertMentions(text, "Set", "read_ok", "messages");
});

Deno.test("a nested Map in a message to a peer is named", async () => {
  const forPeers = (values: unknown[]) => ({ all: new Map(values.entries()) });
  const { cause, text } = await diagnosed(broadcaster({ forPeers }), BROADCAST);
  assert.equal(cause, "not-json", text);
  assertMentions(text, "Map", "gossip", "values");
});

Deno.test("an empty object in place of a list gets advice, but no cause", async () => {
  const { cause, text } = await diagnosed(
    broadcaster({ forClients: () => ({}) }),
    BROADCAST,
  );
  assert.equal(cause, undefined);
  assertMentions(text, "list", "Set");
});

Deno.test("a wrong count is blamed on silence only if there are several nodes", async () => {
  const counter = (initial: number): Program => (node) => {
    let value = initial;
    node.serve("g-counter", {
      read: () => ({ type: "read_ok", value }),
      add({ delta }) {
        value += delta;
        return { type: "add_ok" };
      },
    });
  };
  const flags = `-w g-counter ${LOAD} --node-count`;
  const cluster = await diagnosed(counter(0), `${flags} 3`);
  assert.equal(cluster.cause, "no-communication", cluster.text);
  const single = await diagnosed(counter(1), `${flags} 1`);
  assert.deepEqual([single.run.valid, single.cause], [false, undefined]);
});
