/**
 * A temporary copy of the project in which any mutant can be switched on.
 *
 * @module
 */
import { cpSync } from "node:fs";
import { Instrumenter } from "@stryker-mutator/instrumenter";
import { RunError } from "@glomers/common";
import { ProjectCopy, root } from "../mutants/planting.ts";
import {
  type Coverage,
  COVERAGE_FILE,
  ENDLESS,
  type Plan,
  type TestCase,
} from "./plan.ts";

/** A small change to the source. Its lines and columns count from 0. */
export type Mutant = Awaited<
  ReturnType<Instrumenter["instrument"]>
>["mutants"][number];

export type Outcome = "killed" | "endless" | "survived" | "not covered";

/** Returns the time after which a test process counts as endless, in ms. */
const timeoutFor = (tests: readonly TestCase[]): number =>
  20_000 +
  10 * tests.reduce((sum, { duration }) => sum + Math.ceil(duration), 0);

const silentLogger = new Proxy(
  {} as ConstructorParameters<typeof Instrumenter>[0],
  { get: () => () => false },
);

export class InstrumentedCopy implements AsyncDisposable {
  private constructor(
    private readonly copy: ProjectCopy,
    private readonly signal: AbortSignal,
    readonly mutants: readonly Mutant[],
  ) {}

  /** @param sources the text of each file to mutate, by its path */
  static async create(
    sources: ReadonlyMap<string, string>,
    signal: AbortSignal,
  ): Promise<InstrumentedCopy> {
    const { files, mutants } = await new Instrumenter(silentLogger).instrument(
      [...sources].map(([name, content]) => ({ name, content, mutate: true })),
      {
        plugins: null,
        excludedMutations: [],
        ignorers: [],
        noHeader: true,
        legacyDecorators: false,
      },
    );
    const copy = await ProjectCopy.create();
    cpSync(`${root}/tests`, `${copy.folder}/tests`, { recursive: true });
    for (const { name, content } of files) {
      await Deno.writeTextFile(`${copy.folder}/${name}`, content);
    }
    return new InstrumentedCopy(copy, signal, mutants);
  }

  /**
   * Finds the mutants that each test reaches.
   *
   * @throws {RunError} if a test fails although no mutant is active
   */
  async measureCoverage(files: readonly string[]): Promise<Coverage> {
    await this.#mustPass({ kind: "cover", files });
    const path = `${this.copy.folder}/${COVERAGE_FILE}`;
    const coverage: Coverage = JSON.parse(await Deno.readTextFile(path));
    // Most mutants are killed by their first few tests.
    coverage.tests.sort((a, b) => a.duration - b.duration);
    // A test that depends on the order would otherwise kill every mutant.
    await this.#mustPass({ kind: "kill", mutant: "", tests: coverage.tests });
    return coverage;
  }

  /** Runs tests on a mutant until one of them fails. */
  async tryToKill(
    { id }: Mutant,
    tests: readonly TestCase[],
  ): Promise<Outcome> {
    if (tests.length === 0) return "not covered";
    const { code, signal } = await this.#run({
      kind: "kill",
      mutant: id,
      tests,
    });
    if (code === ENDLESS || signal !== null) return "endless";
    return code === 0 ? "survived" : "killed";
  }

  async #mustPass(plan: Plan): Promise<void> {
    const { success, stdout, stderr } = await this.#run(plan);
    if (success) return;
    const output = await new Blob([stdout, stderr]).text();
    throw new RunError(`The tests fail without a mutant:\n${output}`);
  }

  async #run(plan: Plan): Promise<Deno.CommandOutput> {
    const child = new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "--no-prompt",
        "--allow-read=.",
        `--allow-write=${COVERAGE_FILE}`,
        "dev/tools/mutation/test_process.ts",
      ],
      cwd: this.copy.folder,
      signal: plan.kind === "cover" ? this.signal : AbortSignal.any([
        this.signal,
        AbortSignal.timeout(timeoutFor(plan.tests)),
      ]),
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    await new Blob([JSON.stringify(plan)]).stream().pipeTo(child.stdin);
    const output = await child.output();
    this.signal.throwIfAborted();
    return output;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.copy[Symbol.asyncDispose]();
  }
}
