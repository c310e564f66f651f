import assert from "node:assert/strict";
import { NodeStderr } from "../../../hosts/output/node_stderr.ts";

const ERROR = "the snapshot is older than the log";

function quoteAfterError(line: string): string[] {
  const stderr = new NodeStderr(() => {});
  stderr.add(new TextEncoder().encode(ERROR + `\n${line}`.repeat(30)));
  return stderr.evidence.split("\n    ").slice(1);
}

Deno.test("stderr: revealed state is not quoted and displaces no error", () => {
  assert.deepEqual(quoteAfterError('reveal state: decided {"1": 2}'), [ERROR]);
});

Deno.test("stderr: logged messages displace no error", () => {
  const line = 'Received {"type": "beat"}';
  assert.deepEqual(quoteAfterError(line), [ERROR, line]);
});
