import assert from "node:assert/strict";
import { message, type Node } from "@glomers/maelstrom";
import { type FaultPlan, type FaultStep } from "@glomers/cluster/faults";
import { simulate } from "@glomers/cluster/run";
import { parseSearchSpace } from "../../fuzz/fuzz_flags.ts";
import { drawJob, type FuzzJob } from "../../fuzz/swarm.ts";

const note = message("note", {});
const FLAGS =
  "--program node.ts --seed test -w echo --node-count 3 --rate 5 --time-limit 5";

/** Returns the first runs of a search that have a focus. */
function jobsWith(focus: FaultPlan["focus"], claims: string): FuzzJob[] {
  const space = parseSearchSpace(`${FLAGS} ${claims}`.split(" "));
  return Array.from(
    { length: 1000 },
    (_, i) => drawJob(space, `focus/${i}`, i + 1, [300]),
  )
    .filter(({ faultPlan }) => faultPlan.focus === focus).slice(0, 20);
}

/**
 * Runs nodes that periodically send a message and then sync. Returns the times
 * from each message to each step of a kind, and checks that the steps replay.
 */
async function offsetsOf(
  kind: FaultStep["do"],
  jobs: readonly FuzzJob[],
): Promise<number[]> {
  const offsets: number[] = [];
  for (const { run, faultPlan } of jobs) {
    const sent: number[] = [];
    const program = (node: Node): void => {
      const disk = node.disk();
      node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
      node.on(note, () => {});
      // Unlike `node.every`, this timer has a fixed period.
      node.after(400, async function tick(): Promise<void> {
        node.after(400, tick);
        disk?.append("notes", new Uint8Array(1));
        node.send(node.peers[0], note({}));
        sent.push(node.now());
        await disk?.sync("notes");
      });
    };
    const live = await simulate(run, program, { faultPlan, keepJournal: true });
    const steps = live.adversary?.steps ?? [];
    for (const { at } of steps.filter((step) => step.do === kind)) {
      offsets.push(...sent.map((time) => at - time));
    }
    const scripted = { ...run, faultScript: { file: "", steps } };
    const replay = await simulate(scripted, program, { keepJournal: true });
    assert.deepEqual([...replay.journal.lines()], [...live.journal.lines()]);
  }
  return offsets;
}

const countBetween = (
  values: readonly number[],
  low: number,
  high: number,
): number => values.filter((value) => low < value && value < high).length;

Deno.test("focus: a node restarts just after it has sent a peer a message with unsynced data", async () => {
  const offsets = await offsetsOf(
    "start",
    jobsWith("unsynced", "--disk --nemesis kill"),
  );
  assert.ok(countBetween(offsets, 0, 0.2) >= 20);
});

Deno.test("focus: pauses end just before and just after timers", async () => {
  const offsets = await offsetsOf(
    "resume",
    jobsWith("timers", "--nemesis pause"),
  );
  assert.ok(countBetween(offsets, 0, 0.2) >= 2);
  assert.ok(countBetween(offsets, -1, -0.8) >= 2);
});

Deno.test("focus: a run needs the claim for its faults, and keeps fixed settings", () => {
  assert.deepEqual(jobsWith("unsynced", "--disk --nemesis pause"), []);
  assert.deepEqual(jobsWith("timers", "--nemesis kill"), []);
  const [{ run, faultPlan }] = jobsWith("quorums", "--latency 7");
  assert.deepEqual([run.latency, run.rate, faultPlan.kinds], [7, 5, []]);
});
