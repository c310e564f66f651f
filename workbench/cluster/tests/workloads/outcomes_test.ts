/**
 * Tests that error replies produce the same outcomes as in Maelstrom's clients.
 */
import assert from "node:assert/strict";
import {
  message,
  type Node,
  RpcError,
  type Workload,
  workloads,
} from "@glomers/maelstrom";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "../../run/run.ts";
import { assertMentions } from "@glomers/test-support";

/**
 * Returns a node program that replies with an error to every request except
 * `topology`.
 */
const refusing = (workload: Workload, code: number) => (node: Node) => {
  for (const type of Object.keys(workloads[workload])) {
    node.on(message(type, {}, {}), () => {
      if (type === "topology") return { type: "topology_ok" };
      throw new RpcError(code, "no");
    });
  }
};

/** Returns the outcome of each type of operation that got an error. */
async function outcomes(workload: Workload, code: number) {
  const flags = `-w ${workload} --node-count 1 --time-limit 15 --rate 20`;
  const { history } = await simulate(
    parseTestOptions(["--bin", "-", "--seed", "no", ...flags.split(" ")]),
    refusing(workload, code),
  );
  const refused = history.filter(({ error }) => error !== undefined);
  return Object.fromEntries(refused.map(({ f, type }) => [f, type]));
}

const DEFINITE = 11;
const INDEFINITE = 13;
const NOT_IN_MAELSTROMS_TABLE = 40;

for (
  const [workload, always, byError] of [
    ["echo", {}, ["echo"]],
    ["unique-ids", {}, ["generate"]],
    ["broadcast", { read: "fail" }, ["broadcast"]],
    ["g-set", { add: "info", read: "info" }, []],
    ["g-counter", { add: "info", read: "info" }, []],
    ["pn-counter", { add: "info", read: "info" }, []],
    ["kafka", { assign: "fail" }, ["send", "poll"]],
    ["lin-kv", { read: "fail" }, ["write", "cas"]],
    ["txn-list-append", {}, ["txn"]],
    ["txn-rw-register", {}, ["txn"]],
  ] as const
) {
  Deno.test(`outcomes: errors in ${workload} have the same outcomes as in Maelstrom`, async () => {
    for (const code of [DEFINITE, INDEFINITE, NOT_IN_MAELSTROMS_TABLE]) {
      const outcome = code === DEFINITE ? "fail" : "info";
      const expected = Object.fromEntries(byError.map((f) => [f, outcome]));
      const found = await outcomes(workload, code);
      assert.deepEqual(found, { ...always, ...expected }, `error ${code}`);
    }
  });
}

Deno.test("outcomes: an unanswered topology request ends the run, as in Maelstrom", async () => {
  const flags = "--bin - -w broadcast --node-count 1 --time-limit 1";
  const { valid, operations, explanation } = await simulate(
    parseTestOptions(flags.split(" ")),
    (node: Node) => node.on(message("topology", {}), () => {}),
  );
  assert.equal(valid, false);
  assert.equal(operations, 0);
  assertMentions(explanation[0], "n0", "topology", 5000);
});
