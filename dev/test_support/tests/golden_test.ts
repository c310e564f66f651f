import assert from "node:assert/strict";
import { play } from "../scenarios/golden.ts";

Deno.test("golden: a trace marks lost and delayed messages", async () => {
  const played = await play(`cluster txn.ts nodes=3 latency=10
skip 500
drop n0 -> n1 delta
pause n2
n0 <- txn txn=[["w","x",1]]
advance 50

kill n2
n1 <- txn txn=[["w","x",2]]
advance 50

heal
partition n0 | n1
n0 <- txn txn=[["w","x",3]]
advance 50
`);
  assert.match(played, /n0 -> n1 {2}delta .* \(lost\)$/m);
  assert.match(played, /n0 -> n2 {2}delta .* \(waits: n2 is paused\)$/m);
  assert.match(played, /n1 -> n2 {2}delta .* \(lost: n2 is down\)$/m);
  assert.match(played, /n0 -> n1 {2}delta .* \(lost: cut off\)$/m);
});

Deno.test("golden: an invalid command is reported with its line number", async () => {
  await assert.rejects(
    play("cluster echo.ts\n\n# a\nfly n0"),
    new SyntaxError("line 4: fly n0: no such command"),
  );
  await assert.rejects(play("advance 1"), /line 1: .*there is no cluster yet/);
  await assert.rejects(play("cluster echo.ts\nadvance"), /line 2: .*in ms/);
});
