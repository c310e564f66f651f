/**
 * Takes a node through every command that gives it a verdict.
 *
 * @module
 */
import { join } from "node:path";
import { folderWith } from "@glomers/test-support/system";
import { type Behavior } from "./behaviors.ts";
import type { Output } from "./command_process.ts";
import { type Host, type Subject } from "./hosts.ts";
import { type Installation } from "./installation.ts";
import {
  type Observation,
  observe,
  observeJson,
  observeReport,
  summaryOf,
} from "./verdict.ts";
import { pathToFileURL } from "node:url";
import { camel } from "@glomers/flags";
import { fuzz, simulate, SimulationError } from "@glomers/search/testing";

type Route =
  | "test"
  | "simulate"
  | "report"
  | "analyze"
  | "check"
  | "fuzz"
  | "replay"
  | "saved failure"
  | "stage"
  | "simulate()"
  | "fuzz()";

type Observations = AsyncGenerator<readonly [Route, Observation]>;

const OUTPUT = "--json --no-report";
const RUN =
  "--workload echo --node-count 1 --rate 5 --time-limit 3 --latency 0 --seed a";
const SEARCH = "fuzz --jobs 1 --shrink-runs 0 --runs 8";

/** The routes of one node, in a working directory of its own. */
export class Routes implements Disposable {
  readonly #folder: ReturnType<typeof folderWith>;

  constructor(
    private readonly installation: Installation,
    private readonly behavior: Behavior,
    private readonly host: Host,
    private readonly subject: Subject,
  ) {
    this.#folder = folderWith(subject.files);
  }

  /** Yields the verdict of each route that applies. */
  async *all(): Observations {
    yield* this.#singleRun();
    if (this.host !== "process") yield* this.#search();
    if (this.host === "TypeScript") {
      yield ["simulate()", await this.#call(simulate, RUN)];
      yield ["fuzz()", await this.#call(fuzz, `${RUN} --runs 8 --skip-saved`)];
    }
    // The first stage has no disk, and a stage uses WebAssembly only on a
    // machine without the tracer.
    const needsDisk = this.behavior.flags?.includes("--disk");
    if (!needsDisk && this.host !== "WebAssembly") {
      yield ["stage", await this.#stage()];
    }
  }

  /** Runs the node once, and then reads the stored run. */
  async *#singleRun(): Observations {
    const command = this.host === "process" ? "test" : "simulate";
    const output = await this.#runNode(command);
    yield [command, observeJson(output)];
    // A command that refuses a node prints no result and stores no run.
    if (output.stdout === "") return;
    yield ["report", await this.#report()];
    yield ["analyze", observeJson(await this.#run("analyze --json"))];
    yield [
      "check",
      observeJson(await this.#run(`check store/latest ${OUTPUT}`)),
    ];
  }

  /** Fuzzes the node, and then repeats its failure in both ways. */
  async *#search(): Observations {
    const output = await this.#runNode(`${SEARCH} --save-failure`);
    yield ["fuzz", observeJson(output)];
    if (output.code !== 1) return;
    yield ["replay", await this.#replay(summaryOf(output).replay!)];
    yield ["saved failure", await this.#savedFailure()];
  }

  /** Calls a function of `glomers/testing` with the options of a command line. */
  async #call(
    search: (program: URL, options: never) => Promise<object>,
    line: string,
  ): Promise<Observation> {
    const flags = `${line} --shrink-runs 0 ${this.behavior.flags ?? ""}`
      .matchAll(/--(\S+)(?: (\w\S*))?/g)
      .map(([, name, value]) => [camel(name), value ?? true]);
    const program = pathToFileURL(join(this.#folder.path, "echo.ts"));
    try {
      const result = await search(program, Object.fromEntries(flags) as never);
      return observe(0, JSON.stringify(result));
    } catch (error) {
      if (!(error instanceof SimulationError)) return observe(2, `${error}`);
      const { valid, findings } = error.failure;
      return observe(valid === false ? 1 : 2, error.message, findings[0]?.type);
    }
  }

  async #report(): Promise<Observation> {
    const { code, stdout, stderr } = await this.#run("report");
    if (code !== 0) return observe(code, stderr);
    return await observeReport(join(this.#folder.path, stdout.trim()));
  }

  async #replay(printed: string): Promise<Observation> {
    const line = printed.replace(/^glomers \w+/, `$& ${OUTPUT}`);
    return observeJson(await this.installation.shell(line, this.#folder.path));
  }

  async #savedFailure(): Promise<Observation> {
    const output = await this.#runNode(SEARCH);
    const observation = observeJson(output);
    // The search that follows would find the failure without the file.
    const status = summaryOf(output).savedFailures?.at(0)?.status ?? "missing";
    if (status === "failed") return observation;
    return { ...observation, kind: `${status} file` };
  }

  /** A stage has no `--json`, so the kind comes from the report that it names. */
  async #stage(): Promise<Observation> {
    const { code, stdout, stderr } = await this.#run(
      this.host === "process" ? "1 --real-time" : "1 --jobs 1",
    );
    const file = stdout.match(/store\/\S+\/report\.html/)?.[0];
    const report = file === undefined
      ? undefined
      : await observeReport(join(this.#folder.path, file));
    return observe(code, stdout + stderr, report?.kind);
  }

  #runNode(command: string): Promise<Output> {
    const { flags = "" } = this.behavior;
    return this.#run(
      `${command} ${RUN} ${OUTPUT} ${flags}`,
      this.subject.words,
    );
  }

  #run(line: string, rest: readonly string[] = []): Promise<Output> {
    const words = [...line.trim().split(" "), ...rest];
    return this.installation.run({ words, cwd: this.#folder.path });
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]();
  }
}
