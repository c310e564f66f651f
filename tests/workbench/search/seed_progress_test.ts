/** What is said of a seed whose time is up. */
import assert from "node:assert/strict";
import { whyLate } from "../../../workbench/search/seed_progress.ts";

Deno.test("reach: a loop, a storm, a long run and a long check are told apart", () => {
  const reach = { time: 1500, messages: 900, ofClients: 30, isOver: false };
  assert.match(whyLate(undefined, 1), /a node loops/);
  assert.match(
    whyLate(reach, 0.9),
    /1\.500 s .* 900 messages.*\n.*a node loops/,
  );
  assert.match(whyLate({ ...reach, messages: 9000 }, 0), /storm/);
  assert.match(whyLate(reach, 0), /still going on/);
  assert.match(whyLate({ ...reach, isOver: true }, 0.9), /checkers/);
});
