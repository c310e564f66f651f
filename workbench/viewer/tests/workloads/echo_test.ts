import assert from "node:assert/strict";
import { echo } from "@glomers/solutions";
import { type Node } from "@glomers/maelstrom";
import { echoesOf, wrongFirst } from "../../workloads/echo.ts";
import { simulated } from "@glomers/test-support/runs";
import { needs } from "@glomers/test-support";

const load = "-w echo --node-count 2 --rate 20 --time-limit 6 --seed 1";

Deno.test("echoes: a correct node's replies match and have latencies", async () => {
  const { run } = await simulated(echo, load);
  const echoes = echoesOf(run);
  assert(echoes.length > 50);
  assert(
    echoes.every(({ verdict, took }) => verdict === "right" && took! >= 0),
  );
});

Deno.test(
  "echoes: a missing reply is excused if its node was paused",
  needs("slow"),
  async () => {
    const { run, result } = await simulated(
      echo,
      `${load} --time-limit 60 --nemesis pause --nemesis-interval 10`,
    );
    assert.equal(result.valid, true);
    const verdicts = new Set(echoesOf(run).map(({ verdict }) => verdict));
    assert(!verdicts.has("wrong") && !verdicts.has("silent"));
    assert(verdicts.has("excused"));
  },
);

/** Truncates every other reply. */
function shortening(node: Node): void {
  let count = 0;
  node.serve("echo", {
    echo: (body) => ({
      type: "echo_ok",
      echo: count++ % 2 === 0 ? body.echo : String(body.echo).slice(0, 8),
    }),
  });
}

Deno.test("echoes: wrong replies come first, and their count matches the checker's", async () => {
  const { run, result } = await simulated(shortening, load);
  const echoes = wrongFirst(echoesOf(run));
  const [{ count }] = result.workload.anomalies ?? [];
  const wrong = echoes.filter(({ verdict }) => verdict === "wrong");
  assert.equal(wrong.length, count);
  assert.equal(echoes[0].verdict, "wrong");
  assert.equal(echoes[0].received, "Please e");
});
