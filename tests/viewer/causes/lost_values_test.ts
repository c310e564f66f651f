import assert from "node:assert/strict";
import broadcast from "../../../broadcast.ts";
import { plain } from "../../../checkers/findings/sentence.ts";
import tellAll from "../../../lessons/broadcast/1_tell_all.ts";
import untilHeard from "../../../lessons/broadcast/2_until_heard.ts";
import { type Program } from "../../../lib/maelstrom.ts";
import { verdictOf, whatHolds } from "../../../viewer/report/summary.ts";
import { type FaultStep } from "../../../workbench/cluster/nemeses/fault_script.ts";
import { simulated } from "../simulated.ts";

const load = "-w broadcast --node-count 5 --rate 10 --latency 20 " +
  "--time-limit 10 --seed lesson/1";
const partition = `${load} --nemesis partition --nemesis-interval 4`;

async function storiesOf(program: Program, flags: string) {
  const { run } = await simulated(program, flags);
  return run.stories;
}

Deno.test("story: a value that was sent once, and cut off, says so", async () => {
  const [story] = await storiesOf(tellAll, partition);
  assert.match(plain(story.headline), /^\d+ never reached n\d( and n\d)?$/);
  assert.equal(story.cause?.type, "never-repeated");
  assert.match(
    plain(story.cause?.text ?? []),
    /^n\d sent it to n\d and n\d once\. That was cut off, and nobody sent it again\.$/,
  );
  const times = story.steps.map(({ at }) => at);
  assert.deepEqual(times, times.toSorted((a, b) => a - b));
  assert(story.steps.some(({ message }) => message !== undefined));
});

Deno.test("story: who had a value and forgot it is not said never to have had it", async () => {
  const [story] = await storiesOf(
    untilHeard,
    `${load} --nemesis kill --nemesis-interval 3`,
  );
  assert.equal(plain(story.headline), "n0, n2 and n3 forgot 0");
  assert.equal(story.cause?.type, "forgotten");
});

Deno.test("story: a value that nobody is told of says so", async () => {
  const [story] = await storiesOf((node) => {
    const messages: unknown[] = [];
    node.serve("broadcast", {
      topology: () => ({ type: "topology_ok" }),
      read: () => ({ type: "read_ok", messages }),
      broadcast({ message }) {
        messages.push(message);
        return { type: "broadcast_ok" };
      },
    });
  }, load);
  assert.equal(story.cause?.type, "never-sent");
});

Deno.test("story: of a right node there is none", async () => {
  assert.deepEqual(await storiesOf(broadcast, partition), []);
});

Deno.test("story: a headline counts the nodes that are too many to name", async () => {
  const [story] = await storiesOf(
    tellAll,
    "-w broadcast --node-count 25 --rate 10 --time-limit 1 --p-loss 0.7 --seed 1",
  );
  assert.match(plain(story.headline), /^\d+ never reached \d+ nodes$/);
});

/** From 5 s on each node is down for 100 ms, `gap` ms after the one before. */
async function allKilled(gap: number, flags = load) {
  const steps = [0, 1, 2, 3, 4].flatMap((i): FaultStep[] => [
    { at: 5000 + i * gap, do: "kill", node: `n${i}` },
    { at: 5100 + i * gap, do: "start", node: `n${i}` },
  ]).sort((a, b) => a.at - b.at);
  return await simulated(untilHeard, flags, {
    scriptOfFaults: { file: "faults.jsonl", steps },
  });
}

Deno.test("story: where no copy was left, it says what would have helped", async () => {
  const cause = async (gap: number) =>
    plain((await allKilled(gap)).run.stories[0].cause?.text ?? []);
  assert.match(
    await cause(0),
    /no copy was left\. Only a store or a disk helps, or `--forgive-victims`/,
  );
  assert.match(await cause(500), /no copy was left\. Pass it on sooner/);
});

Deno.test("story: a run that holds because losses are forgiven says so", async () => {
  const { run, result } = await allKilled(0, `${load} --forgive-victims`);
  const { forgivenCount: lost, attemptCount: all } = result.workload.details ??
    {};
  assert.equal(verdictOf(run), `It holds, ${lost}\u00a0excused`);
  assert.equal(
    whatHolds(run),
    `${lost} of ${all} numbers got lost, which is forgiven`,
  );
});
