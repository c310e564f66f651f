import assert from "node:assert/strict";
import { type Program } from "../../lib/maelstrom.ts";
import { checkListAppend } from "../../checkers/txn/list/list_append.ts";
import { checkRwRegister } from "../../checkers/txn/register/rw_register.ts";
import { parseTestOptions } from "../../workbench/cli/options.ts";
import { simulate } from "../../workbench/run/run.ts";
import { brokenNodesOf, type Workload } from "./txn_cases.ts";
import * as nodes from "./txn_nodes.ts";

const workloads = {
  "txn-list-append": checkListAppend,
  "txn-rw-register": checkRwRegister,
} as const;

function run(program: Program, workload: Workload, flags: string) {
  return simulate(
    parseTestOptions([
      "-w",
      workload,
      "--bin",
      "-",
      "--seed",
      "test",
      "--node-count",
      "3",
      "--concurrency",
      "4n",
      ...flags.split(" "),
    ]),
    program,
  );
}

for (const workload of ["txn-list-append", "txn-rw-register"] as const) {
  for (
    const { node, anomaly, breaks, keeps, flags } of brokenNodesOf(workload)
  ) {
    Deno.test(`${workload}: a node with ${node.name} is caught: ${anomaly}`, async () => {
      const result = await run(
        node(),
        workload,
        `--rate 500 ${flags ?? "--time-limit 3 --key-count 4"}`,
      );
      assert.equal(result.valid, false);
      const check = (model: string) =>
        workloads[workload](result.history, { consistencyModels: [model] });
      const { valid, explanation, details: { anomalyTypes } = {} } = check(
        breaks,
      );
      assert.equal(valid, false);
      const found = [anomalyTypes].flat();
      assert.ok(found.includes(anomaly), `${anomaly} is not in ${found}`);
      const words = explanation?.join("\n") ?? "";
      assert.match(words, new RegExp(`\\b${anomaly} \\(\\d+\\)`));
      assert.match(words, /\bops? \d+ /i);
      if (keeps === undefined) return;
      const weaker = check(keeps);
      assert.equal(weaker.valid, true, weaker.explanation?.join("\n"));
    });
  }

  Deno.test(`${workload}: a node that keeps all in one register of lin-kv is right`, async () => {
    const result = await run(
      nodes.oneRegister(),
      workload,
      // No duplication: when a cas that was done arrives again, and only the
      // second answer comes through, the node would do the transaction twice.
      "--rate 50 --time-limit 20 --latency 5 --p-loss 0.02 " +
        "--nemesis partition,kill,pause --nemesis-interval 3",
    );
    assert.equal(result.valid, true, result.explanation.join("\n"));
    const ok = result.history.filter(({ type }) => type === "ok").length;
    assert.ok(ok > 100, `only ${ok} transactions`);
  });
}

Deno.test("txn-list-append: a reply that is no list is shown beside what was expected", async () => {
  const { explanation } = await run(
    nodes.scalars(),
    "txn-list-append",
    "--rate 50 --time-limit 5",
  );
  const words = explanation.join("\n");
  assert.match(words, /with .*\["r",\d+,0\]/);
  assert.match(words, /expected .*\["r", any, \[any\]\]/);
});
