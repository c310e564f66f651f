import assert from "node:assert/strict";
import { join } from "node:path";
import { summarize } from "../maelstrom_results.ts";
import { runMaelstrom } from "../run_maelstrom.ts";
import { type Summary } from "@glomers/cluster/workloads";
import { folderWith } from "@glomers/test-support/system";
import { assertMentions, needs } from "@glomers/test-support";

/**
 * Results in Maelstrom's layout, with every construct that Clojure's printer
 * may emit.
 */
const everything = `
{:perf {:latency-graph {:valid? true}, :rate-graph {:valid? true}, :valid? true},
 :timeline {:valid? true},
 :exceptions {:valid? true},
 :stats {:valid? true, :count 9007199254740993, :ok-count 12N,
         :by-f {:txn {:valid? true, :count 3, :ok-count 3}}},
 :availability {:valid? true, :ok-fraction 0.9895833},
 :net {:all {:send-count 90, :recv-count 90, :msg-count 90, :msgs-per-op 90/31},
       :clients {:send-count 60, :recv-count 60, :msg-count 60},
       :servers {:send-count 30, :recv-count 30, :msg-count 30, :msgs-per-op 1/3},
       :valid? true},
 :workload {:valid? true,
            :worst-realtime-lag {:time 0.2, :lag ##NaN, :process 3, :key "9"},
            :range [##-Inf ##Inf],
            :note "a \\"##quoted\\" \\\\",
            :letter \\a,
            :quote \\",
            :not #{:read-committed},
            :worst-stale ({:element 7,
                           :outcome :stable,
                           :stable-latency 172,
                           :known #jepsen.history.Op{:index 3, :time 17,
                                                     :type :ok, :process 0,
                                                     :f :broadcast, :value 7},
                           :last-absent nil}),
            :results {0 {:linearizable {:valid? true, :configs ()}},
                      1 {:linearizable #knossos.Result{:valid? true}}},
            :when #inst "2024-01-01T00:00:00.000-00:00",
            :thing #object[clojure.core$inc 0x1 "inc"],
            :stable-latencies {0 0, 0.5 172, 0.95 198.5, 0.99 200M, 1 201},
            :lost ()},
 :valid? true}
`;

Deno.test("maelstrom: every construct that Clojure prints is parsed", () => {
  assert.deepEqual(summarize(everything), {
    valid: true,
    operations: 9007199254740992,
    msgsPerOp: 1 / 3,
    median: 172,
    max: 201,
    explanation: [],
  });
});

/** Elle's results for a run that violates the requested consistency model. */
const txn = `
{:stats {:valid? true, :count 31},
 :net {:servers {:msgs-per-op 0.5}},
 :workload {:valid? false,
            :anomaly-types (:G-single-item :G1a),
            :anomalies {:G1a ({:op #jepsen.history.Op{:index 5, :type :ok,
                                                      :value [[:r 1 2]]},
                               :mop [:r 1 2], :element 2})},
            :not #{:read-committed},
            :also-not #{:serializable :strict-serializable}},
 :valid? false}
`;

Deno.test("maelstrom: anomalies and the models that they rule out are named", () => {
  const { valid, explanation } = summarize(txn);
  assert.equal(valid, false);
  assert.equal(explanation.length, 1);
  assertMentions(explanation[0], "workload");
  assert.match(explanation[0], /anomaly-types: \["G-single-item","G1a"\]/);
  assert.match(explanation[0], /\n {2}not: \["read-committed"\]/);
});

/** The results of per-key checkers, one of which is invalid and one unknown. */
const registers = `
{:workload {:valid? false,
            :results {0 {:linearizable {:valid? true}, :valid? true},
                      1 {:linearizable {:valid? false, :op {:value [1 2]}},
                         :timeline {:valid? true},
                         :valid? false},
                      2 {:linearizable {:valid? :unknown, :cause :timeout},
                         :valid? :unknown}},
            :failures [1 2]},
 :valid? false}
`;

Deno.test("maelstrom: the keys whose registers are not linearizable are named", () => {
  const { valid, explanation } = summarize(registers);
  assert.equal(valid, false);
  assert.match(explanation.join("\n"), /failures: \[1,2\]/);
});

/** The results of a checker that threw an exception. */
const thrown = `
{:workload {:valid? :unknown,
            :error {:via [{:type java.lang.AssertionError,
                           :message "Assert failed: (integer? x)",
                           :at [maelstrom.core$f invoke "core.clj" 7]}],
                    :trace [[a.b$c d "e.clj" -1]]}},
 :stats {:valid? true, :count 4},
 :valid? :unknown}
`;

Deno.test("maelstrom: a checker that threw leaves an unknown verdict", () => {
  const { valid, explanation } = summarize(thrown);
  assert.equal(valid, "unknown");
  assertMentions(explanation[0], "workload");
  assert.match(explanation[0], /Assert failed: \(integer\? x\)/);
});

Deno.test("maelstrom: operation latencies are also read from tagged records", () => {
  const history = `
#jepsen.history.Op{:index 0, :time 1000000, :type :invoke, :process 0, :f :txn, :value [[:r 1 nil]]}
{:index 1, :time 1500000, :type :info, :process :nemesis, :f :start-partition, :value #{"n1"}}
#jepsen.history.Op{:index 2, :time 6000000, :type :ok, :process 0, :f :txn, :value [[:r 1 ##NaN]]}
`;
  const { median, max } = summarize(txn, history);
  assert.deepEqual({ median, max }, { median: 5, max: 5 });
});

/** The files and the log of a run on Maelstrom. */
interface Recording {
  readonly workload: string;
  readonly results?: string;
  readonly history?: readonly string[];
  readonly log?: readonly string[];
}

/** Runs a stand-in for Maelstrom that replays a recording. */
async function replay(
  { workload, results = "{:valid? true}", history = [], log = [] }: Recording,
): Promise<Summary> {
  using folder = folderWith({
    "maelstrom": "#!/bin/sh\ncat log\nmkdir store\nln -s .. store/latest\n",
    "results.edn": results,
    "history.edn": history.join("\n"),
    "log": log.join("\n"),
  });
  const executable = join(folder.path, "maelstrom");
  Deno.chmodSync(executable, 0o755);
  return await runMaelstrom(executable, ["-w", workload], folder.path);
}

const invalidDest = (src: string, dest: string): string[] => [
  `WARN [2025-01-01 12:00:00,000] ${src} stdout - maelstrom.process Error!`,
  "java.lang.AssertionError: Assert failed: Invalid dest for message " +
  `#maelstrom.net.message.Message{:id 71, :src "${src}", :dest "${dest}", ` +
  ':body {:in_reply_to 1, :type "txn_ok"}}',
];

const TEARDOWN =
  "INFO [2025-01-01 12:00:09,000] jepsen node n2 - maelstrom.db Tearing down n2";

Deno.test(
  "maelstrom: a run in which a node was no longer read is not valid",
  needs("unix"),
  async () => {
    const log = [
      ...invalidDest("n1", "c10"),
      ...Array(100).fill("op"),
      TEARDOWN,
    ];
    const { valid, explanation } = await replay({ workload: "echo", log });
    assert.equal(valid, "unknown");
    assertMentions(explanation.join(), "n1", "c10");

    const invalid = await replay({ workload: "echo", log, results: txn });
    assert.equal(invalid.valid, false);
    assertMentions(invalid.explanation[1], "n1", "c10");
  },
);

Deno.test(
  "maelstrom: a message to a node that has been shut down is harmless",
  needs("unix"),
  async () => {
    const log = [TEARDOWN, ...invalidDest("n1", "n2")];
    assert.equal((await replay({ workload: "echo", log })).valid, true);
  },
);

/** Returns the two events of an operation at a time in seconds. */
const operation = (at: number, fields: string, outcome = "ok"): string[] =>
  ["invoke", outcome].map((type) =>
    `{:time ${at * 1e9}, :type :${type}, :process 0, ${fields}}`
  );

const READ = ":f :read";
const FINAL = ":f :read, :final? true";
const POLL = ":f :poll";

const endings: readonly [string, string, string[], true | "unknown"][] = [
  ["broadcast", "a final read", operation(12, FINAL), true],
  ["broadcast", "no final read", [], "unknown"],
  ["g-counter", "a failed final read", operation(12, FINAL, "fail"), "unknown"],
  [
    "g-counter",
    "one of two final reads",
    [...operation(12, FINAL), ...operation(12, FINAL, "info")],
    "unknown",
  ],
  ["g-set", "an unmarked final read", operation(12, READ), true],
  ["g-set", "no final read", operation(3, READ), "unknown"],
  [
    "kafka",
    "a repeated final poll",
    [...operation(12, POLL, "fail"), ...operation(13, POLL)],
    true,
  ],
  ["kafka", "no final poll", operation(12, ":f :assign"), "unknown"],
  ["lin-kv", "no final read", [], true],
];

for (const [workload, name, ending, expected] of endings) {
  Deno.test(
    `maelstrom: the validity of a ${workload} run with ${name} is ${expected}`,
    needs("unix"),
    async () => {
      const history = [...operation(1, READ), ...operation(2, POLL), ...ending];
      assert.equal((await replay({ workload, history })).valid, expected);
    },
  );
}

Deno.test("maelstrom: results with an empty list of final reads are not valid", () => {
  const results = "{:workload {:valid? true, :final-reads ()}, :valid? true}";
  assert.equal(summarize(results).valid, "unknown");
  assert.equal(summarize(results.replace("()", "(7)")).valid, true);
});
