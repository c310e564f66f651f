import assert from "node:assert/strict";
import { message, type Node } from "../../../../lib/maelstrom.ts";
import { parseTestOptions } from "../../../../workbench/cli/options.ts";
import { simulate } from "../../../../workbench/run/run.ts";
import { type Finding } from "../../../../checkers/findings/finding.ts";
import { assertMentions } from "../../../support/mentions.ts";

/** One node that answers `read` with this. */
async function judge(answer: Record<string, unknown>) {
  const program = (node: Node) => {
    node.on(message("read", {}, {}), () => {
      return { type: "read_ok", ...answer };
    });
    node.on(message("add", {}, {}), () => {
      return { type: "add_ok" };
    });
  };
  const flags = "-w g-set --bin - --node-count 1 --time-limit 1 --rate 20";
  return await simulate(parseTestOptions(flags.split(" ")), program);
}

const isMalformedReply = ({ type }: Finding): boolean =>
  type === "malformed-reply";

for (
  const [name, answer, fact] of [
    ["without its field", {}, '{type: "read_ok", value: [any]}'],
    ["with a field of another form", { value: 3 }, '"value":3'],
    ["with an unknown field", { value: [], n: 1 }, '"n"'],
    ["whose msg_id is null", { value: [], msg_id: null }, '"msg_id":null'],
    ["whose msg_id is a string", { value: [], msg_id: "7" }, '"msg_id":"7"'],
    ["whose msg_id has a fraction", { value: [], msg_id: 0.5 }, '"msg_id":0.5'],
    ["of another type", { type: "ok", value: [] }, '"type":"ok"'],
  ] as const
) {
  Deno.test(`replies: one ${name} is refused, as in Maelstrom`, async () => {
    const { valid, findings, explanation } = await judge(answer);
    assert.notEqual(valid, true);
    assert.ok(findings.some(isMalformedReply));
    assertMentions(explanation.join("\n"), fact);
  });
}

Deno.test("replies: a number of the reply's own does no harm", async () => {
  const { findings } = await judge({ value: [], msg_id: 7 });
  assert.deepEqual(findings.filter(isMalformedReply), []);
});
