/**
 * Runs test files without permissions. Every test is attempted, and a test that
 * Deno stops for lack of a permission is reported as ignored.
 *
 * Deno cannot mark a running test as ignored. Each file therefore becomes one
 * test, which runs the file's tests and then reports each outcome as a step.
 *
 * @module
 */

/** Whether the process has every permission that the test suite uses. */
export const hasAllPermissions: boolean = (
  ["read", "write", "env", "run", "net", "sys"] as const
).every((name) => Deno.permissions.querySync({ name }).state === "granted");

/** Test files in which a missing permission is always a failure. */
const SOLUTION_TESTS =
  /^tests\/(echo|unique_ids|broadcast|counter|kafka|txn)_test\.ts$/;

/** Test files that must load, although single tests may need a permission. */
const LIBRARY_TESTS = /^tests\/lib\//;

const LIBRARY_URL = new URL("../../../lib/", import.meta.url).href;

/** Deno's message. A denied import is a `TypeError`, so the class is no guide. */
const DENIAL = /Requires \w+ access.*, run again with the --allow-\w+ flag/;

/**
 * Checks whether a test failed because a permission was denied. The denial may be
 * quoted by another error, such as that of `assert.rejects`. A denial inside
 * `lib/` does not count, because node programs must run without permissions.
 */
export function isDenial(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if (!DENIAL.test(error.message)) return isDenial(error.cause);
  return !error.stack?.includes(LIBRARY_URL);
}

/** Merges the arguments of any overload of `Deno.test` into a definition. */
function toDefinition(args: readonly unknown[]): Deno.TestDefinition {
  const parts = args.map((argument) => {
    if (typeof argument === "string") return { name: argument };
    if (typeof argument === "function") return { fn: argument };
    return argument;
  });
  const definition: Deno.TestDefinition = Object.assign({}, ...parts);
  return { ...definition, name: definition.name ?? definition.fn.name };
}

/** Imports a test file, and returns its tests instead of registering them. */
async function collectTests(
  load: () => Promise<unknown>,
): Promise<Deno.TestDefinition[]> {
  const tests: Deno.TestDefinition[] = [];
  const { test } = Deno;
  const collect = (...args: unknown[]): void => {
    tests.push(toDefinition(args));
  };
  const ignore = (...args: unknown[]): void =>
    collect(...args, { ignore: true });
  Object.assign(Deno, { test: Object.assign(collect, { ignore }) });
  try {
    await load();
  } finally {
    Object.assign(Deno, { test });
  }
  return tests;
}

/** Runs a test, and reports its outcome as a step of its file. */
async function runAsStep(
  path: string,
  test: Deno.TestDefinition,
  context: Deno.TestContext,
): Promise<void> {
  const step: Deno.TestStepDefinition = {
    name: test.name,
    ignore: test.ignore,
    fn: () => {},
  };
  // The test runs in its file's context, but snapshots are keyed by test name.
  Object.assign(context, { name: test.name });
  try {
    if (!test.ignore) await test.fn(context);
  } catch (error) {
    step.ignore = isDenial(error) && !SOLUTION_TESTS.test(path);
    step.fn = () => Promise.reject(error);
  }
  await context.step(step);
}

/**
 * Registers one test for each file, and a last, ignored one whose name says how
 * to run the rest.
 *
 * @param files a function that imports each file, by its path in the project
 */
export async function registerWithoutPermissions(
  files: Readonly<Record<string, () => Promise<unknown>>>,
): Promise<void> {
  for (const [path, load] of Object.entries(files)) {
    try {
      const tests = await collectTests(load);
      Deno.test(path, async (context) => {
        for (const test of tests) await runAsStep(path, test, context);
      });
    } catch (error) {
      const mustLoad = SOLUTION_TESTS.test(path) || LIBRARY_TESTS.test(path);
      const ignore = isDenial(error) && !mustLoad;
      Deno.test(path, { ignore }, () => Promise.reject(error));
    }
  }
  Deno.test.ignore(
    "Tests that need a permission were ignored; `deno test -A` runs the rest",
    () => {},
  );
}
