/** Tests what a search says it has reached. */
import assert from "node:assert/strict";
import { TestCluster } from "../in_process/test_cluster.ts";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { message, type Program } from "@glomers/maelstrom";
import { runJob } from "../job/run_job.ts";
import { describeReach, MAX_NAMES, ReachCounter } from "../reach.ts";
import { type Verdict } from "../verdict.ts";

const [hello, unsent] = [message("hello", {}), message("unsent", {})];

/** Returns an echo node that greets its peers, and logs some lines once. */
const logging = (...lines: string[]): Program => (node) => {
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
  node.on(hello, () => lines.forEach((line) => node.log(line)));
  node.on(unsent, () => {});
  node.after(1, () => node.peers.forEach((peer) => node.send(peer, hello({}))));
};

async function verdictOf(
  program: Program,
  nodes: number = 2,
): Promise<Verdict> {
  const run = parseRun(
    `-w echo --program x.ts --seed 1 --time-limit 1 --node-count ${nodes}`
      .split(" "),
  );
  const { verdict } = await runJob({ run, want: "trace" }, {
    simulate: (settings) => simulate(run, program, settings),
  });
  return verdict;
}

function counterOf(...verdicts: Verdict[]): ReachCounter {
  const counter = new ReachCounter();
  for (const { reach } of verdicts) counter.add(reach);
  return counter;
}

Deno.test("reach: runs are counted by message and situation, and only idle handlers are named", async () => {
  const program = logging("reached: greeting", "reached: greeting");
  const [alone, pair] = [await verdictOf(program, 1), await verdictOf(program)];
  assert.deepEqual(counterOf(alone).totals, {
    messageTypes: {},
    reached: {},
    unusedHandlers: ["hello", "unsent"],
  });
  const expected = {
    messageTypes: { hello: 2 },
    reached: { greeting: 2 },
    unusedHandlers: ["unsent"],
  };
  assert.deepEqual(counterOf(alone, pair, pair).totals, expected);
  const merged = counterOf(alone);
  merged.merge(JSON.parse(JSON.stringify(counterOf(pair, pair).shard)));
  assert.deepEqual(merged.totals, expected);
});

Deno.test("reach: only the start of a message marks a situation, and any name stays a name", async () => {
  const { totals } = counterOf(
    await verdictOf(logging(
      "limit reached: 5",
      "reached:",
      "first\nreached: __proto__ \r",
      "2027/01/04 10:00:00 reached: from Go",
    )),
  );
  assert.deepEqual(Object.entries(totals.reached), [["__proto__", 1], [
    "from Go",
    1,
  ]]);
});

Deno.test("reach: a mark counts behind a logger's prefix, but not inside a message", async () => {
  const countsIn = async (line: string): Promise<boolean> =>
    "x" in counterOf(await verdictOf(logging(line))).totals.reached;
  const prefixes = [
    "INFO:root:",
    "2027-01-04 10:00:00,123 - node - INFO - ",
    "[2027-01-04T10:00:00Z INFO  node::gossip] ",
    "10:00:00.123 DEBUG ",
    "main.go:12: ",
    "n1 ",
  ];
  for (const prefix of prefixes) {
    assert.ok(await countsIn(`${prefix}reached: x`), prefix);
  }
  assert.ok(await countsIn('time=10:00 level=INFO msg="reached: x" peer=n1'));
  const messages = [
    'INFO:root:Received {"echo": "reached: x',
    "INFO:root:limit reached: x",
    "limit of 10 reached: x",
    "got a request: reached: x",
    "unreached: x",
  ];
  for (const line of messages) assert.ok(!await countsIn(line), line);
});

Deno.test("reach: a mark does not fail a unit test, but another line does", async () => {
  const passes = (text: string): Promise<boolean> =>
    new TestCluster((node) => node.log(text)).ready().then(
      () => true,
      () => false,
    );
  const texts = ["reached: x", "reached: x\noops", "limit reached: x", ""];
  assert.deepEqual(await Promise.all(texts.map(passes)), [
    true,
    false,
    false,
    false,
  ]);
});

Deno.test("reach: a mark changes neither the verdict nor the run", async () => {
  const { reach: _, ...plain } = await verdictOf(logging());
  const { reach: __, ...marked } = await verdictOf(
    logging("reached: no handler for x", "reached: assertion failed: x"),
  );
  assert.deepEqual(marked, plain);
});

Deno.test("reach: too many or too long names are cut, and the summary says so", async () => {
  const marks = (count: number) =>
    Array.from({ length: count }, (_, i) => `reached: s${i}`);
  const summaryOf = async (lines: string[], verbose: boolean) => {
    const { totals } = counterOf(await verdictOf(logging(...lines)));
    assert.ok(Object.keys(totals.reached).length <= MAX_NAMES);
    return new Map(describeReach(totals, verbose));
  };
  const full = await summaryOf(marks(MAX_NAMES), true);
  assert.deepEqual([
    full.has("truncated"),
    full.get("reached")?.split(",").length,
  ], [false, MAX_NAMES]);
  const many = await summaryOf(marks(MAX_NAMES + 1), false);
  assert.ok(many.has("truncated"));
  assert.match(many.get("reached")!, /and 92 more \(see --verbose\)$/);
  assert.ok(
    (await summaryOf([`reached: ${"x".repeat(101)}`], false)).has("truncated"),
  );
});
