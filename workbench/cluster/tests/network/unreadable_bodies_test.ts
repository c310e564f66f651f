/** The expectations were checked with Maelstrom 0.2.4's code for parsing. */
import assert from "node:assert/strict";
import { assertMentions, needs } from "@glomers/test-support";
import { whyUnreadable } from "../../network/unreadable_bodies.ts";

Deno.test("a body is readable if it is an object or a sequence of pairs", () => {
  const readable = ["{}", "null", "[]", '""', "[null]", '["ab"]', "[[1,2,3]]"];
  const others = ['"a"', "1", "true", "false", "[1]", "[{}]", "[true]"];
  assert.deepEqual([...readable, ...others].filter(whyUnreadable), others);
});

Deno.test(
  "a body is readable up to each limit on a length",
  needs("slow"),
  () => {
    const limits: [string, number, (digits: string) => string][] = [
      ["number", 1000, (digits) => `{"a":"\\\\","b":[-${digits}]}`],
      ["field name", 50_000, (digits) => `{"\\n${digits.slice(1)}":1}`],
      ["string", 20_000_000, (digits) => `{"a":"\\"${digits.slice(1)}"}`],
    ];
    for (const [kind, limit, bodyWith] of limits) {
      assert.equal(whyUnreadable(bodyWith("1".repeat(limit))), undefined);
      assertMentions(`${whyUnreadable(bodyWith("1".repeat(limit + 1)))}`, kind);
    }
  },
);
