import assert from "node:assert/strict";
import { NodeStderr } from "../../../hosts/output/node_stderr.ts";

Deno.test("stderr: Deno's advice to install glomers from npm is not quoted", () => {
  const stderr = new NodeStderr(() => {});
  const hint = (name: string): string =>
    `  hint: If you want to use the npm package, try running \`deno add npm:${name}\``;
  stderr.remember(hint("glomers"));
  stderr.remember(hint("zod"));
  assert.deepEqual(stderr.tail, [hint("zod")]);
});
