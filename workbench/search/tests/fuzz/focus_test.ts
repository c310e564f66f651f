import assert from "node:assert/strict";
import { message, type Node, type Program, string } from "@glomers/maelstrom";
import { type FaultPlan, type FaultStep } from "@glomers/cluster/faults";
import { simulate } from "@glomers/cluster/run";
import { type Simulation } from "@glomers/cluster/simulation";
import { parseSearchSpace } from "../../fuzz/fuzz_flags.ts";
import { drawJob, type FuzzJob } from "../../fuzz/swarm.ts";
import { needs, sized } from "@glomers/test-support";

const note = message("note", {});
const FLAGS =
  "--program node.ts --seed test -w echo --node-count 3 --rate 5 --time-limit 5";

/** Returns the first runs of a search that have a focus. */
function jobsWith(
  focus: FaultPlan["focus"],
  claims: string,
  count: number = sized({ quick: 8, full: 20 }),
): FuzzJob[] {
  const space = parseSearchSpace(`${FLAGS} ${claims}`.split(" "));
  return Array(1000).keys()
    .map((i) => drawJob(space, `focus/${i}`, i + 1, [300]))
    .filter(({ faultPlan }) => faultPlan.focus === focus).take(count).toArray();
}

/** Checks that the adversary's steps reproduce every message of a run. */
async function assertReplays(
  run: FuzzJob["run"],
  program: Program,
  live: Simulation,
): Promise<void> {
  const steps = live.adversary?.steps ?? [];
  const scripted = { ...run, faultScript: { file: "", steps } };
  const replay = await simulate(scripted, program, { keepJournal: true });
  assert.deepEqual([...replay.journal.lines()], [...live.journal.lines()]);
}

type Offsets = Partial<Record<FaultStep["do"], number[]>>;

/**
 * Runs nodes that periodically send a message and then sync. Returns the times
 * from each message to each step, by kind, and checks that the steps replay.
 */
async function offsetsOf(
  jobs: readonly FuzzJob[],
): Promise<Offsets> {
  const offsets: Offsets = {};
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
    for (const { at, do: kind } of steps) {
      (offsets[kind] ??= []).push(...sent.map((time) => at - time));
    }
    await assertReplays(run, program, live);
  }
  return offsets;
}

const countBetween = (
  values: readonly number[],
  low: number,
  high: number,
): number => values.filter((value) => low < value && value < high).length;

Deno.test(
  "focus: a node restarts just after it has sent a peer a message with unsynced data",
  needs("slow"),
  async () => {
    const { start: offsets = [] } = await offsetsOf(
      jobsWith("unsynced", "--disk --nemesis kill"),
    );
    assert.ok(countBetween(offsets, 0, 0.2) >= 20);
  },
);

Deno.test(
  "focus: a test of durability combines such restarts with partitions",
  needs("slow"),
  async () => {
    const jobs = jobsWith("durability", "--disk --nemesis kill,partition");
    const offsets = await offsetsOf(jobs);
    for (const kind of ["start", "cut"] as const) {
      assert.ok(countBetween(offsets[kind] ?? [], 0, 0.2) >= 20, kind);
    }
  },
);

Deno.test("focus: a run needs the claim for its faults, and keeps fixed settings", () => {
  assert.deepEqual(jobsWith("unsynced", "--disk --nemesis pause"), []);
  assert.deepEqual(jobsWith("durability", "--nemesis kill"), []);
  const [{ run, faultPlan }] = jobsWith("quorums", "--latency 7");
  assert.deepEqual([run.latencyMs, run.rate, faultPlan.kinds], [7, 5, []]);
});

const recover = message("recover", { incarnation: string });
const state = message("state", { incarnation: string });

/**
 * Returns a program whose nodes ask their peers for state when they start.
 *
 * @param onOldState called with the time at which a node receives the answer to
 * an earlier incarnation that had already served a client
 */
function recovering(onOldState: (time: number) => void): Program {
  const served = new Set<string>();
  return (node) => {
    node.onInit(() => {
      const { incarnation } = node;
      for (const peer of node.peers) node.send(peer, recover({ incarnation }));
    });
    node.on(recover, ({ incarnation }, { src }) => {
      node.send(src, state({ incarnation }));
    });
    node.on(state, ({ incarnation }) => {
      const isOld = incarnation !== node.incarnation && served.has(incarnation);
      if (isOld) onOldState(node.now());
    });
    node.on(note, () => {});
    node.every(50, () => node.send(node.peers[0], note({})));
    node.serve("echo", {
      echo({ echo }) {
        served.add(node.incarnation);
        return { type: "echo_ok", echo };
      },
    });
  };
}

Deno.test(
  "focus: a chain answers a second recovery with the first, and then isolates a node",
  needs("slow"),
  async () => {
    let exposures = 0;
    const jobs = jobsWith(
      "chain",
      "--nemesis kill,partition --p-duplicate 0.1",
      70,
    );
    for (const { run, faultPlan } of jobs) {
      const times: number[] = [];
      const program = recovering((time) => times.push(time));
      const { adversary } = await simulate(run, program, { faultPlan });
      const hasStep = (kind: FaultStep["do"], from: number, to: number) =>
        adversary?.steps.some((step) =>
          step.do === kind && from < step.at && step.at < to
        );
      exposures += times.filter((time) =>
        hasStep("start", time - 1, time) &&
        hasStep("cut", time + 0.1, time + 100)
      ).length;
    }
    assert.ok(exposures >= 4, `${exposures} exposures`);
  },
);

for (const claims of ["kill", "kill,partition,pause --p-duplicate 0.1"]) {
  Deno.test(
    `focus: a chain under ${claims} replays, and holds no message twice`,
    needs("slow"),
    async () => {
      for (
        const { run, faultPlan } of jobsWith("chain", `--nemesis ${claims}`)
      ) {
        const program = recovering(() => {});
        const live = await simulate(run, program, {
          faultPlan,
          keepJournal: true,
        });
        await assertReplays(run, program, live);
        const ids = (live.adversary?.steps ?? [])
          .flatMap((step) => "message" in step ? [step.message] : []);
        assert.equal(new Set(ids).size, ids.length);
      }
    },
  );
}

Deno.test(
  "pressure: a restart cuts off another node, in steps that replay",
  needs("slow"),
  async () => {
    const program = (node: Node): void => {
      node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
      node.on(note, () => {});
      node.every(100, () => node.send(node.peers[0], note({})));
    };
    /** Returns the share of the restarts after which another node is isolated. */
    const isolatedShare = async (cutsAtRestart: boolean): Promise<number> => {
      const pressure = { cutsAtRestart, probeChance: 0.5 };
      const isolations: boolean[] = [];
      for (const job of jobsWith(undefined, "--nemesis kill,partition")) {
        const faultPlan = { ...job.faultPlan, pressure };
        const settings = { faultPlan, keepJournal: true };
        const live = await simulate(job.run, program, settings);
        await assertReplays(job.run, program, live);
        const steps = live.adversary?.steps ?? [];
        for (const start of steps) {
          if (start.do !== "start") continue;
          const cuts = new Set<string>();
          for (const step of steps.filter(({ at }) => at <= start.at + 1)) {
            if (step.do === "cut") cuts.add(step.link.toSorted().join());
            if (step.do === "heal") cuts.delete(step.link.toSorted().join());
          }
          const own = [...cuts].filter((link) => link.includes(start.node));
          isolations.push(cuts.size === 2 && own.length === 1);
        }
      }
      return isolations.filter(Boolean).length / isolations.length;
    };
    const shares = [await isolatedShare(true), await isolatedShare(false)];
    // No other node is left if all restart together, as at the end of a run.
    assert.ok(shares[0] > 0.5 && shares[1] < 0.3, `${shares}`);
  },
);
