/** Whoever takes another program is judged by what it is for. */
import assert from "node:assert/strict";
import { resolve } from "pathe";
import { catalog } from "../../../lab/site/lab_page.ts";
import { planOf } from "../../../lab/run/plan.ts";
import {
  withChallenge,
  withFaults,
  withProgram,
} from "../../../lab/run/program_defaults.ts";
import { challenges } from "../../../workbench/workloads/challenges.ts";

const { programs } = catalog();
const { run } = planOf(
  "-w broadcast --program broadcast.ts --seed x -- --max-wait 500".split(" "),
);

Deno.test("suited: each program that is chosen has its own workload, and no other's arguments", () => {
  const folders: Readonly<Record<string, string>> = {
    echo: "echo",
    unique_ids: "unique-ids",
    broadcast: "broadcast",
    counter: "g-counter",
    kafka: "kafka",
    txn: "txn-rw-register",
  };
  for (const [path, text] of Object.entries(programs)) {
    const name = /^lessons\/(\w+)\//.exec(path)?.[1] ?? path.slice(0, -3);
    const { workload, args, program } = withProgram(run, { path, text });
    assert.equal(workload, folders[name], path);
    assert.deepEqual(args, []);
    assert.equal(program, resolve(path));
  }
});

Deno.test("suited: a program of one's own keeps the workload if it does not say what it serves", () => {
  const text = "export default () => {};";
  assert.equal(
    withProgram(run, { path: "mine/x.ts", text }).workload,
    "broadcast",
  );
});

Deno.test("suited: a challenge keeps the learner's program, if it is for that", () => {
  const [mine, text] = ["mine/my_own.ts", programs["broadcast.ts"]];
  const own = withProgram(run, { path: mine, text });
  for (const challenge of challenges) {
    const { program, workload } = withChallenge(own, challenge, text);
    assert.equal(
      program,
      resolve(workload === "broadcast" ? mine : challenge.script),
    );
  }
});

Deno.test("suited: trouble that is asked for happens within the run", () => {
  const after = (flags: string) => {
    const { run } = planOf(
      `-w echo --program echo.ts ${flags}`.split(" "),
    );
    return withFaults(run, ["partition"]).nemesisInterval;
  };
  assert.equal(after("--time-limit 10"), 2.5);
  assert.equal(after("--time-limit 10 --nemesis-interval 3"), 3);
  assert.equal(after("--time-limit 60"), 10);
});
