import assert from "node:assert/strict";
import { parseRun } from "@glomers/cluster/options";
import { InProcessSeeds } from "@glomers/test-support/runs";
import { folderWith } from "@glomers/test-support/system";
import { explainFailure } from "../explanation/explain_failure.ts";
import { formatExplanation } from "../explanation/explanation_text.ts";
import { boilerplateOf, formatFields } from "../explanation/message_fields.ts";
import { ShrinkBudget } from "../shrink/budget.ts";
import { needs } from "@glomers/test-support";

/** Runs a failing program, and returns a function that formats its path. */
async function pathOf(
  source: string,
  flags: string,
): Promise<(width: number) => string> {
  using folder = folderWith({ "node.js": source });
  const file = `${folder.path}/node.js`;
  const seeds = new InProcessSeeds();
  const run = parseRun([
    "--program",
    file,
    ...`${flags} --latency 5 --seed 1`.split(" "),
  ]);
  const { events, ...verdict } = await seeds.run({ run, want: "events" });
  const { explanation } = await explainFailure(
    { run, verdict },
    new ShrinkBudget(seeds, Infinity),
  );
  assert.ok(explanation && events?.finding);
  const shown = explanation.timeline.filter(({ isMinor }) => !isMinor)
    .map(({ text }) => text).join("\n");
  for (const { message, isContext } of events.finding.steps) {
    if (message === undefined || isContext) continue;
    assert.match(shown, new RegExp(`#${message}\\b`));
  }
  return (width) =>
    formatExplanation(explanation, {
      finding: undefined,
      verbose: false,
      width,
    }).join("\n");
}

Deno.test("path: a stuck node shows its open request and its unchanged variables", async (t) => {
  const format = await pathOf(
    `import { message } from "glomers";
    export default (node) => {
      let askedAt, waiting = 0, asked;
      const fetch = message("fetch", {});
      node.on(fetch, () => {});
      function echo() {
        waiting++;
        if (askedAt === undefined) {
          askedAt = node.now();
          asked = { peers: new Set(node.peers), order: [1] };
          node.send(node.peers[0], fetch({}));
        }
        return new Promise(() => {});
      }
      node.serve("echo", { echo });
    };`,
    "-w echo --node-count 2 --concurrency 4n --rate 10 --time-limit 3",
  );
  const text = format(Infinity);
  assert.match(
    text,
    /n0 → n1 fetch #\d+ \(never sent to n1 again\)/,
  );
  assert.match(text, /echo #\d+ \(never answered\)/);
  assert.match(text, /n0, never changed again: .*askedAt = /);
  assert.match(text, /n0: waiting 0 → 1/);

  await t.step("a set inside a value prints as a set", () => {
    assert.match(text, /\{peers: Set \{"n1"\}, order: \[1\]\}/);
  });
  await t.step("lines fit the terminal and lose nothing", () => {
    const narrow = format(60);
    assert.deepEqual(
      narrow.split("\n").filter(({ length }) => length > 60),
      [],
    );
    assert.deepEqual(narrow.split(/\s+/), text.split(/\s+/));
  });
});

Deno.test("path: the messages that a finding cites are shown, and most others are not", async () => {
  const format = await pathOf(
    `import { json, message } from "glomers";
    export default (node) => {
      // The state is in an opaque object, as if the node were a process.
      const state = new WeakMap([[node, { values: [], lock: Promise.resolve() }]]);
      const exclusively = (action) =>
        state.get(node).lock = state.get(node).lock.then(action);
      const copy = message("copy", { value: json }, {});
      node.on(copy, ({ value }) => exclusively(() => {
        state.get(node).values.push(value);
        return { type: "copy_ok" };
      }));
      node.serve("broadcast", {
        topology: () => ({ type: "topology_ok" }),
        read: () => ({ type: "read_ok", messages: state.get(node).values }),
        broadcast: ({ message }) => exclusively(async () => {
          state.get(node).values.push(message);
          for (const peer of node.peers) {
            await node.rpc(peer, copy({ value: message }), { timeout: 60000 });
          }
          return { type: "broadcast_ok" };
        }),
      });
    };`,
    "-w broadcast --node-count 5 --rate 100 --time-limit 0.3 --availability total",
  );
  const text = format(Infinity);
  const omitted = Number(/(\d+) other messages omitted/.exec(text)?.[1]);
  assert.ok(omitted > 2 * text.match(/#\d+/g)!.length, text);
});

Deno.test("path: both events that stored one write are shown", async () => {
  const format = await pathOf(
    `import { RpcError } from "glomers";
    export default (node) => {
      const log = [], results = [];
      node.after(1500, () => void log.push(log[0]));
      const refuse = () => { throw new RpcError(11, "refused"); };
      node.serve("lin-kv", {
        write({ key, value }) {
          if (node.now() > 1400) refuse();
          log.push({ key, value });
          return { type: "write_ok" };
        },
        cas: refuse,
        read({ key }) {
          const { value } = log.findLast((entry) => entry.key === key) ?? refuse();
          results.push({ value });
          return { type: "read_ok", value };
        },
      });
    };`,
    "-w lin-kv --node-count 1 --concurrency 2 --rate 20 --time-limit 2 --request-mix probing",
  );
  assert.match(
    format(Infinity),
    /n0: log\[0\] added: (\{.*?\})[^]*\[log on n0 now has the same element twice\]\s+n0: log\[\d+\] added: \1/,
  );
});

Deno.test(
  "path: a duplicate shows the repeated delivery, even without variables",
  needs("slow"),
  async () => {
    const format = await pathOf(
      `import { json, message } from "glomers";
    export default (node) => {
      // The lists are in an opaque object, as if the node were a process.
      const lists = new WeakMap([[node, { known: [], own: [] }]]);
      const share = (values) =>
        node.peers.forEach((peer) => node.send(peer, { type: "share", values }));
      node.on(message("share", { values: json }), ({ values }) => void lists.get(node).known.push(...values));
      node.every(100, () => node.id === "n0" && share([]));
      node.after(1500, () => node.id === "n0" && share(lists.get(node).own));
      node.serve("broadcast", {
        topology: () => ({ type: "topology_ok" }),
        read: () => ({ type: "read_ok", messages: lists.get(node).known }),
        broadcast({ message }) {
          Object.values(lists.get(node)).forEach((list) => list.push(message));
          share([message]);
          return { type: "broadcast_ok" };
        },
      });
    };`,
      "-w broadcast --node-count 2 --rate 20 --time-limit 1",
    );
    const deliveries = format(Infinity).match(
      /n0 → n1 share #\d+ \{values: \[\d+/g,
    );
    const firstValues = deliveries?.map((line) => line.split("[")[1]) ?? [];
    assert.ok(new Set(firstValues).size < firstValues.length, format(Infinity));
  },
);

Deno.test("path: a long message first loses the fields that never vary", () => {
  const messages = [1, 2, 3].map((term) => ({
    rpc: {
      header: { address: "node-0.cluster:8300", protocolVersion: 3 },
      term,
    },
    ok: true,
  }));
  const format = (length: number) =>
    formatFields(messages[0], length, () => boilerplateOf(messages));
  assert.equal(format(30), "{rpc: {term: 1}, ok: true, …}");
  assert.match(format(100), /address.*protocolVersion/);
});

Deno.test(
  "path: routine removals of a value do not crowd out the message that erased it",
  needs("slow"),
  async () => {
    const format = await pathOf(
      `import { message } from "glomers";
    export default (node) => {
      let values = [];
      const queues = Object.fromEntries([..."abcdefghijkl"].map((name) => [name, []]));
      node.on(message("erase", {}), () => void (values = []));
      node.on(message("update", {}), ({ value }) => {
        values.push(value);
        Object.values(queues).forEach((queue, i) => {
          queue.push(value);
          node.after(1 + 400 * i, () => void queue.shift());
        });
      });
      node.every(100, () => node.send(node.peers[0], { type: "erase" }));
      node.on(message("broadcast", {}), ({ message: value }) => {
        for (const id of [node.id, ...node.peers]) node.send(id, { type: "update", value });
        return { type: "broadcast_ok" };
      });
      node.on(message("topology", {}), () => ({ type: "topology_ok" }));
      node.on(message("read", {}), () => ({ type: "read_ok", messages: values }));
    };`,
      "-w broadcast --node-count 2 --rate 20 --time-limit 1",
    );
    assert.match(format(200), /erase #.*\n.*values\[0\] removed \(was 0\)/);
  },
);

Deno.test("path: a reply stays on its request's line after omitted messages", () => {
  const [text] = formatExplanation({
    faults: [],
    isMinimal: true,
    randomChoices: [],
    omittedMessages: 7,
    timeline: [{ at: 1, text: "n0 → n1 ask", message: 1, to: ["n1"] }, {
      at: 2,
      text: "n1 → n0 ask_ok",
      message: 2,
      plainReply: { request: 1, label: "ask_ok" },
      omission: { node: "n0", count: 7, verboseCount: 7 },
    }],
  }, { finding: undefined, verbose: false });
  assert.match(text, /ask ⇒ ask_ok.*7/);
});
