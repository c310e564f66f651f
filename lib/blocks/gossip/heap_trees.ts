/**
 * Spanning trees over a cluster, which each node computes without
 * communication.
 *
 * @module
 */
import { type Node } from "../../node/node.ts";
import { integer, type Shape } from "../../protocol/shapes.ts";

/**
 * A family of spanning trees, one rooted at each node. Each tree is laid out
 * like an array-based heap. The array lists the nodes in the order of the
 * `init` message, starting at the root and wrapping around from the last node
 * to the first. A node has at most `fanOut` children, so the depth is
 * logarithmic in the size of the cluster.
 *
 * A tree is identified by the index of its root in {@linkcode Node.ids}.
 *
 * @example
 * ```ts
 * import { HeapTrees, json, message, type Node } from "glomers";
 *
 * export default function flood(node: Node): void {
 *   const trees = new HeapTrees(node, 4);
 *   const gossip = message("gossip", { tree: trees.index, value: json });
 *   const spread = (tree: number, value: unknown) => {
 *     for (const child of trees.children(tree)) {
 *       node.send(child, gossip({ tree, value }));
 *     }
 *   };
 *   node.on(gossip, ({ tree, value }) => spread(tree, value));
 *   node.onInit(() => spread(trees.self, `${node.id} is here`));
 * }
 * ```
 */
export class HeapTrees {
  /** The shape that validates a node's index in a message. */
  readonly index: Shape<number>;
  readonly #node: Node;
  readonly #fanOut: number;
  #self = 0;

  /**
   * Creates the trees of a node's cluster.
   *
   * @param fanOut the maximum number of children per node, at least 1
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

  /** This node's index, which also identifies the tree rooted at this node. */
  get self(): number {
    return this.#self;
  }

  /**
   * Returns this node's children in a tree.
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
    const end = Math.min(first + this.#fanOut, ids.length);
    const children: string[] = [];
    for (let place = first; place < end; place++) {
      children.push(ids[(tree + place) % ids.length]);
    }
    return children;
  }

  /** @internal Returns the number of hops from a tree's root to this node. */
  depth(tree: number): number {
    let hops = 0;
    for (let place = this.#placeIn(tree); place > 0; hops++) {
      place = Math.floor((place - 1) / this.#fanOut);
    }
    return hops;
  }

  #placeIn(tree: number): number {
    const { length } = this.#node.ids;
    return (this.#self - tree + length) % length;
  }
}
