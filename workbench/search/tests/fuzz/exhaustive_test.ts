/**
 * Tests the exhaustive search, and compares its reduction with a full search.
 */
import assert from "node:assert/strict";
import { counter } from "@glomers/solutions";
import { readThenWrite, tellAll, untilHeard } from "@glomers/lessons/programs";
import { message, type Node, type Program } from "@glomers/maelstrom";
import {
  type Bounds,
  formatScheduleStep,
  parseScheduleStep,
  type ScheduleStep,
} from "@glomers/cluster/faults";
import { ExhaustiveSearch } from "../../fuzz/exhaustive.ts";
import { simulate } from "@glomers/cluster/run";
import { type Simulation } from "@glomers/cluster/simulation";
import { parseRun, wordsFor } from "@glomers/cluster/options";
import { inOrder } from "../../seeds.ts";
import { type SeedJob, verdictOf } from "../../verdict.ts";
import { loadWorkload } from "@glomers/cluster/user-modules";
import fc from "@glomers/test-support/fast-check";
import { needs, sized } from "@glomers/test-support";

interface Explored {
  readonly search: ExhaustiveSearch;
  /** The outcome of each complete schedule. */
  readonly outcomes: readonly string[];
  /** The number of steps of each failing schedule. */
  readonly failureLengths: readonly number[];
}

/**
 * Describes everything that nodes and clients can observe in a run: the
 * clients' history, the verdict, and the messages that each server received, in
 * order.
 */
function outcomeOf({ history, journal, valid }: Simulation): string {
  const operations = history.filter(({ process }) => process !== "nemesis")
    .map((
      { process, type, f, value, time },
    ) => [process, type, f, value, time]);
  const received = journal.events
    .filter(({ type, packet }) =>
      type === "recv" && !packet.dest.startsWith("c")
    )
    .toSorted((a, b) => a.packet.dest.localeCompare(b.packet.dest))
    .map(({ packet, time }) => [packet.dest, packet.src, packet.text, time]);
  return JSON.stringify([valid, operations, received]);
}

/**
 * Runs a search to its end.
 *
 * @param ignoresFailures whether to continue as if every run were valid
 */
async function explore(
  program: Program,
  flags: string,
  limits: Partial<Bounds>,
  { isReduced = true, ignoresFailures = false } = {},
): Promise<Explored> {
  const run = parseRun([
    "--program",
    "node.ts",
    "--seed",
    "1",
    ...flags.split(" "),
  ]);
  const bounds = {
    requests: 1,
    drops: 0,
    kills: 0,
    timers: 0,
    steps: 100,
    ...limits,
  };
  const workload = await loadWorkload(run.workload);
  const search = new ExhaustiveSearch({
    run,
    workload,
    bounds,
    warmUp: 0,
    isReduced,
  });
  const outcomes: string[] = [];
  const failureLengths: number[] = [];
  const perform = async ({ run, exploration }: SeedJob) => {
    const simulation = await simulate(run, program, {
      exploration,
      keepJournal: true,
    });
    const { ending, steps } = simulation.exploration ?? assert.fail();
    if (ending === "complete") outcomes.push(outcomeOf(simulation));
    if (simulation.valid === false) failureLengths.push(steps.length);
    return { ...verdictOf(simulation), ...ignoresFailures && { valid: true } };
  };
  await Array.fromAsync(
    search.run({ all: (jobs) => inOrder(jobs, perform, 1) }),
  );
  return { search, outcomes, failureLengths };
}

const ping = message("ping", {});

/** Answers each request immediately, and sends one message to each peer. */
function pinger(node: Node): void {
  node.on(ping, () => {});
  node.serve("echo", {
    echo({ echo }) {
      for (const peer of node.peers) node.send(peer, ping({}));
      return { type: "echo_ok", echo };
    },
  });
}

const schedulesOf = ({ search }: Explored): number[] =>
  search.levels.map(({ schedules }) => schedules);

Deno.test("exhaustive: the numbers of schedules match a count by hand", async () => {
  // Any of 4 nodes gets the request, and its 3 messages arrive in any order.
  const full = await explore(pinger, "-w echo --node-count 4", {}, {
    isReduced: false,
  });
  assert.deepEqual(schedulesOf(full), [4 * 6]);
  // The messages go to different nodes, so their order is irrelevant.
  assert.deepEqual(
    schedulesOf(await explore(pinger, "-w echo --node-count 4", {})),
    [4],
  );
  // No message is dropped, or one of the three.
  assert.deepEqual(
    schedulesOf(await explore(pinger, "-w echo --node-count 4", { drops: 1 })),
    [4 * 4],
  );
});

const tinyCases: readonly [string, Program, string, Partial<Bounds>][] = [
  ["concurrent requests", pinger, "-w echo --node-count 3", { requests: 2 }],
  ["a service", readThenWrite, "-w g-counter --node-count 2", { requests: 2 }],
  ["drops and timers", untilHeard, "-w broadcast --node-count 2", {
    drops: 1,
    timers: 1,
  }],
  ["kills", tellAll, "-w broadcast --node-count 3", { kills: 1, drops: 1 }],
  ["the counter solution", counter, "-w g-counter --node-count 2", {
    drops: 1,
    timers: 1,
  }],
];

for (const [name, program, flags, bounds] of tinyCases) {
  Deno.test(
    `exhaustive: the reduction keeps every outcome, with ${name}`,
    needs("slow"),
    async () => {
      const reduced = await explore(program, flags, bounds, {
        ignoresFailures: true,
      });
      const full = await explore(program, flags, bounds, {
        ignoresFailures: true,
        isReduced: false,
      });
      assert.deepEqual(new Set(reduced.outcomes), new Set(full.outcomes));
      assert.ok(reduced.outcomes.length < full.outcomes.length);
      assert.ok(new Set(reduced.outcomes).size > 4);
    },
  );
}

const BROADCAST = `-w broadcast --node-count ${sized({ quick: 2, full: 3 })}`;

Deno.test("exhaustive: the failing schedule is the shortest, and simulate replays it", async () => {
  const bounds = { requests: 2, drops: 1, kills: 1 };
  const { search } = await explore(tellAll, BROADCAST, bounds);
  const { run, verdict } = search.failure ?? assert.fail();
  assert.equal(search.levels.length, 1);
  const all = await explore(tellAll, BROADCAST, { ...bounds, requests: 1 }, {
    ignoresFailures: true,
    isReduced: false,
  });
  assert.ok(Math.max(...all.failureLengths) > Math.min(...all.failureLengths));
  assert.equal(
    verdict.exploration?.steps.length,
    Math.min(...all.failureLengths),
  );
  const replay = verdictOf(await simulate(parseRun(wordsFor(run)), tellAll));
  assert.deepEqual([replay.valid, replay.kinds], [false, verdict.kinds]);
  assert.equal(replay.skippedFaultNotes, undefined);
});

Deno.test("exhaustive: a fault beyond the bounds is not injected", async () => {
  const { search } = await explore(tellAll, BROADCAST, {
    requests: 2,
  });
  assert.equal(search.failure, undefined);
  assert.deepEqual(
    search.levels.map(({ isFinished, valid }) => isFinished && valid > 0),
    [true, true],
  );
});

Deno.test("exhaustive: schedules that reach the limit on steps are counted", async () => {
  const { search } = await explore(pinger, "-w echo --node-count 4", {
    steps: 2,
  });
  assert.deepEqual(search.levels.map(({ truncated }) => truncated > 0), [true]);
});

Deno.test("schedule: an impossible step is skipped with a note", async () => {
  const run = parseRun(
    "--program x -w echo --node-count 2 --schedule deliver:n0:n1:1,request:0:echo,request:9:echo,kill:n7"
      .split(" "),
  );
  const { valid, operations, skippedFaultNotes } = await simulate(run, pinger);
  assert.deepEqual([valid, operations, skippedFaultNotes.length], [true, 1, 3]);
});

Deno.test("schedule: every step survives formatting and parsing", async () => {
  const name = fc.string({ minLength: 1 });
  const step: fc.Arbitrary<ScheduleStep> = fc.oneof(
    fc.record({
      do: fc.constant("warm-up" as const),
      seconds: fc.double({ min: 1e-9, max: 1e30, noNaN: true }),
    }),
    fc.record({
      do: fc.constant("request" as const),
      client: fc.nat(99),
      f: name,
    }),
    fc.record({
      do: fc.constantFrom("deliver" as const, "drop" as const),
      src: name,
      dest: name,
      number: fc.nat(999),
    }),
    fc.record({ do: fc.constant("kill" as const), node: name }),
  );
  await fc.assert(fc.property(step, (given) => {
    const text = formatScheduleStep(given);
    assert.doesNotMatch(text, /[, ]/);
    assert.deepEqual(parseScheduleStep(text), { ...given });
  }));
  for (
    const text of [
      "",
      "timer:1",
      "kill",
      "kill:",
      "drop:a:b",
      "drop:a:b:x",
      "request:-1:a",
      "kill:%",
      "warm-up:-1",
    ]
  ) {
    assert.equal(parseScheduleStep(text), undefined, text);
  }
});
