import assert from "node:assert/strict";
import { type Node, type RegisterOp } from "@glomers/maelstrom";
import { txn } from "@glomers/solutions";
import {
  checkConvergence,
  needsSecondRound,
} from "../../checks/txn/register/convergence.ts";
import { type History, type Op } from "../../history/history.ts";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { findingTypes } from "@glomers/test-support/evidence";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

/** Builds a history of committed transactions, each from a different client. */
function history(
  ...txns: readonly (readonly [final: boolean, txn: readonly unknown[]])[]
): History {
  return txns.map(([final, value], index): Op => ({
    index,
    time: index,
    type: "ok",
    process: index,
    f: "txn",
    value,
    final,
  }));
}

Deno.test("convergence: equal final reads pass regardless of earlier reads", () => {
  const result = checkConvergence(history(
    [false, [["r", 1, 5]]],
    [true, [["r", 1, 7], ["r", 2, null]]],
    [true, [["r", 1, 7], ["r", 2, null]]],
  ));
  assert.deepEqual(result, {
    valid: true,
    applied: { "check-convergence": 1 },
  });
});

Deno.test("convergence: a divergent key is reported with both values", async (t) => {
  const { valid, explanation, details: { anomalyTypes } = {} } =
    checkConvergence(history(
      [true, [["r", 1, 7], ["r", 2, [1, 2]]]],
      [true, [["r", 1, 7], ["r", 2, [1]]]],
      [true, [["r", 1, 7], ["r", 2, [1]]]],
    ));
  assert.equal(valid, false);
  assert.deepEqual(anomalyTypes, ["divergence"]);
  await wording.assert(t, `${explanation}`);
});

Deno.test("convergence: a key that was written must not be empty", async (t) => {
  const writes = [false, [["w", 1, 5]]] as const;
  const empty = [true, [["r", 1, null], ["r", 2, null]]] as const;
  const { valid, explanation, details: { anomalyTypes } = {} } =
    checkConvergence(
      history(writes, empty, empty),
    );
  assert.equal(valid, false);
  assert.deepEqual(anomalyTypes, ["forgotten"]);
  await wording.assert(t, `${explanation}`);
});

Deno.test("convergence: an empty key is accepted if a node was killed", () => {
  const [first, ...others] = history(
    [false, [["w", 1, 5]]],
    [true, [["r", 1, null]]],
    [true, [["r", 1, null]]],
  );
  const kill = (value: string[]): Op => ({
    index: 1,
    time: 0,
    type: "info",
    process: "nemesis",
    f: "kill",
    value,
  });
  const check = (value: string[]) =>
    checkConvergence([first, kill(value), ...others]).valid;
  assert.equal(check(["n0"]), true);
  assert.equal(check([]), false); // This fault killed no nodes.
});

type Ended = readonly [Op["type"], unknown, marks?: Partial<Op>];

/**
 * Builds a history of transactions with the given outcomes, each from a
 * different client.
 */
function ended(
  ...ops: readonly Ended[]
): History {
  return ops.map(([type, value, marks], index): Op => ({
    index,
    time: index,
    process: index,
    f: "txn",
    type,
    value,
    ...marks,
  }));
}

const final = { final: true };
const again = { final: true, again: true };

Deno.test("convergence: an indeterminate write may take effect between two final reads, but must then reach every node", () => {
  const cases = [
    { f: "append", before: [1], after: [1, 2] },
    { f: "append", before: null, after: [2] },
    { f: "w", before: 1, after: 2 },
  ];
  for (const { f, before, after } of cases) {
    const read = (value: unknown) => [["r", 1, value]];
    for (const type of ["info", "invoke"] as const) {
      const first = [
        [type, [[f, 1, 2]]],
        ["ok", read(before), final],
        ["ok", read(after), final],
      ] as const;
      assert.equal(needsSecondRound(ended(...first)), true);
      const check = (...more: readonly Ended[]) =>
        checkConvergence(ended(...first, ...more)).valid;
      assert.equal(check(), true);
      const late = ["ok", read(after), again] as const;
      assert.equal(check(late, late), true);
      assert.equal(check(late, ["ok", read(before), again]), false);
      assert.equal(check(late), "unknown");
    }
    // The write is not late if a client read it before the final reads.
    const known = ended(
      ["info", [[f, 1, 2]]],
      ["ok", read(after)],
      ["ok", read(before), final],
      ["ok", read(after), final],
    );
    assert.equal(needsSecondRound(known), false);
    assert.equal(checkConvergence(known).valid, false);
  }
});

Deno.test("convergence: a late write does not excuse other differences", () => {
  const check = (...reads: readonly unknown[]) =>
    checkConvergence(ended(
      ["info", [["append", 1, 7], ["append", 1, 8], ["w", 1, 9]]],
      ...reads.map((value) => ["ok", [["r", 1, value]], final] as const),
    )).valid;
  assert.equal(check([1], [1, 7], [1, 7, 8]), true);
  assert.equal(check([1], [2, 7]), false);
  assert.equal(check([1], [1, 2, 7]), false);
  assert.equal(check([7, 8], [8, 7]), false);
  assert.equal(check(9, 3, 3), true);
  assert.equal(check(9, 3, 4), false);
});

Deno.test("convergence: a single final read gives an unknown verdict", () => {
  const { valid } = checkConvergence(history([true, [["r", 1, 7]]]));
  assert.equal(valid, "unknown");
});

function run(program: (node: Node) => void, ...flags: string[]) {
  const options = parseTestOptions([
    "-w",
    "txn-rw-register",
    "--bin",
    "-",
    "--seed",
    "converge",
    "--node-count",
    "3",
    "--rate",
    "50",
    "--time-limit",
    "5",
    "--consistency-models",
    "read-committed",
    "--nemesis",
    "partition",
    "--nemesis-interval",
    "1",
    "--p-loss",
    "0.1",
    ...flags,
  ]);
  return simulate(options, program);
}

/**
 * A node that never replicates its writes but still satisfies read committed.
 */
function isolatedNode(node: Node): void {
  const store = new Map<unknown, unknown>();
  node.serve("txn-rw-register", {
    txn: ({ txn }) => ({
      type: "txn_ok",
      txn: txn.map(([f, key, value]): RegisterOp => {
        if (f === "r") return ["r", key, store.get(key) ?? null];
        store.set(key, value);
        return ["w", key, value];
      }),
    }),
  });
}

/** A node that acknowledges every transaction but stores nothing. */
function forgetfulNode(node: Node): void {
  node.serve("txn-rw-register", {
    txn: ({ txn }) => ({
      type: "txn_ok",
      txn: txn.map(([f, key, value]): RegisterOp =>
        f === "r" ? ["r", key, null] : ["w", key, value]
      ),
    }),
  });
}

Deno.test("nothing stored: a node that reads null for every key is rejected by default", async () => {
  const { valid, workload } = await run(forgetfulNode);
  assert.equal(valid, false);
  assert.deepEqual(findingTypes(workload), ["nothing-stored"]);
  assert.equal(workload.asMaelstrom?.valid, true);
});

Deno.test("nothing stored: a store that shows its own writes late passes", async () => {
  const late = (node: Node) => {
    const store = new Map<unknown, unknown>();
    node.serve("txn-rw-register", {
      txn: ({ txn }) => ({
        type: "txn_ok",
        txn: txn.map(([f, key, value]): RegisterOp => {
          if (f === "r") return ["r", key, store.get(key) ?? null];
          node.sleep(500).then(() => store.set(key, value));
          return ["w", key, value];
        }),
      }),
    });
  };
  const { workload } = await run(late);
  assert.ok(!findingTypes(workload).includes("nothing-stored"));
});

Deno.test("convergence: nodes that never replicate fail only with --check-convergence", async () => {
  assert.equal((await run(isolatedNode)).valid, true);
  const { valid, workload } = await run(isolatedNode, "--check-convergence");
  assert.equal(valid, false);
  assert.deepEqual(findingTypes(workload), ["divergence"]);
});

/**
 * Returns a node program that stops acknowledging writes after 3 s. Those
 * writes become visible 8 s later on n0, and after `otherDelay` ms on the other
 * nodes.
 */
function straggler(otherDelay: number) {
  const settled = new Map<unknown, unknown>();
  const late: { at: number; key: unknown; value: unknown }[] = [];
  let start: number | undefined;
  return (node: Node): void => {
    const wait = () => node.id === "n0" ? 8000 : otherDelay;
    const read = (key: unknown) => {
      const isShown = (write: typeof late[number]) =>
        write.key === key && node.now() - write.at >= wait();
      return (late.findLast(isShown)?.value ?? settled.get(key) ?? null);
    };
    node.serve("txn-rw-register", {
      txn({ txn }) {
        const at = node.now();
        start ??= at;
        const isLate = at - start > 3000;
        for (const [f, key, value] of txn) {
          if (f === "r") continue;
          if (isLate) late.push({ at, key, value });
          else settled.set(key, value);
        }
        if (isLate && txn.some(([f]) => f === "w")) {
          return new Promise<never>(() => {});
        }
        return {
          type: "txn_ok",
          txn: txn.map(([f, key, value]): RegisterOp =>
            f === "r" ? [f, key, read(key)] : [f, key, value]
          ),
        };
      },
    });
  };
}

Deno.test("convergence: the final reads are repeated after 10 s if a write took effect between them", async () => {
  const models = ["--consistency-models", "read-uncommitted"];
  for (const [otherDelay, expected] of [[20_000, true], [Infinity, false]]) {
    const { valid, explanation, history } = await run(
      straggler(Number(otherDelay)),
      "--check-convergence",
      ...models,
    );
    assert.ok(history.some(({ again }) => again === true));
    assert.equal(valid, expected, explanation.join("\n"));
  }
});

Deno.test("convergence: the txn.ts solution converges", async () => {
  const { valid, explanation } = await run(txn, "--check-convergence");
  assert.equal(valid, true, explanation.join("\n"));
});
