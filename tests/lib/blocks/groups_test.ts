import assert from "node:assert/strict";
import { ErrorCode, groupCommit, Node, type Program } from "@glomers/maelstrom";
import { Cluster } from "../../support/cluster.ts";
import { harness } from "../../support/harness.ts";

/**
 * Starts a one-node cluster that runs `program` and returns the node and the
 * cluster.
 */
async function startNode(
  program: Program = () => {},
): Promise<[Node, Cluster]> {
  const nodes: Node[] = [];
  const cluster = new Cluster((node) => {
    nodes.push(node);
    program(node);
  });
  await cluster.pass(1);
  return [nodes[0], cluster];
}

/**
 * Creates a group commit that takes 50 ms and records the time and values of
 * each group.
 */
function slowCommit(node: Node, interval = 0) {
  const groups: [time: number, group: readonly string[]][] = [];
  const start = node.now();
  const commit = groupCommit(
    node,
    interval,
    async (group: readonly string[]) => {
      groups.push([node.now() - start, group]);
      await node.sleep(50);
      return group.map((value) => value.toUpperCase());
    },
  );
  return { groups, commit };
}

Deno.test("groupCommit: the first value is committed immediately, and values that arrive meanwhile form the next group", async () => {
  const [node, cluster] = await startNode();
  const { groups, commit } = slowCommit(node);
  const results = ["a", "b", "c"].map(commit);
  await cluster.pass(60);
  results.push(commit("d"));
  await cluster.pass(200);
  assert.deepEqual(groups, [[0, ["a"]], [50, ["b", "c"]], [100, ["d"]]]);
  assert.deepEqual(await Promise.all(results), ["A", "B", "C", "D"]);
});

Deno.test("groupCommit: a value's promise resolves exactly when its group is committed", async () => {
  const [node, cluster] = await startNode();
  const { commit } = slowCommit(node);
  const done: string[] = [];
  for (const value of ["a", "b"]) {
    commit(value).then((result) => done.push(result));
  }
  await cluster.pass(49);
  assert.deepEqual(done, []);
  await cluster.pass(2);
  assert.deepEqual(done, ["A"]);
  await cluster.pass(50);
  assert.deepEqual(done, ["A", "B"]);
});

Deno.test("groupCommit: commits start at least one interval apart", async () => {
  const [node, cluster] = await startNode();
  const { groups, commit } = slowCommit(node, 80);
  commit("a");
  await cluster.pass(60);
  commit("b"); // No commit is in flight, but the interval has not elapsed.
  await cluster.pass(10);
  commit("c");
  await cluster.pass(1000);
  commit("d"); // After an idle period, the commit starts immediately.
  await cluster.pass(1);
  assert.deepEqual(groups, [[0, ["a"]], [80, ["b", "c"]], [1070, ["d"]]]);
});

Deno.test("groupCommit: an error rejects every value in its group and no others", async () => {
  const [node, cluster] = await startNode();
  const commit = groupCommit(node, 10, async (group: readonly string[]) => {
    if (group.includes("bad")) throw new Error("no");
    await node.sleep(1);
  });
  const results = Promise.allSettled(["a", "b", "bad"].map(commit));
  await cluster.pass(15);
  const last = commit("c");
  await cluster.pass(15);
  assert.deepEqual(
    (await results).map(({ status }) => status),
    ["fulfilled", "rejected", "rejected"],
  );
  assert.equal(await last, undefined);
});

Deno.test("groupCommit: a synchronous throw rejects the group", async () => {
  const [node, cluster] = await startNode();
  const commit = groupCommit(node, 10, (_: readonly string[]) => {
    throw new Error("no");
  });
  const results = Promise.allSettled([commit("a"), commit("b")]);
  await cluster.pass(30);
  for (const { status } of await results) assert.equal(status, "rejected");
});

Deno.test("groupCommit: a full queue rejects new values and still commits the queued values", async () => {
  const [node, cluster] = await startNode();
  const { groups, commit } = slowCommit(node);
  const results = Array.from({ length: 100_001 }, () => commit("a"));
  await assert.rejects(
    commit("one too many"),
    { code: ErrorCode.temporarilyUnavailable, message: /100000/ },
  );
  await cluster.pass(200);
  await Promise.all(results);
  assert.deepEqual(groups.map(([, { length }]) => length), [1, 100_000]);
});

Deno.test("incarnation: starts with the node ID and is unique across restarts", async () => {
  const names: string[] = [];
  const cluster = new Cluster((node) => {
    assert.throws(() => node.incarnation, /node\.incarnation/);
    node.onInit(() => {
      assert.ok(node.incarnation.startsWith(`${node.id}.`));
      names.push(node.incarnation);
    });
  }, { nodes: 3 });
  await cluster.pass(1);
  for (let incarnation = 2; incarnation <= 20; incarnation++) {
    for (const id of cluster.ids) {
      cluster.kill(id);
      cluster.start(id);
    }
    await cluster.pass(1);
  }
  assert.equal(new Set(names).size, 60);
});

/**
 * Creates a group commit that the test completes manually. `begun` records each
 * commit's value and window slot.
 */
function manualCommit(
  node: Node,
  options: { patience?: number; window?: number },
) {
  const begun: [value: string, place: number][] = [];
  const ends = new Map<string, () => void>();
  const commit = groupCommit(node, 0, ([value]: readonly string[], place) => {
    begun.push([value, place]);
    const { promise, resolve } = Promise.withResolvers<void>();
    ends.set(value, resolve);
    return promise;
  }, options);
  return { begun, commit, end: (value: string) => ends.get(value)?.() };
}

Deno.test("groupCommit: a commit that exceeds the `patience` timeout does not block the next commit", async () => {
  const [node, cluster] = await startNode();
  const { begun, commit, end } = manualCommit(node, { patience: 50 });
  const done: string[] = [];
  commit("a").then(() => done.push("a"));
  await cluster.pass(10);
  commit("b").then(() => done.push("b"));
  await cluster.pass(39);
  assert.deepEqual(begun, [["a", 0]]);
  await cluster.pass(2);
  assert.deepEqual(begun, [["a", 0], ["b", 1]]);
  end("b");
  await cluster.pass(1);
  assert.deepEqual(done, ["b"]);
  end("a");
  await cluster.pass(1);
  assert.deepEqual(done, ["b", "a"]);
});

Deno.test("groupCommit: the window limits the commits in flight, and its slots are reused", async () => {
  const [node, cluster] = await startNode();
  const { begun, commit, end } = manualCommit(node, {
    patience: 10,
    window: 2,
  });
  for (const value of ["a", "b", "c"]) {
    commit(value);
    await cluster.pass(100);
  }
  assert.deepEqual(begun, [["a", 0], ["b", 1]]);
  end("a");
  await cluster.pass(100);
  assert.deepEqual(begun, [["a", 0], ["b", 1], ["c", 0]]);
});

Deno.test("groupCommit: a commit that throws synchronously releases its slot", async () => {
  const [node, cluster] = await startNode();
  const places: number[] = [];
  const commit = groupCommit(node, 0, (_: readonly string[], place) => {
    places.push(place);
    throw new Error("no");
  }, { patience: 10 });
  for (const value of ["a", "b", "c"]) {
    const refused = assert.rejects(commit(value), /no/);
    await cluster.pass(100);
    await refused;
  }
  assert.deepEqual(places, [0, 0, 0]);
});

Deno.test("groupCommit: a commit that returns the wrong number of results is an error", async () => {
  const [node, cluster] = await startNode();
  const commit = groupCommit(
    node,
    10,
    (_: readonly string[]) => Promise.resolve([1, 2]),
  );
  const result = assert.rejects(commit("a"), /2\b.*\b1/);
  await cluster.pass(30);
  await result;
});

Deno.test("groupCommit: without `patience`, the interval is a commit's only timer", async () => {
  const { node, waits } = harness();
  waits.length = 0;
  await groupCommit(node, 10, () => Promise.resolve())("a");
  assert.deepEqual(waits, [10]);
});
