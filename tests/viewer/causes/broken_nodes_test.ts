/** What a run says of a broken node, and does not say of a right one. */
import assert from "node:assert/strict";
import broadcast from "../../../broadcast.ts";
import counter from "../../../counter.ts";
import uniqueIds from "../../../unique_ids.ts";
import { plainStory, tellFindings } from "../../../checkers/findings/text.ts";
import tellAll from "../../../lessons/broadcast/1_tell_all.ts";
import readThenWrite from "../../../lessons/counter/1_read_then_write.ts";
import compareAndSet from "../../../lessons/counter/2_compare_and_set.ts";
import noAnswer from "../../../lessons/echo/1_no_answer.ts";
import nameAndCount from "../../../lessons/unique_ids/2_name_and_count.ts";
import nameAndTime from "../../../lessons/unique_ids/3_name_and_time.ts";
import {
  integer,
  type Program,
  RpcError,
  workloads,
} from "../../../lib/maelstrom.ts";
import { parseSimulateOptions } from "../../../workbench/cli/options.ts";
import { replay } from "../../../workbench/run/run.ts";
import durableSet from "../../nodes/durable_set.ts";
import { Desk } from "../../support/check_command.ts";

/** A run as the terminal and `--json` tell it. */
async function told(program: Program, flags: string) {
  using desk = new Desk();
  const options = parseSimulateOptions(
    `--program - --time-limit 5 ${flags}`.split(" "),
  );
  const { valid, history, explanation, notes, stories = [] } = await replay(
    options,
    program,
    desk.path,
    () => {},
  );
  const text = [...tellFindings(explanation, stories), ...notes].join("\n");
  return { valid, history, text, stories: stories.map(plainStory) };
}

/** Passes each value on once, to all others or to its neighbours. */
const flood = (toAll: boolean): Program => (node) => {
  const messages: unknown[] = [];
  let others: readonly string[] = [];
  node.serve("broadcast", {
    topology({ topology }) {
      others = toAll
        ? node.ids.filter((id) => id !== node.id)
        : topology[node.id];
      return { type: "topology_ok" };
    },
    read: () => ({ type: "read_ok", messages }),
    broadcast({ message }) {
      if (!messages.includes(message)) {
        messages.push(message);
        for (const id of others) node.send(id, { type: "broadcast", message });
      }
      return { type: "broadcast_ok" };
    },
  });
};

/** The first node runs all transactions; the others ask it twice for each. */
const asksTwice = (remembers: boolean): Program => (node) => {
  const store = new Map<unknown, unknown>();
  const before = new Map<string, Map<unknown, unknown>>();
  node.serve("txn-rw-register", {
    async txn({ txn }) {
      const [first] = node.ids;
      if (node.id !== first) {
        const request = workloads["txn-rw-register"].txn({ txn });
        await node.rpc(first, request);
        return await node.rpc(first, request);
      }
      const name = JSON.stringify(txn);
      const values = before.get(name) ?? store;
      if (remembers && name.includes("w")) before.set(name, new Map(values));
      for (const op of txn) {
        if (op[0] === "w") values.set(op[1], op[2]);
        else op[2] = values.get(op[1]) ?? null;
      }
      return { type: "txn_ok", txn };
    },
  });
};

const spread = "-w broadcast --node-count 5 --rate 10 --latency 20";
const kills = "--nemesis kill --nemesis-interval 1";
const clocks =
  `-w unique-ids --node-count 3 --rate 300 ${kills} --clock-skew 3000 --seed lesson/8`;
const cuts = `${spread} --nemesis partition --nemesis-interval 3`;

const causes: readonly (readonly [
  name: string,
  broken: Program,
  right: Program,
  flags: string,
  words: RegExp,
])[] = [
  [
    "a lost message",
    tellAll,
    broadcast,
    `${spread} --p-loss 0.1 --seed 1`,
    /once\. That got lost/,
  ],
  [
    "an old answer of seq-kv, with its lesson,",
    compareAndSet,
    counter,
    "-w g-counter --node-count 3 --rate 100 --seed 1",
    /seq-kv told.*the lesson counter\/2_compare_and_set/s,
  ],
  [
    "a clock that jumps",
    nameAndTime,
    uniqueIds,
    clocks,
    /clock can jump back/,
  ],
  [
    "a restart, whatever clocks do,",
    nameAndCount,
    uniqueIds,
    clocks,
    /forgot what it had given out/,
  ],
  [
    "a transaction that was sent twice",
    asksTwice(false),
    asksTwice(true),
    "-w txn-rw-register --node-count 3 --rate 100 --latency 20 --seed 1",
    /^.*\nThe transaction .* was sent twice from n\d to n0, which did it twice/,
  ],
  [
    "the way of a value that is too slow",
    flood(false),
    broadcast,
    "-w broadcast --node-count 25 --rate 100 --latency 100 --time-limit 2 --seed 1",
    /took longest\. It made 8 hops, (n\d+ → ){8}n\d+: \d+ ms under way/,
  ],
  [
    "one try by each of many",
    flood(true),
    broadcast,
    `${cuts} --seed 3`,
    /and n\d sent it to .* once\. That was cut off/,
  ],
];

for (const [name, broken, right, flags, words] of causes) {
  Deno.test(`told: ${name} is named, and nothing of a right node`, async () => {
    assert.match((await told(broken, flags)).text, words);
    assert.equal((await told(right, flags)).text, "");
  });
}

Deno.test("told: who acknowledges before the disk has it is told so, unless the disk was wiped", async () => {
  const flags =
    `-w g-set --node-count 1 --rate 50 ${kills} --disk --disk-latency 50 --seed 2`;
  assert.match(
    (await told(durableSet, `${flags} -- --hasty`)).text,
    /n0 acknowledged it before it was stored/,
  );
  assert.match(
    (await told(durableSet, `${flags} --wipe`)).text,
    /was killed, and none got it back/,
  );
  assert.equal((await told(durableSet, flags)).text, "");
});

Deno.test("told: a value that was sent to a killed node says so", async () => {
  using desk = new Desk();
  const file = `${desk.path}/faults.jsonl`;
  Deno.writeTextFileSync(
    file,
    '{"at":1,"do":"kill","node":"n1"}\n{"at":3000,"do":"start","node":"n1"}',
  );
  const flags =
    `${spread} --down-queue unbounded --script-of-faults ${file} --seed 1`;
  assert.match((await told(tellAll, flags)).text, /found them down/);
  assert.deepEqual((await told(broadcast, flags)).stories, []);
});

Deno.test("told: who passes because the partitions were mild is warned", async () => {
  const { valid, text } = await told(flood(true), `${cuts} --seed 2`);
  assert.equal(valid, true);
  assert.match(text, /^The partitions of this seed were mild: all nodes/);
});

Deno.test("told: an answer with a part of its transaction stands beside its request", async () => {
  const { text } = await told((node) => {
    node.serve("txn-rw-register", {
      txn: ({ txn }) => ({ type: "txn_ok", txn: txn.slice(0, 1) }),
    });
  }, "-w txn-rw-register --node-count 1 --seed 1");
  assert.match(
    text,
    /^n0 answered another transaction.*\n.*Maelstrom.*\n.*, and got /,
  );
});

Deno.test("told: steps name their events in the history", async () => {
  const { stories: [{ steps }], history } = await told(
    tellAll,
    `${spread} --p-loss 0.1 --seed 1`,
  );
  const { operation = -1, at = NaN } = steps.at(-1) ?? {};
  assert.equal(history[operation].time / 1e6, at);
  assert(steps.some(({ message }) => message !== undefined));
});

Deno.test("told: a headline leaves out the error's own words", async () => {
  const { stories } = await told(noAnswer, "-w echo --seed 1");
  for (const { headline } of stories) {
    assert(headline.split(" ").length <= 10, headline);
  }
});

Deno.test("told: a value that arrived and was ignored is not said never to have been sent", async () => {
  const { text } = await told((node) => {
    const messages: unknown[] = [];
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => ({ type: "read_ok", messages }),
      broadcast({ message }) {
        if (node.id !== "n1") {
          messages.push(message);
          node.send("n1", { type: "broadcast", message });
        }
        return { type: "broadcast_ok" };
      },
    });
  }, `${spread} --seed 1`);
  assert.match(text, /or it came and was not kept/);
});

/** Counts offsets in lin-kv, by a read and a write that others may come between. */
const racesInStore: Program = (node) =>
  node.serve("kafka", {
    async send({ key }) {
      const offset = await node.linKv.readOr(key, 0, integer);
      await node.linKv.write(key, offset + 1);
      return { type: "send_ok", offset };
    },
    poll: () => ({ type: "poll_ok", msgs: {} }),
    commit_offsets: () => ({ type: "commit_offsets_ok" }),
    list_committed_offsets: () => ({
      type: "list_committed_offsets_ok",
      offsets: {},
    }),
  });

Deno.test("told: nodes that share a store are not said to keep logs of their own", async () => {
  const { valid, text } = await told(
    racesInStore,
    "-w kafka --node-count 2 --rate 100 --latency 20 --seed 1",
  );
  assert.equal(valid, false);
  assert.doesNotMatch(text, /log of their own|in its memory/);
});

/** Loses updates until it is killed, and refuses everything afterwards. */
const givesUp: Program = (node) => {
  if (node.now() < 1) return readThenWrite(node);
  const refuse = () => Promise.reject(new RpcError(11, "not ready"));
  node.serve("g-counter", { add: refuse, read: refuse });
};

Deno.test("told: a node that never recovers gets no cause that belongs to wrong answers", async () => {
  const { stories } = await told(
    givesUp,
    "-w g-counter --node-count 2 --rate 100 --latency 20 --nemesis kill " +
      "--nemesis-interval 1 --recovers-within 1 --seed 1",
  );
  const stuck = stories.filter(({ type }) => type === "stuck");
  assert.ok(stuck.length > 0);
  for (const { cause } of stuck) assert.equal(cause, undefined);
});
