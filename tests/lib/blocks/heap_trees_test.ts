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
        const reached = depths(byNode, tree);
        assert.equal(reached.filter((hops) => hops >= 0).length, nodes);
        let depth = 0;
        for (let size = 1; size < nodes; size += fanOut ** depth) depth++;
        assert.equal(Math.max(...reached), depth);
      }
    }
  }
});
