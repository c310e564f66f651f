/**
 * Compares the claims of findings with a brute-force search on small histories.
 */
import assert from "node:assert/strict";
import { type Finding } from "../../findings/finding.ts";
import { Budget } from "../../checks/linearizability/explain/budget.ts";
import { minimalConflict } from "../../checks/linearizability/explain/conflict.ts";
import { deadEnds } from "../../checks/linearizability/explain/dead_ends.ts";
import { firstViolation } from "../../checks/linearizability/explain/first_violation.ts";
import { partsOf } from "../../checks/linearizability/calls.ts";
import { casRegister } from "../../checks/linearizability/models/register.ts";
import { intervalsOf } from "../../checks/linearizability/part.ts";
import { checkLinearizableRegisters } from "../../checks/linearizability/registers.ts";
import {
  hasOrder,
  historyOf,
  type Operation,
  randomOperations,
} from "../oracles/conflicts.ts";
import { verifyFindings } from "@glomers/test-support/evidence";
import { sized } from "@glomers/test-support";

const SEEDS = sized({ quick: 200, full: 2000 });

/**
 * An invalid history, its finding, and the operations that the finding names.
 */
interface Sample {
  readonly seed: string;
  readonly operations: readonly Operation[];
  readonly finding: Finding;
  readonly named: readonly Operation[];
}

const samples = Array.from({ length: SEEDS }, (_, seed): Sample[] => {
  const operations = randomOperations(seed);
  const { findings: [finding] = [] } = checkLinearizableRegisters(
    historyOf(operations),
    { isKeyed: false },
  );
  if (finding === undefined) return [];
  const named = finding.operations.flatMap((index) =>
    operations.filter(({ begin }) => begin === index)
  );
  return [{ seed: `seed ${seed}`, operations, finding, named }];
}).flat();

/**
 * Returns the samples that meet a condition, and asserts that there are enough
 * of them.
 */
function samplesWith(condition: (finding: Finding) => boolean): Sample[] {
  const selected = samples.filter(({ finding }) => condition(finding));
  assert.ok(selected.length > SEEDS / 200, `only ${selected.length} samples`);
  return selected;
}

function without<T>(items: readonly T[], item: T): T[] {
  return items.filter((other) => other !== item);
}

Deno.test("the reported operations are a minimal set that cannot be linearized", () => {
  for (const sample of samplesWith(({ cause }) => cause === undefined)) {
    const { seed, operations, named } = sample;
    assert.equal(hasOrder(operations, named), false, seed);
    for (const member of named) {
      assert.ok(hasOrder(operations, without(named, member)), seed);
    }
  }
});

Deno.test("the blamed failed operations are a minimal set that would make the history linearizable", () => {
  for (const sample of samplesWith(({ cause }) => cause !== undefined)) {
    const { seed, operations, named, finding } = sample;
    const isValidWith = (counted: readonly Operation[]): boolean =>
      hasOrder(
        operations.map((operation) =>
          counted.includes(operation)
            ? { ...operation, outcome: "info" }
            : operation
        ),
      );
    const blamed = named.filter(({ outcome }) => outcome === "fail");
    assert.ok(isValidWith(blamed), seed);
    for (const member of blamed) {
      assert.equal(isValidWith(without(blamed, member)), false, seed);
    }
    assert.equal(
      finding.cause?.type === "timeout-recorded-as-failure",
      blamed.every(({ error }) => error === "timeout"),
      seed,
    );
  }
});

Deno.test("a stale read returns a value that was overwritten before it began", () => {
  for (const sample of samplesWith(({ called }) => called === "stale")) {
    const { seed, operations, named: [overwriter, read] } = sample;
    const writers = operations.filter(({ to, outcome, begin }) =>
      to === read.from && outcome !== "fail" && begin < read.end
    );
    assert.ok(writers.length > 0, seed);
    assert.ok(overwriter.outcome === "ok" && overwriter.end < read.begin, seed);
    for (const { outcome, end } of writers) {
      assert.ok(outcome === "ok" && end < overwriter.begin, seed);
    }
  }
});

function registerIntervals(operations: readonly Operation[]) {
  const [{ calls }] = partsOf(historyOf(operations), casRegister, false);
  return intervalsOf(calls);
}

Deno.test("the dead ends of a conflict include the state in which each order fails", () => {
  let compared = 0;
  for (const { seed, operations } of samples) {
    const budget = new Budget();
    const violation = firstViolation(
      casRegister,
      registerIntervals(operations),
      0,
      budget,
    );
    const conflict = violation &&
      minimalConflict(casRegister, violation, budget);
    assert.ok(violation && conflict, seed);
    const { intervals } = violation;
    const ends = deadEnds(casRegister, intervals, conflict);
    if (ends === undefined) continue;
    compared++;
    const follow = (remaining: readonly number[], state: string): void => {
      const deadline = Math.min(
        ...remaining.map((id) => intervals[id].end ?? Infinity),
      );
      for (
        const id of remaining.filter((id) => intervals[id].begin < deadline)
      ) {
        const { operation, end } = intervals[id];
        const after = casRegister.step(state, operation);
        if (after !== undefined) follow(without(remaining, id), after);
        else if (end !== undefined && conflict.includes(id)) {
          assert.ok(
            ends.some((dead) => dead.next === id && dead.state === state),
            seed,
          );
        }
      }
    };
    follow([...intervals.keys()], casRegister.init);
  }
  assert.ok(compared > samples.length / 2, `only ${compared} were compared`);
});

Deno.test("every step and cause is backed by the history", () => {
  for (const { seed, operations, finding } of samples) {
    assert.deepEqual(
      verifyFindings([finding], historyOf(operations)),
      [],
      seed,
    );
  }
});

Deno.test("no conflict is reported once the budget is spent", () => {
  const [{ operations }] = samplesWith(({ called }) => called === "stale");
  const intervals = registerIntervals(operations);
  assert.equal(
    firstViolation(casRegister, intervals, 0, new Budget(0)),
    undefined,
  );
  const violation = firstViolation(casRegister, intervals, 0, new Budget());
  assert.ok(violation);
  assert.equal(
    minimalConflict(casRegister, violation, new Budget(0)),
    undefined,
  );
});
