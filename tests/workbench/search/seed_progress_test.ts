/** Tests of the explanation for a seed that timed out. */
import assert from "node:assert/strict";
import { explainTimeout } from "../../../workbench/search/seed_progress.ts";
import { assertMentions } from "../../support/mentions.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

Deno.test("seed timeout: a loop, a message storm, a long run and a slow check have different explanations", (t) => {
  const reach = { time: 1500, messages: 900, ofClients: 30, isOver: false };
  const reasons = [
    explainTimeout(undefined, 1),
    explainTimeout(reach, 0.9),
    explainTimeout({ ...reach, messages: 9000 }, 0),
    explainTimeout(reach, 0),
    explainTimeout({ ...reach, isOver: true }, 0.9),
  ];
  assert.equal(new Set(reasons).size, reasons.length);
  assertMentions(reasons[1], "1.500", 900);
  for (const reason of reasons) wording.assert(t, reason);
});
