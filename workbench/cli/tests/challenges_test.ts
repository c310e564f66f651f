import { UsageError } from "@glomers/flags";
import assert from "node:assert/strict";
import { statSync } from "node:fs";
import {
  beyond,
  challenges,
  challengesOf,
  compare,
  label,
  select,
  testArguments,
} from "@glomers/cluster/workloads";
import { workloads } from "@glomers/maelstrom";
import { summarize } from "@glomers/store/maelstrom";
import { parseTestOptions } from "../commands/test.ts";
import { explain } from "../commands/challenges/challenges.ts";
import { parse } from "../commands/challenges/options.ts";
import {
  faults,
  formatTargets,
  gradeChallenge,
  table,
} from "../commands/challenges/table.ts";
import { rejections } from "@glomers/test-support/system";
import { assertSnapshot, needs } from "@glomers/test-support";

const [echo] = select(["1"]);
const [efficient] = select(["3d", "3e"]);

Deno.test("challenges: thirteen runs cover all of fly.io's variants", () => {
  const lines = select([]);
  assert.equal(lines.length, 13);
  assert.equal(
    lines.map(label).join(" "),
    "1 2 3a 3b 3c 3d 3e 4 5a 5b 5c 6a 6b 6c",
  );
});

Deno.test("challenges: named challenges run once each, in order", () => {
  const ids = (...names: string[]) => select(names).map(({ id }) => id);
  assert.deepEqual(ids("5c", "3e", "3d", "1"), ["1", "3d", "5c"]);
  assert.deepEqual(ids("3e"), ["3e"]);
  assert.deepEqual(ids("4pn"), ["4pn"]);
  assert.throws(() => ids("1", "7"), RangeError);
});

Deno.test("challenges: the full pace uses fly.io's exact command", () => {
  const command = (id: string) =>
    testArguments(select([id])[0], "full", "BIN").join(" ");
  assert.equal(
    command("2"),
    "-w unique-ids --rate 1000 --node-count 3 --availability total " +
      "--nemesis partition --time-limit 30 --bin BIN",
  );
  assert.equal(
    command("3d"),
    "-w broadcast --node-count 25 --rate 100 --latency 100 --time-limit 20 " +
      "--bin BIN",
  );
});

Deno.test("challenges: a shortened run still has partitions", () => {
  const [partitioned] = select(["3c"]);
  const options = parseTestOptions(testArguments(partitioned, "short", "x"));
  assert.ok(options.nemesis.includes("partition"));
  assert.ok(options.nemesisIntervalSeconds < options.timeLimitSeconds / 2);
});

Deno.test("challenges: every solution is executable", needs("unix"), () => {
  for (const challenge of [...challenges, ...beyond]) {
    const script = new URL(`../../../${challenge.script}`, import.meta.url);
    assert.ok(((statSync(script).mode ?? 0) & 0o111) !== 0, challenge.script);
  }
});

Deno.test("challenges: every command parses", () => {
  for (const challenge of [...challenges, ...beyond]) {
    for (const pace of ["full", "short", 3] as const) {
      const args = testArguments(challenge, pace, "x", ["--dial", "1"]);
      const options = parseTestOptions(args);
      assert.deepEqual(options.args, ["--dial", "1"]);
      assert.ok(challenge.flags.includes(`-w ${options.workload} `));
    }
  }
});

Deno.test("challenges: a valid run that misses fly.io's targets does not pass", () => {
  const summary = { valid: true, explanation: [] };
  const good = { ...summary, msgsPerOp: 2, median: 180, max: 230 };
  assert.equal(gradeChallenge(efficient, good, 1).passed, true);

  const chatty = gradeChallenge(efficient, { ...good, msgsPerOp: 30 }, 1);
  assert.equal(chatty.passed, false);
  assert.deepEqual(chatty.comparisons.map(({ missed }) => missed.length), [
    1,
    1,
  ]);

  // A missing figure counts as a missed target.
  for (const { missed } of compare(efficient, {})) {
    assert.equal(missed.length, 3);
  }
});

Deno.test("challenges: a run that is not valid reports its cause but no missed targets", () => {
  const explanation = ["Node n0 ended by itself"];
  for (const valid of [false, "unknown"] as const) {
    const line = gradeChallenge(efficient, { valid, explanation }, 1);
    assert.deepEqual(line.explanation, explanation);
  }
});

// broadcast.ts --max-wait 1300, which batches for 3e and is too slow for 3d.
const frugal = {
  valid: true,
  explanation: [],
  msgsPerOp: 0.5,
  median: 815,
  max: 1572,
};

Deno.test("challenges: one run is compared with the targets of both 3d and 3e", () => {
  const both = gradeChallenge(efficient, frugal, 1);
  assert.equal(both.passed, false);
  assert.equal(both.verdict, "missed 3d");
  assert.equal(both.explanation.length, 2);
  assertSnapshot(
    import.meta.url,
    "cli_challenges/missed_target",
    [table([both]), ...formatTargets([both]), explain(both, false)].join("\n"),
  );

  // Twenty-five messages per operation are few enough for 3d.
  const star = { ...frugal, msgsPerOp: 25, median: 181, max: 207 };
  assert.equal(gradeChallenge(efficient, star, 1).verdict, "missed 3e");
  const slow = { ...frugal, msgsPerOp: 25 };
  assert.equal(gradeChallenge(efficient, slow, 1).verdict, "missed");
});

Deno.test("challenges: injected faults are listed", () => {
  const faultCounts = ["2 kills", "1 partition"];
  const line = gradeChallenge(efficient, { ...frugal, faultCounts }, 1);
  assertSnapshot(
    import.meta.url,
    "cli_challenges/faults",
    faults([line]).join("\n"),
  );
  assert.deepEqual(faults([gradeChallenge(efficient, frugal, 1)]), []);
});

Deno.test("challenges: if only 3e is named, only its targets apply", () => {
  const [only] = select(["3e"]);
  assert.equal(label(only), "3e");
  assert.equal(gradeChallenge(only, frugal, 1).verdict, "valid");
  const [first] = select(["3d"]);
  assert.equal(gradeChallenge(first, frugal, 1).verdict, "missed");
});

Deno.test("challenges: invalid and unknown runs do not pass", () => {
  for (const valid of [false, "unknown"] as const) {
    const line = gradeChallenge(echo, { valid, explanation: ["why"] }, 1);
    assert.equal(line.passed, false);
    assert.equal(line.verdict, valid === false ? "invalid" : "unknown");
  }
});

Deno.test("challenges: the table aligns the figures and marks absent ones", () => {
  const ok = { valid: true, explanation: [] };
  const text = table([
    gradeChallenge(
      echo,
      { ...ok, operations: 15, msgsPerOp: 0, median: 0.52 },
      3.4,
    ),
    gradeChallenge(
      efficient,
      { ...ok, operations: 998, msgsPerOp: 2.789, median: 112.6, max: 240 },
      21,
    ),
    gradeChallenge(efficient, { ...frugal, valid: false, operations: 10 }, 21),
  ]);
  assertSnapshot(import.meta.url, "cli_challenges/table", text);
});

Deno.test("run_challenges: --bin requires a challenge and an existing file", () => {
  const here = import.meta.filename ?? "";
  assert.throws(() => parse(["--bin", here]), UsageError);
  assert.throws(() => parse(["1", "--bin", "/no/such/file"]), UsageError);
  assert.equal(parse(["1", "--bin", here]).bin, here);
});

Deno.test("run_challenges: a wrong command line is rejected with a reason", async () => {
  const lines = [
    "3e --max-wait 9",
    "1 --node-count 3",
    "1 --shrink",
    "2 --program node.ts",
    "1 --allow-loss-on-kill",
    "--ful",
    "7",
    "test compile",
    "--time-limit soon",
    "--bin",
    "--maelstrom /no/such/maelstrom",
    "beyond 3d",
    "g-set",
    "1 beyond",
    "beyond --bin echo.ts",
    "beyond --maelstrom",
  ];
  assertSnapshot(
    import.meta.url,
    "cli_challenges/errors",
    await rejections(lines, parse),
  );
});

Deno.test("run_challenges: beyond runs one solution per workload under faults", () => {
  const request = parse(["beyond"]);
  assert.equal(request.isBeyond, true);
  assert.deepEqual(request.challenges, beyond);
  assert.deepEqual(
    beyond.map(({ id }) => id),
    Object.keys(workloads),
  );
  for (const challenge of beyond) {
    const { workload, nemesis } = parseTestOptions(
      testArguments(challenge, "short", "x"),
    );
    assert.equal(workload, challenge.id);
    assert.ok(nemesis.includes("partition") && nemesis.includes("one-way"));
    // The echo workload requires a reply to every request.
    assert.equal(nemesis.includes("kill"), workload !== "echo");
  }
});

Deno.test("run_challenges: beyond selects its runs by workload name", () => {
  const request = parse(["beyond", "kafka", "g-set", "--full", "--", "--dial"]);
  assert.deepEqual(request.challenges.map(({ id }) => id), ["g-set", "kafka"]);
  assert.deepEqual([request.pace, request.nodeArguments], ["full", ["--dial"]]);
  assert.equal(parse(["1"]).isBeyond, false);
});

Deno.test(
  "run_challenges: beyond ignores $MAELSTROM",
  () => {
    assert.equal(parse(["beyond"], import.meta.filename).maelstrom, undefined);
    assert.ok(parse(["1"], import.meta.filename).maelstrom);
  },
);

Deno.test("challenges: no beyond run is mistaken for a fly.io challenge", () => {
  for (const challenge of beyond) {
    const run = parseTestOptions(testArguments(challenge, "full", "x"));
    assert.deepEqual(challengesOf(run), [], challenge.id);
  }
});

// An abridged results.edn from Maelstrom, with one example of each construct.
const results = `{:perf {:latency-graph {:valid? true}, :valid? true},
 :stats {:valid? true, :count 1021, :ok-count 1020, :by-f
  {:read {:valid? true, :count 10, :ok-count 10, :fail-count 0}}},
 :availability {:valid? true, :ok-fraction 0.99},
 :net {:all {:send-count 6800, :msg-count 6790, :msgs-per-op 6.65},
       :servers {:send-count 2800, :msg-count 2790, :msgs-per-op 2.7326152},
       :valid? true},
 :workload {:worst-stale ({:element 7, :time #inst "2024-01-01", :n 3N}),
            :duplicated {}, :lost (), :never-read #{},
            :stable-latencies {0 0, 0.5 172, 0.95 190, 0.99 199, 1 201},
            :valid? true},
 :valid? true}`;

const history = `\
{:index 0, :time 1000000, :type :invoke, :process 0, :f :read, :value nil}
{:index 1, :time 1500000, :type :invoke, :process 1, :f :read, :value nil}
{:index 2, :time 2000000, :type :info, :process :nemesis, :f :start}
{:index 3, :time 3000000, :type :ok, :process 0, :f :read, :value [1 2]}
#jepsen.history.Op{:index 4, :time 9500000, :type :ok, :process 1, :f :read}
{:index 5, :time 9600000, :type :invoke, :process 1, :f :read, :value nil}
{:index 6, :time 99600000, :type :fail, :process 1, :f :read, :value nil}
{:index 7, :time 99700000, :type :invoke, :process 0, :f :read, :value nil}
{:index 8, :time 99800000, :type :ok, :process 0, :f :read, :value nil}
`;

Deno.test("maelstrom: results.edn becomes a line of the table", () => {
  assert.deepEqual(summarize(results, history), {
    valid: true,
    operations: 1021,
    msgsPerOp: 2.7326152,
    median: 172,
    max: 201,
    explanation: [],
  });
});

Deno.test("maelstrom: without stable latencies, the latency comes from the history", () => {
  const { median, max } = summarize(
    results.replace(/:stable-latencies \{.*?\},/s, ""),
    history,
  );
  assert.deepEqual({ median, max }, { median: 2, max: 8 });
});

Deno.test("maelstrom: the failing checker is reported with its details", () => {
  const broken = results.replace(":lost ()", ":lost (4 8)")
    .replace(
      /:valid\? true\},\n :valid\? true/,
      ":valid? false},:valid? false",
    );
  const { valid, explanation } = summarize(broken);
  assert.equal(valid, false);
  assert.equal(explanation.length, 1);
  assert.match(explanation[0], /workload checker reported invalid/);
  assert.match(explanation[0], /lost: \[4,8\]/);
});

Deno.test("maelstrom: an unknown verdict stays unknown", () => {
  const text = results.replace(/:valid\? true\}$/, ":valid? :unknown}");
  assert.equal(summarize(text).valid, "unknown");
});

Deno.test("challenges: a run's challenge is identified from its settings", () => {
  const settings = (challenge: string) =>
    parseTestOptions(testArguments(select([challenge])[0], "short", "x"));
  assert.deepEqual(challengesOf(settings("3d")), ["3d", "3e"]);
  assert.deepEqual(challengesOf(settings("3c")), ["3c"]);
  assert.deepEqual(challengesOf(settings("5b")), ["5b", "5c"]);
  assert.deepEqual(challengesOf(settings("6c")), ["6c"]);
  assert.deepEqual(challengesOf({ ...settings("3d"), pLoss: 0.01 }), []);
  assert.deepEqual(challengesOf({ ...settings("3d"), latencyMs: 10 }), []);
  for (const { id } of challenges) {
    assert(challengesOf(settings(id)).includes(id), id);
  }
});

Deno.test("challenges: notes are printed for every verdict", () => {
  const notes = ["FIRST NOTE", "SECOND NOTE"];
  for (const valid of [true, false, "unknown"] as const) {
    const text = explain(
      gradeChallenge(echo, { valid, explanation: [], notes }, 1),
      false,
    );
    for (const note of notes) assert.ok(text.includes(note), text);
  }
  assert.equal(
    explain(gradeChallenge(echo, { valid: true, explanation: [] }, 1), false),
    "",
  );
});

Deno.test("challenges: an invalid run lists failed operations only with --verbose", () => {
  const failures = ["FAILED OPERATIONS"];
  const line = gradeChallenge(echo, {
    valid: false,
    explanation: ["why"],
    failures,
  }, 1);
  assert.ok(!explain(line, false).includes(failures[0]));
  assert.ok(explain(line, true).includes(failures[0]));
});

Deno.test("challenges: the verdict lists the faults that did not happen", () => {
  const missingFaults = ["partition", "kill", "mine/slow.ts"];
  const { verdict } = gradeChallenge(echo, {
    valid: true,
    explanation: [],
    missingFaults,
  }, 1);
  assert.match(verdict, /partition, kill or slow\.ts/);
});
