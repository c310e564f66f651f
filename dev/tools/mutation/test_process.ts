/**
 * Runs tests in an instrumented copy of the project, according to the
 * {@linkcode Plan} on stdin. The first failure ends the process. This script
 * starts in a third of the time that `deno test` takes.
 *
 * @module
 */
import { type Coverage, COVERAGE_FILE, ENDLESS, type Plan } from "./plan.ts";

/** A test counts as endless at this multiple of its usual steps. */
const ENDLESS_FACTOR = 100;
/** The number of steps that even the shortest test may take. */
const MIN_STEP_LIMIT = 10_000_000;

type TestFunction = () => void | Promise<void>;

// Tests may replace the members of `Deno` with stubs.
const { exit } = Deno;
const plan: Plan = await new Response(Deno.stdin.readable).json();
const active = plan.kind === "kill" ? plan.mutant : "";
const reached = new Set<string>();
let steps = 0;
let stepLimit = MIN_STEP_LIMIT;

// Stryker's instrumented code calls these two functions.
Object.assign(globalThis, {
  stryMutAct_9fa48(id: string): boolean {
    if (++steps > stepLimit) exit(ENDLESS);
    return id === active;
  },
  stryCov_9fa48: plan.kind === "cover"
    ? (...ids: string[]) => ids.forEach((id) => reached.add(id))
    : () => {},
});

const loaded = new Map<string, Map<string, TestFunction>>();

/** Imports a test file, and returns its tests instead of registering them. */
async function testsIn(file: string): Promise<Map<string, TestFunction>> {
  const tests = loaded.get(file) ?? new Map<string, TestFunction>();
  loaded.set(file, tests);
  Reflect.set(Deno, "test", (name: string, run: TestFunction) => {
    if (typeof run !== "function" || tests.has(name)) {
      throw new Error(`${file}: a test needs a unique name and no options.`);
    }
    tests.set(name, run);
  });
  await import(new URL(`../../../${file}`, import.meta.url).href);
  return tests;
}

async function runTest(test: TestFunction): Promise<void> {
  reached.clear();
  steps = 0;
  await test();
  // An unhandled rejection is reported only in the next turn of the event loop.
  await new Promise((resolve) => setTimeout(resolve));
}

async function measureCoverage(files: readonly string[]): Promise<Coverage> {
  stepLimit = Infinity;
  for (const file of files) await testsIn(file);
  const coverage: Coverage = { atLoad: [...reached], tests: [] };
  for (const [file, tests] of loaded) {
    for (const [name, test] of tests) {
      const start = performance.now();
      await runTest(test);
      const duration = performance.now() - start;
      const mutants = [...reached];
      coverage.tests.push({ file, name, steps, duration, mutants });
    }
  }
  return coverage;
}

if (plan.kind === "cover") {
  const coverage = await measureCoverage(plan.files);
  await Deno.writeTextFile(COVERAGE_FILE, JSON.stringify(coverage));
} else {
  for (const { file, name, steps: usualSteps } of plan.tests) {
    steps = 0;
    stepLimit = MIN_STEP_LIMIT + ENDLESS_FACTOR * usualSteps;
    await runTest((await testsIn(file)).get(name)!);
  }
}
exit(0);
