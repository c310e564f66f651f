import assert from "node:assert/strict";
import { menuOf } from "../../../lab/run/fault_actions.ts";
import { told } from "../../viewer/lost_value_run.ts";

Deno.test("deeds: a link's menu has the message that is on it", () => {
  const { messages } = told();
  assert.ok(messages);
  const run = told({ messages: { ...messages, ids: Uint32Array.of(4, 5, 6) } });
  const menu = (time: number) =>
    menuOf(run, time, { kind: "link", link: ["n0", "n1"] });
  assert.deepEqual(menu(110)[1], {
    says: "7 to n1: lose it",
    deed: { do: "drop", message: 5 },
  });
  assert.deepEqual(menu(300).map(({ says }) => says), ["cut n0 – n1"]);
});
