/**
 * Searches TypeScript's syntax trees.
 *
 * @module
 */
import ts from "typescript";

/** Returns a node and its descendants, parents first. */
export function nodesIn(root: ts.Node): ts.Node[] {
  const nodes: ts.Node[] = [];
  const visit = (node: ts.Node): void => {
    nodes.push(node);
    node.forEachChild(visit);
  };
  visit(root);
  return nodes;
}

/** Returns the innermost node at a position. */
export const nodeAt = (root: ts.Node, at: number): ts.Node =>
  root.forEachChild((child) =>
    child.getStart() <= at && at < child.end ? nodeAt(child, at) : undefined
  ) ?? root;

/** Checks whether a file names no types but those in a starter's signature. */
export const isPlainJavaScript = (file: ts.SourceFile): boolean =>
  nodesIn(file).every((node) =>
    !ts.isTypeNode(node) || ts.isExpressionWithTypeArguments(node) ||
    ["Node", "void"].includes(node.getText())
  );
