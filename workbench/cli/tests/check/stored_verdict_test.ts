/** Checks that a stored run keeps its verdict when `check` reads its folder. */
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { INSTALLATION } from "@glomers/bundles/installation";
import { type Program } from "@glomers/maelstrom";
import { broadcast, echo, txn } from "@glomers/solutions";
import { assertMentions, needs } from "@glomers/test-support";
import { simulateAndStore } from "@glomers/test-support/browser";
import { CheckFolder } from "@glomers/test-support/system";

async function recheck(folder: string, ...flags: string[]) {
  using desk = new CheckFolder();
  return await desk.check(folder, "--no-report", ...flags);
}

/** Adds a broken invariant to a program: each node decides on itself. */
const disagreeing = (program: Program): Program => (node) => {
  const decided = new Map<string, string>();
  node.reveal("decided", decided);
  node.onInit(() => void decided.set("owner", node.id));
  program(node);
};

const CONFLICTS = "-w txn-rw-register --consistency-models serializable " +
  "--rate 200 --latency 50 --time-limit 3";
const WEAKER = "--consistency-models=read-committed";

Deno.test("stored verdict: a broken invariant is reported again, once", async () => {
  using run = await simulateAndStore(
    disagreeing(echo),
    "-w echo --time-limit 2",
  );
  using desk = new CheckFolder();
  const { valid, findings, kinds } = await desk.summary(run.folder);
  assert.equal(valid, false);
  assert.deepEqual(kinds, ["invariant-decided"]);
  assert.equal(findings.length, 1);
  assertMentions(findings[0], "owner");
});

Deno.test(
  "stored verdict: a weaker model excuses an anomaly, but no broken invariant",
  needs("slow"),
  async () => {
    for (const [program, code] of [[txn, 0], [disagreeing(txn), 1]] as const) {
      using run = await simulateAndStore(program, CONFLICTS);
      assert.equal(run.result.valid, false);
      assert.equal((await recheck(run.folder, WEAKER)).code, code);
    }
  },
);

Deno.test(
  "stored verdict: values that died with their nodes stay excused",
  needs("slow"),
  async () => {
    using run = await simulateAndStore(
      broadcast,
      "-w broadcast --nemesis kill,partition --nemesis-interval 1 --rate 50 " +
        "--time-limit 10 --allow-loss-on-kill -- --no-durable",
    );
    assert.equal(run.result.valid, true);
    const history = `${run.folder}/history.jsonl`;
    assert.equal((await recheck(history, "-w", "broadcast")).code, 1);
    assert.equal((await recheck(run.folder)).code, 0);
  },
);

Deno.test(
  "stored verdict: a failure that only an earlier release's results describe stands",
  needs("slow"),
  async () => {
    using desk = new CheckFolder();
    const folder = `${desk.path}/run`;
    cpSync(`${INSTALLATION}tests/released/9ad586c/lin-kv`, folder, {
      recursive: true,
    });
    const results = JSON.parse(Deno.readTextFileSync(`${folder}/results.json`));
    const failure = { valid: false, explanation: ["At 1.000 s: two leaders"] };
    const workload = { ...results.workload, ...failure };
    desk.write(
      "run/results.json",
      JSON.stringify({ ...results, ...failure, workload }),
    );
    for (const flags of [[], ["-w", "lin-kv"]]) {
      const { code, out } = await recheck(folder, ...flags);
      assert.equal(code, 1, out);
      assertMentions(out, "two leaders", "history.jsonl");
    }
  },
);
