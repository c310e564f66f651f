import assert from "node:assert/strict";
import {
  ErrorCode,
  type Node,
  type Program,
  RpcError,
} from "@glomers/maelstrom";
import { counter, linKv, txn } from "@glomers/solutions";
import { type Op } from "@glomers/checkers/history";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";

const run = (program: Program, flags: string) =>
  simulate(
    parseRun(
      `--program - --node-count 3 --concurrency 4n --rate 20 --time-limit 4 ${flags}`
        .split(" "),
    ),
    program,
  );

const PROBING = "--request-mix probing";
const invocations = (history: readonly Op[]) =>
  history.filter(({ type }) => type === "invoke");
const seeds = ["1", "2", "3", "4", "5", "6"];

Deno.test("probing: registers get unique values, and most compare-and-sets succeed", async () => {
  const outcomes: string[] = [];
  for (const seed of seeds) {
    const { history, workload } = await run(linKv, `${PROBING} --seed ${seed}`);
    assert.equal(workload.valid, true);
    const values = invocations(history).filter(({ f }) => f !== "read")
      .map(({ value }) => (value as unknown[]).flat().at(-1));
    assert.equal(new Set(values).size, values.length);
    const cas = history.filter(({ f, type }) =>
      f === "cas" && type !== "invoke"
    );
    outcomes.push(...cas.map(({ type }) => type));
  }
  assert.ok(outcomes.length > 20);
  assert.ok(
    outcomes.filter((type) => type === "ok").length > 0.8 * outcomes.length,
  );
});

/** Serves registers correctly, but forgets them as the load ends. */
function forgetful(node: Node): void {
  const values = new Map<unknown, unknown>();
  node.after(4000, () => values.clear());
  node.serve("lin-kv", {
    read({ key }) {
      if (values.has(key)) return { type: "read_ok", value: values.get(key) };
      throw new RpcError(ErrorCode.keyDoesNotExist, "no such key");
    },
    write: ({ key, value }) => (values.set(key, value), { type: "write_ok" }),
    cas() {
      throw new RpcError(ErrorCode.temporarilyUnavailable, "no cas");
    },
  });
}

Deno.test("probing: the final reads reveal a loss that Maelstrom's requests miss", async () => {
  const flags = "--node-count 1 --seed 1";
  assert.equal((await run(forgetful, flags)).workload.valid, true);
  assert.equal((await run(forgetful, `${flags} ${PROBING}`)).valid, false);
});

Deno.test("probing: every key of a transaction is read at the end", async () => {
  const { history } = await run(
    txn,
    `-w txn-rw-register --consistency-models read-committed --max-writes-per-key 1 ${PROBING} --seed 1`,
  );
  const keysOf = (operations: readonly Op[]) =>
    new Set(
      operations.flatMap(({ value }) => value as unknown[][])
        .map(([, key]) => key),
    );
  const late = history.filter(({ type, time = 0 }) =>
    type === "ok" && time >= 4e9
  );
  assert.ok(keysOf(invocations(history)).isSubsetOf(keysOf(late)));
  assert.ok(keysOf(late).size > 20);
});

Deno.test("probing: a counter's amounts are distinct and never 0", async () => {
  const { history } = await run(counter, `-w pn-counter ${PROBING} --seed 1`);
  const sizes = invocations(history).filter(({ f }) => f === "add")
    .map(({ value }) => Math.abs(Number(value)));
  assert.ok(sizes.length > 5 && !sizes.includes(0));
  assert.equal(new Set(sizes).size, sizes.length);
});

Deno.test("probing: removing a request leaves the times and nodes of the others unchanged", async () => {
  const flags =
    `-w g-counter --latency 50 --latency-dist exponential ${PROBING} --seed 1`;
  const requests = async (more: string) =>
    invocations((await run(counter, flags + more)).history)
      .filter(({ final }) => !final)
      .map(({ time, node, f, value }) => ({ time, node, f, value }));
  const all = await requests("");
  assert.deepEqual(await requests(" --keep-ops 3,20-21"), [
    all[3],
    all[20],
    all[21],
  ]);
});
