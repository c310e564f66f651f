import assert from "node:assert/strict";
import { textDraft } from "../../findings/build.ts";
import { traitsOf } from "../../findings/finding_kinds.ts";
import { SAFETY } from "../../findings/traits.ts";

Deno.test("finding kinds: an undeclared kind does not compile, and is a safety violation if a user reports it", () => {
  // @ts-expect-error: The kind is not declared.
  assert.deepEqual(traitsOf(textDraft("overdraft", "text")), SAFETY);
  assert.deepEqual(traitsOf({ type: "constructor" }), SAFETY);
});

Deno.test("finding kinds: a type with a suffix has the traits of its kind", () => {
  assert.equal(traitsOf({ type: "invariant-raft" }).isInternal, true);
  assert.equal(
    traitsOf({ type: "assertion-term-line-3" }),
    traitsOf({ type: "assertion" }),
  );
});
