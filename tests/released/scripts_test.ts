/**
 * Checks that programs written for earlier releases run on the current library.
 * The solutions come from Git's history, which an archive or a shallow clone
 * lacks, so the quick run omits their tests.
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { pathToFileURL } from "node:url";
import {
  array,
  type Body,
  integer,
  message,
  type MessageType,
  Node,
  object,
  type Program,
  ReplicatedLog,
  type RequestType,
  type Shape,
  string,
} from "@glomers/maelstrom";
import { TestCluster } from "@glomers/cluster/testing";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { folderWith } from "@glomers/test-support/system";
import { history, op } from "@glomers/test-support/histories";
import {
  checkAvailability,
  checkRwRegister,
  quantiles,
} from "@glomers/cluster/custom";
import { readReleased, RELEASES, releasesSince } from "./releases.ts";
import { needs } from "@glomers/test-support";

const weak = "--consistency-models read-uncommitted";
const ofBoth = {
  "echo": "-w echo",
  "unique_ids": "-w unique-ids",
  "broadcast": "-w broadcast",
  "counter": "-w g-counter",
  "kafka": "-w kafka",
  "txn": `-w txn-rw-register ${weak}`,
};
const withBeyond = {
  ...ofBoth,
  "beyond/g_set": "-w g-set",
  "beyond/lin_kv": "-w lin-kv --concurrency 2n --disk",
  "beyond/list_append": "-w txn-list-append",
};
const released = Object.fromEntries(
  RELEASES.map((commit, index) => [commit, index === 0 ? ofBoth : withBeyond]),
);

const FAULTS =
  "--nemesis partition,pause --nemesis-interval 2 --rate 20 --time-limit 8";

const LIBRARY = import.meta.resolve("../../lib/maelstrom.ts");

/** Returns a released solution, changed to import the current library. */
function readSolution(commit: string, name: string): string {
  return readReleased(commit, `${name}.ts`)
    .replace(/"\.\.?\/lib\/maelstrom\.ts"/, () => `"${LIBRARY}"`);
}

Deno.test(
  "released: the solutions of every release pass the type check",
  needs("slow"),
  () => {
    const files: Record<string, string> = {};
    for (const [commit, scripts] of Object.entries(released)) {
      for (const name of Object.keys(scripts)) {
        files[`${commit}/${name}.ts`] = readSolution(commit, name);
      }
    }
    using folder = folderWith(files);
    const { status, stderr } = spawnSync(
      Deno.execPath(),
      ["check", "--quiet", "--no-config", ...Object.keys(files)],
      { cwd: folder.path, encoding: "utf8" },
    );
    assert.equal(status, 0, stderr);
  },
);

// The first release has no programs in beyond/.
for (const commit of [RELEASES[0], ...releasesSince(RELEASES[1])]) {
  for (const [name, flags] of Object.entries(released[commit])) {
    Deno.test(
      `released: ${name}.ts of ${commit} keeps its guarantees`,
      needs("slow"),
      async () => {
        using folder = folderWith({ "node.ts": readSolution(commit, name) });
        const module: { default: Program } = await import(
          pathToFileURL(`${folder.path}/node.ts`).href
        );
        for (const seed of ["a", "b"]) {
          const all =
            `--bin - --seed ${seed} --node-count 3 ${FAULTS} ${flags}`;
          const run = await simulate(
            parseTestOptions(all.split(" ")),
            module.default,
          );
          assert.equal(
            run.valid,
            true,
            `${seed}: ${run.explanation.join("\n")}`,
          );
          assert.ok(run.operations > 10 && run.faultCounts.length > 0);
        }
      },
    );
  }
}

/** A counter that uses every API that only the first release documented. */
function older(node: Node): void {
  const seen = new Set<string>();
  let sum = 0;
  let adds = 0;
  const apply = (id: string, delta: number) => {
    if (!seen.has(id)) sum += delta;
    seen.add(id);
  };
  const isLoud = node.args.includes("--loud");
  const wait = node.option("wait", 100);
  node.on("delta", object({ id: string, delta: integer }), ({ id, delta }) => {
    apply(id, delta);
    return { type: "delta_ok", wait, isLoud };
  });
  node.on("hint", object({}), () => void (sum = -1000));
  node.on("hint", object({}), () => {}); // The last handler for a type wins.
  node.serve("g-counter", {
    async add({ delta }) {
      const id = `${node.id}/${++adds}`;
      apply(id, delta);
      for (const peer of node.peers) {
        node.send(peer, { type: "hint" });
        node.retry(peer, { type: "delta", id, delta }, { minDelay: 50 });
      }
      const options = { timeout: 900 };
      await node.seqKv.update("adds", (n) => Number(n) + 1, 0, options);
      return { type: "add_ok" };
    },
    read: () => ({ type: "read_ok", value: sum }),
  });
  node.on("told", object({}), async () => {
    const [peer] = node.peers;
    const reply = await node.rpc(peer, { type: "delta", id: "x", delta: 0 });
    const timeout = 900;
    return {
      type: "told_ok",
      wait: reply.wait,
      isLoud: reply.isLoud,
      again: node.option("wait", 100),
      late: await node.inTime(node.sleep(4100)) ?? "late",
      adds: await node.seqKv.read("adds", { timeout }),
      none: await node.seqKv.readOr("none", "none", { timeout }),
    };
  });
}

Deno.test("released: the node API of the first release works as documented", async () => {
  const args = ["--wait", "-7.5", "--loud", "--unknown"];
  const cluster = new TestCluster(older, { nodes: 3, args });
  await cluster.ready();
  const ask = async (dest: string, body: Body): Promise<Body> => {
    const reply = await cluster.request(dest, body).first();
    assert.ok(reply && reply.type !== "error", JSON.stringify(reply));
    return reply;
  };
  await ask("n0", { type: "add", delta: 2 });
  await ask("n1", { type: "add", delta: 3 });
  await cluster.pass(1000);
  assert.equal((await ask("n2", { type: "read" })).value, 5);
  const { in_reply_to: _, ...reply } = await ask("n0", { type: "told" });
  assert.deepEqual(reply, {
    type: "told_ok",
    wait: -7.5,
    isLoud: true,
    again: -7.5,
    late: "late",
    adds: 2,
    none: "none",
  });
});

/** Lists calls of 1.0 that `deno check` must still accept. It is never called. */
export function narrowerCalls(node: Node): ReplicatedLog<number> {
  const isEager = node.flag("eager");
  return new ReplicatedLog(node, "maxima", {
    shape: integer,
    apply: (entry) => entry,
    merge: (entries) => Math.max(...entries),
    onIdle: (length: number) => isEager || length === 0,
  });
}

type Tree = number | Tree[];

/** Lists calls that `deno check` must still accept. It is never called. */
export async function typedCalls<T, Name extends string, B, R>(
  node: Node,
  generic: { shape: Shape<T>; value: T; reply: R },
  request: RequestType<Name, B, R>,
  tree: MessageType<"tree", { root: Tree }>,
): Promise<Body> {
  const values = array(generic.shape);
  const swap = message("swap", { values }, { values });
  node.on(swap, () => ({ type: "swap_ok", values: [generic.value] }));
  const reply = await node.rpc("n1", swap({ values: [generic.value] }));
  reply.values.push(generic.value);
  node.on(request, () => ({
    type: `${request.type}_ok` as const,
    ...generic.reply,
  }));
  node.on<Name, B, R>(request, () => {});
  node.on<{ root: Tree }>(tree, ({ root }) => node.send("n1", tree({ root })));
  node.on(message("ping", {}, {}), () => ({ type: "ping_ok" }));
  return node.retry("n1", { type: "plain", body: 1 });
}

Deno.test("passing a string instead of a message type gives a helpful error", async () => {
  // Call the method as an untyped JavaScript program would.
  const on = (node: Node, ...args: unknown[]) =>
    Reflect.apply(node.on, node, args);
  for (const args of [["hello", () => {}], [undefined, () => {}], ["hello"]]) {
    const cluster = new TestCluster((node) => on(node, ...args));
    await assert.rejects(
      cluster.ready(),
      /node\.on requires a message type, such as message\("hello", \{\}\)/,
    );
  }
});

Deno.test("released: a runtime is notified when a node has pending promise jobs", async () => {
  const due: (() => void)[] = [];
  let callCount = 0;
  const node = new Node({
    args: [],
    now: () => 0,
    random: () => 0,
    log: assert.fail,
    send: () => {},
    setTimer: (callback) => {
      due.push(callback);
      return { cancel: () => {} };
    },
    onAsync: () => void callCount++,
  });
  const slept = node.sleep(10);
  assert.equal(callCount, 0);
  due[0]();
  assert.equal(callCount, 1);
  await slept;
});

Deno.test("released: quantiles accepts a read-only list and leaves it unsorted", () => {
  const values: readonly number[] = [3, 1, 2];
  assert.equal(quantiles(values)?.["0.5"], 2);
  assert.deepEqual(values, [3, 1, 2]);
});

Deno.test("released: checkAvailability needs only a history and a fraction", () => {
  const half = history(...op(0, "f", 1), ...op(0, "f", 1, 1, "info"));
  assert.equal(checkAvailability(half, 0.5).valid, true);
  assert.equal(checkAvailability(half, "total").valid, false);
});

Deno.test("released: checkRwRegister takes the test for initial values as its last argument", () => {
  const read = history(
    ...op(0, "txn", [["w", "y", 1]], [["w", "y", 1]]),
    ...op(0, "txn", [["r", "x", null], ["r", "y", null]], [["r", "x", 7], [
      "r",
      "y",
      1,
    ]]),
  );
  const options = { consistencyModels: ["serializable"] };
  assert.equal(checkRwRegister(read, options).valid, false);
  assert.equal(checkRwRegister(read, options, () => true).valid, true);
  assert.equal(checkRwRegister(read, options, () => true, false).valid, true);
});
