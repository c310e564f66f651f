import assert from "node:assert/strict";
import { type Program, type RegisterOp } from "@glomers/maelstrom";
import { checkListAppend, checkRwRegister } from "@glomers/checkers/workloads";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "../../run/run.ts";
import {
  assertVerified,
  describeFindings,
  findingTypes,
} from "@glomers/test-support/evidence";
import { loadWording, needs, sized } from "@glomers/test-support";
import {
  brokenNodesOf,
  oneRegister,
  scalars,
  type Workload,
} from "@glomers/test-support/nodes";

const wording = loadWording(import.meta.url);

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

const DEFAULT_FLAGS = `--time-limit ${
  sized({ quick: 1, full: 3 })
} --key-count 4`;

for (const workload of ["txn-list-append", "txn-rw-register"] as const) {
  for (
    const { node, anomaly, breaks, keeps, flags } of brokenNodesOf(workload)
  ) {
    const isSlow = workload === "txn-list-append" && node.name === "fractured";
    Deno.test(
      `${workload}: a node with ${node.name} is caught: ${anomaly}`,
      needs(isSlow && "slow"),
      async () => {
        const result = await run(
          node(),
          workload,
          `--rate 500 ${flags ?? DEFAULT_FLAGS}`,
        );
        assert.equal(result.valid, false);
        const check = (model: string) =>
          workloads[workload](result.history, { consistencyModels: [model] });
        const broken = check(breaks);
        assert.equal(broken.valid, false);
        const found = [broken.details?.anomalyTypes].flat();
        assert.ok(found.includes(anomaly), `${anomaly} is not in ${found}`);
        assert.ok(broken.findings?.[0].steps.length);
        assertVerified(broken, result.history);
        if (keeps === undefined) return;
        const weaker = check(keeps);
        assert.equal(weaker.valid, true, weaker.explanation?.join("\n"));
      },
    );
  }

  Deno.test(`${workload}: a node that keeps its state in one lin-kv register is valid`, async () => {
    const result = await run(
      oneRegister(),
      workload,
      // Duplication is off. If a successful cas were delivered twice and only
      // the second reply arrived, the node would apply the transaction twice.
      "--rate 50 --time-limit 20 --latency 5 --p-loss 0.02 " +
        "--nemesis partition,kill,pause --nemesis-interval 3",
    );
    assert.equal(result.valid, true, result.explanation.join("\n"));
    const ok = result.history.filter(({ type }) => type === "ok").length;
    assert.ok(ok > 100, `only ${ok} transactions`);
  });
}

Deno.test("txn-list-append: a read that returns no list is invalid", async (t) => {
  const { valid, workload, history } = await run(
    scalars(),
    "txn-list-append",
    "--rate 50 --time-limit 5",
  );
  assert.equal(valid, false);
  assert.deepEqual(findingTypes(workload), ["malformed-answer"]);
  await wording.assert(t, describeFindings(workload, history));
});

/** Returns a node that stores nothing and rewrites each micro-operation. */
function stateless(answer: (operation: RegisterOp) => RegisterOp): Program {
  return (node) =>
    node.serve("txn-rw-register", {
      txn: ({ txn }) => ({ type: "txn_ok", txn: txn.map(answer) }),
    });
}

for (const constant of [null, 0, "", false, [], 1, -1]) {
  const name = JSON.stringify(constant);
  Deno.test(`txn-rw-register: a node that always reads ${name} stores nothing`, async (t) => {
    const { valid, workload, history } = await run(
      stateless(([f, key, value]) =>
        f === "r" ? [f, key, constant] : [f, key, value]
      ),
      "txn-rw-register",
      "--rate 500 --time-limit 2 --consistency-models read-uncommitted",
    );
    assert.equal(valid, false);
    assert.equal(findingTypes(workload)[0], "nothing-stored");
    await wording.assert(t, describeFindings(workload, history));
  });
}

Deno.test("txn-rw-register: keys that come back as strings are named as the cause", async (t) => {
  const { workload, history } = await run(
    stateless(([f, key, value]) => [f, `${key}`, value]),
    "txn-rw-register",
    "--rate 50 --time-limit 1",
  );
  assert.equal(workload.findings?.[0].cause?.type, "changed-types");
  await wording.assert(t, describeFindings(workload, history));
});
