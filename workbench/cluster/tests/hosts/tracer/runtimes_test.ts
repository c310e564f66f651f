/** Tests the tracer with unchanged nodes in five runtimes. */
import assert from "node:assert/strict";
import { type SimulatedRun } from "../../../options/run_options.ts";
import { type FailingRun, type Seeds } from "@glomers/search";
import { reduceFailure, sizeOfFailure } from "@glomers/search/explain";
import { InProcessSeeds } from "@glomers/test-support/runs";
import {
  type RuntimeName,
  RUNTIMES,
  tracedRun,
} from "@glomers/test-support/system";
import { needs, sized } from "@glomers/test-support";

/** The number of seeds within which a planted bug must be found. */
const SEARCHED_SEEDS = 10;
const REPLAYED_SEEDS = sized({ quick: 4, full: 20 });
/** The number of faults that a correct node must be shown to tolerate. */
const MIN_FAULTS = 2;

const BROADCAST = "-w broadcast --node-count 2 --rate 20 --time-limit 1 " +
  "--nemesis-interval 0.2";
/** A load under which the requests of several clients overlap in one node. */
const CONTENDED_IDS = "-w unique-ids --node-count 1 --concurrency 8 " +
  "--rate 500 --time-limit 0.2";
/**
 * At most two early kills. Without the limit, kills would continue while a
 * client waits for its timeout, and each kill starts the runtime again.
 */
const KILLS = "--nemesis kill --nemesis-interval 0.05 --keep-faults 0,1";

const seeds = new InProcessSeeds();

/** Runs consecutive seeds and returns the first failure. */
async function findFailure(base: SimulatedRun): Promise<FailingRun> {
  for (let seed = 0; seed < SEARCHED_SEEDS; seed++) {
    const run = { ...base, seed: `${seed}` };
    const verdict = await seeds.run({ run });
    if (verdict.valid !== true) return { run, verdict };
  }
  assert.fail(`all ${SEARCHED_SEEDS} seeds passed`);
}

async function assertValid(run: SimulatedRun): Promise<void> {
  const { valid, explanation, faults } = await seeds.run({ run });
  assert.equal(valid, true, explanation.join("\n"));
  assert.ok(faults >= MIN_FAULTS, `only ${faults} faults were injected`);
}

async function assertReplays({ run, verdict }: FailingRun): Promise<void> {
  const { hash } = await seeds.run({ run });
  assert.ok(hash);
  assert.equal(hash, verdict.hash, `the replay of seed ${run.seed} differs`);
}

/**
 * Returns a runner that skips the shrinker's attempts with other seeds, which
 * would start hundreds of processes.
 */
function onlySeed(seed: string): Seeds {
  return {
    all: (jobs) => seeds.all([...jobs].filter(({ run }) => run.seed === seed)),
  };
}

/**
 * Starts a busy loop that competes with the tracer and its nodes for a core.
 */
async function loadCore(): Promise<AsyncDisposable> {
  const { pinToOneCore } = await import(
    "../../../hosts/tracer/linux/affinity.ts"
  );
  const resources = new AsyncDisposableStack();
  resources.use(pinToOneCore());
  // The loop inherits the core. It ends by itself if this process is killed.
  const loop = new Deno.Command("sh", {
    args: ["-c", "while kill -0 $PPID; do :; done"],
  });
  resources.use(loop.spawn());
  return resources;
}

for (const runtime of RUNTIMES) {
  const { name } = runtime;
  const slow = needs(...runtime.tools, "slow");
  // By default, a behavior is tested in one runtime that needs no compiler.
  const quickIn = (chosen: RuntimeName) =>
    name === chosen ? needs(...runtime.tools) : slow;

  // The nodes keep values in memory, so only their IDs tolerate kills.
  Deno.test(
    `${name}: broadcast tolerates partitions and pauses`,
    quickIn("Node.js"),
    () =>
      assertValid(
        tracedRun(runtime, `${BROADCAST} --nemesis partition,pause --seed 0`),
      ),
  );

  Deno.test(
    `${name}: IDs stay unique under contention and kills`,
    quickIn("Python"),
    () =>
      assertValid(
        tracedRun(
          runtime,
          `${CONTENDED_IDS} ${KILLS} --seed 0`,
        ),
      ),
  );

  const findLostValue = () =>
    findFailure(
      tracedRun(
        runtime,
        `${BROADCAST} --nemesis partition --nemesis-schedule random -- no-retry`,
      ),
    );

  Deno.test(
    `${name}: a node that does not retry loses values in a partition`,
    quickIn("Python"),
    async () => {
      const { verdict } = await findLostValue();
      assert.deepEqual(verdict.kinds, ["lost"]);
    },
  );

  Deno.test(
    `${name}: a lost value shrinks to one operation and one fault`,
    slow,
    async () => {
      const failure = await findLostValue();
      const smallest = await reduceFailure(failure, onlySeed(failure.run.seed));
      assert.equal(sizeOfFailure(smallest).operations, 1);
      assert.equal(smallest.explanation?.faults.length, 1);
      assert.deepEqual(smallest.verdict.kinds, ["lost"]);
      await assertReplays(smallest);
    },
  );

  Deno.test(
    `${name}: a race between handlers is found and replayed`,
    quickIn("Node.js"),
    async () => {
      const failure = await findFailure(
        tracedRun(runtime, `${CONTENDED_IDS} -- race`),
      );
      assert.deepEqual(failure.verdict.kinds, ["duplicated"]);
      await assertReplays(failure);
    },
  );

  Deno.test(
    `${name}: seeds replay with the same hash under CPU load`,
    slow,
    async () => {
      const bases = [
        `${BROADCAST} --nemesis partition,pause --clock-skew 50`,
        // The race makes the journal depend on how the threads interleave.
        `${CONTENDED_IDS} ${KILLS} -- race`,
      ].map((flags) => tracedRun(runtime, flags));
      const jobs = Array.from({ length: REPLAYED_SEEDS }, (_, seed) => ({
        run: { ...bases[seed % bases.length], seed: `${seed}` },
      }));
      const originals = await Array.fromAsync(seeds.all(jobs));
      const hashes = new Set(originals.map(([, { hash }]) => hash));
      assert.equal(hashes.size, REPLAYED_SEEDS);
      await using _load = await loadCore();
      for (const [{ run }, verdict] of originals) {
        await assertReplays({ run, verdict });
      }
    },
  );
}
