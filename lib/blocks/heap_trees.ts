/**
 * Spanning trees over the nodes of a cluster, which every node computes by
 * itself.
 *
 * @module
 */
import { type Node } from "../node.ts";
import { integer, type Shape } from "../shapes.ts";

/**
 * A tree for each node, with that node as its root. Each tree is a heap over
 * all nodes: it begins with the root, follows the order of `init`, and goes on
 * from the last node to the first. A node has at most as many children as the
 * fan-out says, so no path is longer than the logarithm of the cluster's size.
 *
 * Most nodes are leaves, and trees far enough apart have no inner node in
 * common. So if a node is down, another tree leads around it. SplitStream has
 * such interior-node-disjoint trees (Castro et al., SOSP 2003).
 *
 * A tree is named by the index of its root in {@linkcode Node.ids}.
 *
 * @example
 * ```ts
 * import { HeapTrees, json, message, type Node } from "glomers";
 *
 * export default function flood(node: Node): void {
 *   const trees = new HeapTrees(node, 4);
 *   const news = message("news", { tree: trees.index, value: json });
 *   const spread = (tree: number, value: unknown) => {
 *     for (const child of trees.children(tree)) {
 *       node.send(child, news({ tree, value }));
 *     }
 *   };
 *   node.on(news, ({ tree, value }) => spread(tree, value));
 *   node.onInit(() => spread(trees.self, `${node.id} is here`));
 * }
 * ```
 */
export class HeapTrees {
  /** The shape of a node's index, for messages. */
  readonly index: Shape<number>;
  readonly #node: Node;
  readonly #fanOut: number;
  #self = 0;

  /**
   * Creates the trees of a node's cluster.
   *
   * @param fanOut how many children a node has at most, from 1
   */
  constructor(node: Node, fanOut: number) {
    this.#node = node;
    this.#fanOut = fanOut;
    this.index = {
      expected: "index of a node",
      test: (v): v is number => integer.test(v) && v in node.ids,
    };
    node.onInit(() => {
      this.#self = node.ids.indexOf(node.id);
    });
  }

  /**
   * This node's index, which also names the tree with this node as its root.
   */
  get self(): number {
    return this.#self;
  }

  /**
   * The node that sends this one a tree's messages; undefined at the root.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { HeapTrees } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) => {
   *   const trees = new HeapTrees(node, 2);
   *   node.onInit(() => {
   *     if (node.id === "n4") assert.equal(trees.parent(0), "n1");
   *     assert.equal(trees.parent(trees.self), undefined);
   *   });
   * }, { nodes: 5 });
   * await cluster.ready();
   * ```
   */
  parent(tree: number): string | undefined {
    const { ids } = this.#node;
    const place = this.#placeIn(tree);
    if (place === 0) return undefined;
    return ids[(tree + Math.floor((place - 1) / this.#fanOut)) % ids.length];
  }

  /**
   * The nodes to which this one passes on a tree's messages.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { HeapTrees } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) => {
   *   const trees = new HeapTrees(node, 2);
   *   node.onInit(() => {
   *     if (node.id === "n1") assert.deepEqual(trees.children(0), ["n3", "n4"]);
   *     if (node.id === "n4") assert.deepEqual(trees.children(0), []);
   *   });
   * }, { nodes: 5 });
   * await cluster.ready();
   * ```
   */
  children(tree: number): string[] {
    const { ids } = this.#node;
    const first = this.#fanOut * this.#placeIn(tree) + 1;
    const count = Math.min(this.#fanOut, Math.max(0, ids.length - first));
    return Array.from(
      { length: count },
      (_, i) => ids[(tree + first + i) % ids.length],
    );
  }

  /**
   * The next tree that has other inner nodes, if there are enough nodes, and
   * whose root is not this node.
   *
   * @example
   * ```ts
   * import assert from "node:assert/strict";
   * import { HeapTrees } from "glomers";
   * import { TestCluster } from "glomers/testing";
   *
   * const cluster = new TestCluster((node) => {
   *   const trees = new HeapTrees(node, 2);
   *   node.onInit(() => {
   *     // n0 and n1 have children in tree 0, n2 and n3 in tree 2.
   *     if (node.id === "n4") assert.equal(trees.disjoint(0), 2);
   *   });
   * }, { nodes: 5 });
   * await cluster.ready();
   * ```
   */
  disjoint(tree: number): number {
    const { length } = this.#node.ids;
    const inner = Math.ceil((length - 1) / this.#fanOut);
    const next = (tree + inner) % length;
    return next === this.#self ? (next + 1) % length : next;
  }

  #placeIn(tree: number): number {
    const { length } = this.#node.ids;
    return (this.#self - tree + length) % length;
  }
}
