/** Tests which deliveries are shown for a node that crashed. */
import assert from "node:assert/strict";
import { completeFindings, token } from "@glomers/checkers/findings";
import { type Program } from "@glomers/maelstrom";
import { withLastDeliveries } from "../../../causes/protocol/last_deliveries.ts";
import { Traffic } from "../../../causes/protocol/traffic.ts";
import { diagnosed } from "@glomers/test-support/runs";

const ANSWERED = 3;

/** Stops replying after a few requests, as a dead process does. */
const fallsSilent: Program = (node) => {
  let count = 0;
  node.serve("echo", {
    async echo({ echo }) {
      if (++count > ANSWERED) await new Promise(() => {});
      return { type: "echo_ok", echo };
    },
  });
};

Deno.test("crash: the timeline has the first requests that got no reply", async () => {
  const { run, verify } = await diagnosed(
    fallsSilent,
    "-w echo --node-count 1 --concurrency 5 --rate 20 --time-limit 2 --seed 1",
  );
  const [crash] = completeFindings([{
    type: "error",
    called: "crash",
    headline: ["The process ended"],
    subject: token("n0"),
    details: [],
  }]);
  const traffic = new Traffic(run);
  const finding = withLastDeliveries(traffic, crash);
  const unanswered = traffic.journal.sentTo("n0")
    .filter(({ type }) => type === "echo").slice(ANSWERED, ANSWERED + 3);
  assert.equal(unanswered.length, 3);
  assert.deepEqual(
    finding.steps.map(({ message }) => message),
    unanswered.map(({ id }) => id),
  );
  assert.equal(finding.remarks, undefined);
  verify(completeFindings([finding]));
});

Deno.test("silence: the count of missing replies is a lower bound if a body is truncated", async () => {
  const { text } = await diagnosed((node) => {
    node.onInit(() => node.linKv.write("long", "x".repeat(20_000)));
    fallsSilent(node);
  }, "-w echo --node-count 1 --time-limit 2 --availability total --seed 1");
  assert.match(text, /at least \d+ of these/);
});
