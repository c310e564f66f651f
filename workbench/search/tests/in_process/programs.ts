/**
 * Programs and helpers for the tests of `glomers/testing`.
 *
 * @module
 */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import { type Node, type Program } from "@glomers/maelstrom";
import { folderWith } from "@glomers/test-support/system";
import { SimulationError } from "../../api/testing.ts";

/** A set that sends nothing, so it seems to replicate only if nodes share it. */
export const LOCAL_SET = `const seen = new Set();
export default function set(node) {
  node.serve("g-set", {
    add: ({ element }) => (seen.add(element), { type: "add_ok" }),
    read: () => ({ type: "read_ok", value: [...seen] }),
  });
}`;

/** Writes a program to a temporary folder. */
export function programFile(text: string): { url: URL } & Disposable {
  const folder = folderWith({ "node.ts": text });
  return {
    url: pathToFileURL(`${folder.path}/node.ts`),
    [Symbol.dispose]: () => folder[Symbol.dispose](),
  };
}

/** Returns an echo node that does something else too for each request. */
export const echoWith = (action: (node: Node) => void): Program => (node) =>
  node.serve("echo", {
    echo({ echo }) {
      action(node);
      return { type: "echo_ok", echo };
    },
  });

/** Returns the error of a search that must fail. */
export async function errorOf(
  search: Promise<unknown>,
): Promise<SimulationError> {
  const error = await search.then(() => "The search passed.", (error) => error);
  assert.ok(error instanceof SimulationError, error);
  return error;
}
