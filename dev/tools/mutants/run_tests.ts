/**
 * Runs the test file that must catch a mutant of a checker.
 *
 * @module
 */
import { type CheckerBug } from "./bug.ts";
import { ProjectCopy, root } from "./planting.ts";
import { LOCK_FLAGS } from "@glomers/bundles/lock";

/** The outcome of a mutant's test file. */
export interface TestCatch {
  readonly mutant: CheckerBug;
  /**
   * The first test that fails with the bug. Undefined if the mutant survives.
   */
  readonly failedTest: string | undefined;
  /** 1 if that test also fails without the bug, and otherwise 0. */
  readonly falseAlarms: number;
}

/**
 * A pattern that matches a failed test in Test Anything Protocol (TAP) output.
 */
const FAILED_TEST = /^not ok \d+ - (.*)$/m;

/**
 * Runs the mutant's test file in a temporary copy of the project.
 *
 * @throws {Error} if the tests cannot run, for example after a syntax error
 */
export async function huntWithTests(
  mutant: CheckerBug,
  signal?: AbortSignal,
): Promise<TestCatch> {
  await using copy = await ProjectCopy.create();
  await copy.plant(mutant);
  const failedTest = await firstFailedTest(copy.folder, [mutant.test], signal);
  if (failedTest === undefined) return { mutant, failedTest, falseAlarms: 0 };
  const control = ["--filter", failedTest, mutant.test];
  const alarm = await firstFailedTest(root, control, signal);
  return { mutant, failedTest, falseAlarms: alarm === undefined ? 0 : 1 };
}

async function firstFailedTest(
  project: string,
  args: readonly string[],
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  const { success, stdout, stderr } = await new Deno.Command(Deno.execPath(), {
    args: [
      "test",
      ...LOCK_FLAGS,
      "-A",
      "--no-check",
      "--fail-fast",
      "--reporter=tap",
      ...args,
    ],
    cwd: project,
    // Some mutants are caught only by slow tests.
    env: { NO_COLOR: "1", TRIES: Deno.env.get("TRIES") ?? "all" },
    signal,
  }).output();
  signal?.throwIfAborted();
  if (success) return undefined;
  const decoder = new TextDecoder();
  const report = decoder.decode(stdout);
  const name = FAILED_TEST.exec(report)?.[1];
  if (name !== undefined) return name;
  throw new Error(
    `${args.at(-1)} did not run:\n${report}${decoder.decode(stderr)}`,
  );
}
