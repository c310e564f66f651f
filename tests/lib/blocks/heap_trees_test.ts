import assert from "node:assert/strict";
import { HeapTrees } from "@glomers/maelstrom";
import { Cluster } from "../../support/cluster.ts";

/**
 * Starts a cluster and returns each node's `HeapTrees`, ordered by node index.
 */
async function createTrees(
  nodes: number,
  fanOut: number,
): Promise<HeapTrees[]> {
  const byNode: HeapTrees[] = [];
  const cluster = new Cluster((node) => {
    const trees = new HeapTrees(node, fanOut);
    node.onInit(() => {
      byNode[trees.self] = trees;
    });
  }, { nodes });
  await cluster.ready();
  return byNode;
}

Deno.test("heap trees: a disjoint tree shares no inner nodes and is not rooted at the caller", async () => {
  for (const [nodes, fanOut] of [[25, 24], [25, 4], [9, 2], [100, 24]]) {
    const byNode = await createTrees(nodes, fanOut);
    const inner = (tree: number) =>
      byNode.filter((trees) => trees.children(tree).length > 0).map((trees) =>
        trees.self
      );
    for (const tree of [0, 1, nodes - 1]) {
      for (
        const { self, disjoint } of byNode.map((trees) => ({
          self: trees.self,
          disjoint: trees.disjoint(tree),
        }))
      ) {
        assert.notEqual(disjoint, self);
        const both = inner(tree).filter((index) =>
          inner(disjoint).includes(index)
        );
        assert.deepEqual(both, [], `${nodes}/${fanOut}: ${tree}, ${disjoint}`);
      }
    }
  }
});

Deno.test("heap trees: if all trees share inner nodes, a tree with another root is chosen", async () => {
  const byNode = await createTrees(3, 1);
  assert.deepEqual(byNode.map((trees) => trees.disjoint(0)), [2, 2, 0]);
});

Deno.test("heap trees: the index schema accepts only the indexes of existing nodes", async () => {
  const [{ index }] = await createTrees(3, 2);
  assert.match(index.expected, /node/);
  for (const good of [0, 2]) assert(index.test(good), `${good}`);
  for (const bad of [3, -1, 0.5, "0", null, 2n ** 60n]) {
    assert(!index.test(bad), `${bad}`);
  }
});

const indexOf = (id: string) => Number(id.slice(1));

/** Returns each node's distance in hops from the root of a tree. */
function depths(byNode: readonly HeapTrees[], tree: number): number[] {
  const depths: number[] = [];
  const visit = (node: number, depth: number) => {
    assert.equal(depths[node], undefined, `n${node} is reached twice`);
    depths[node] = depth;
    for (const child of byNode[node].children(tree)) {
      assert.equal(byNode[indexOf(child)].parent(tree), `n${node}`);
      visit(indexOf(child), depth + 1);
    }
  };
  visit(tree, 0);
  return depths;
}

Deno.test("heap trees: each tree reaches every node once and has the depth of a heap", async () => {
  for (const nodes of [1, 2, 7, 8, 25, 26]) {
    for (const fanOut of [1, 2, 3, 24, 40]) {
      const byNode = await createTrees(nodes, fanOut);
      for (let tree = 0; tree < nodes; tree++) {
        assert.equal(byNode[tree].parent(tree), undefined);
        const reached = depths(byNode, tree);
        assert.equal(reached.filter((hops) => hops >= 0).length, nodes);
        let depth = 0;
        for (let size = 1; size < nodes; size += fanOut ** depth) depth++;
        assert.equal(Math.max(...reached), depth);
      }
    }
  }
});
