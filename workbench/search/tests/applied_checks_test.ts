import assert from "node:assert/strict";
import { addApplied, caveatsOf } from "@glomers/checkers/run";
import { parseRun } from "@glomers/cluster/options";
import { simulate } from "@glomers/cluster/run";
import { type Program } from "@glomers/maelstrom";
import { broadcast, counter, kafka, txn, uniqueIds } from "@glomers/solutions";
import { assertMentions, needs } from "@glomers/test-support";
import { sequentialRunner } from "@glomers/test-support/runs";
import { parseSearchSpace } from "../fuzz/fuzz_flags.ts";
import { fuzz, isFailure } from "../fuzz/fuzzer.ts";
import { Statistics } from "../fuzz/statistics.ts";
import { fixedLeader, halfAvailable } from "./unavailable_nodes.ts";

const words = (flags: string): string[] =>
  `--program node.ts --seed a ${flags}`.split(" ");

const run = (flags: string, program: Program) =>
  simulate(
    parseRun(words(`--node-count 3 --rate 20 --time-limit 3 ${flags}`)),
    program,
  );

async function search(flags: string, program: Program, runs = 5) {
  const space = parseSearchSpace(words(`-w unique-ids ${flags}`));
  const statistics = new Statistics(space.base);
  const results = await Array.fromAsync(
    fuzz(space, sequentialRunner(program), (number) => number <= runs),
  );
  for (const result of results) statistics.add(result);
  return {
    ...statistics.totals,
    kinds: results.find(({ verdict }) => isFailure(verdict))?.verdict.kinds,
  };
}

const CHECKS: readonly (readonly [workload: string, check: string, Program])[] =
  [
    ["unique-ids", "availability total", uniqueIds],
    ["unique-ids", "recovers-within 2", uniqueIds],
    ["unique-ids", "fail-on-exception", uniqueIds],
    ["broadcast", "check-sessions", broadcast],
    ["g-counter", "check-sessions", counter],
    ["g-counter", "check-convergence", counter],
    ["kafka --time-limit 20", "check-convergence", kafka],
    ["kafka --time-limit 20", "shared-commits", kafka],
    [
      "txn-rw-register --consistency-models read-committed",
      "check-convergence",
      txn,
    ],
    [
      "txn-rw-register --consistency-models read-committed",
      "strict-registers",
      txn,
    ],
  ];

Deno.test(
  "applied checks: a run counts exactly the check that was requested",
  needs("slow"),
  async () => {
    for (const [workload, check, program] of CHECKS) {
      const result = await run(`-w ${workload} --${check}`, program);
      assert.deepEqual(
        Object.keys(result.appliedChecks ?? {}),
        check.split(" ", 1),
        workload,
      );
      assert.deepEqual(caveatsOf(result), [], workload);
    }
    assert.equal(
      (await run("-w unique-ids", uniqueIds)).appliedChecks,
      undefined,
    );
  },
);

Deno.test("applied checks: a check that never applied qualifies a valid verdict", async () => {
  const cases = [
    ["-w unique-ids --nemesis pause", "--failover-within 1", fixedLeader],
    ["-w unique-ids --nemesis partition", "--failover-within 30", fixedLeader],
    ["-w g-counter --node-count 1", "--check-convergence", counter],
  ] as const;
  for (const [flags, check, program] of cases) {
    const result = await run(`${flags} ${check}`, program);
    assert.equal(result.valid, true);
    assertMentions(caveatsOf(result).join(), check.split(" ")[0]);
  }
});

Deno.test("applied checks: the counts of several runs add up", () => {
  assert.deepEqual(addApplied({ a: 1, b: 0 }, { a: 2, c: 0 }), {
    a: 3,
    b: 0,
    c: 0,
  });
});

const CLAIMS =
  "--nemesis partition --availability total --recovers-within 2 --failover-within 2";

Deno.test("applied checks: fuzz applies each check within five runs", async () => {
  for (const seed of ["a", "b", "c"]) {
    const totals = await search(`${CLAIMS} --seed ${seed}`, uniqueIds);
    assert.deepEqual([totals.kinds, caveatsOf(totals)], [undefined, []]);
  }
  assert.equal(caveatsOf(await search(CLAIMS, uniqueIds, 2)).length, 3);
});

Deno.test("applied checks: the deadline of an overload run counts only if it was requested", async () => {
  const flags = "--nemesis partition --capacity 10 --rate 1 --time-limit 4";
  const namesWith = async (more: string): Promise<string[]> => {
    const { appliedChecks = {} } = await search(flags + more, uniqueIds, 3);
    return Object.keys(appliedChecks).filter((name) => appliedChecks[name] > 0);
  };
  assert.deepEqual(await namesWith(""), ["capacity"]);
  assert.deepEqual(await namesWith(" --recovers-within 2"), [
    "recovers-within",
    "capacity",
  ]);
});

Deno.test(
  "applied checks: five runs expose a false claim",
  needs("slow"),
  async () => {
    for (
      const [flags, program] of [
        ["--availability total", halfAvailable],
        ["--nemesis partition --failover-within 2", fixedLeader],
        [
          "--nemesis partition --failover-within 2 --time-limit 60",
          fixedLeader,
        ],
      ] as const
    ) {
      assert.deepEqual(
        (await search(flags, program)).kinds,
        ["unavailable"],
        flags,
      );
    }
  },
);
