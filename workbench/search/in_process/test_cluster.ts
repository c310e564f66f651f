/**
 * Adds virtual globals and program files to the cluster for unit tests.
 *
 * @module
 */
import type { InstrumentedProgram } from "@glomers/cluster/loader";
import { didYouMean } from "@glomers/flags";
import type { Program } from "@glomers/maelstrom";
import { installTestGlobals } from "@glomers/cluster/test-globals";
import {
  TestCluster as PortableCluster,
  type TestClusterOptions,
} from "@glomers/cluster/testing";
import { isUrl, pathOfProgram } from "./test_process.ts";

// A package that the test imports later may keep a reference to a global.
installTestGlobals();

const OPTIONS: Readonly<Record<keyof TestClusterOptions, true>> = {
  args: true,
  capacity: true,
  delivery: true,
  disk: true,
  downQueue: true,
  latency: true,
  latencyDist: true,
  log: true,
  nodeCount: true,
  nodes: true,
  orderedLinks: true,
  pDuplicate: true,
  pLoss: true,
  receiveIntervalMs: true,
  seed: true,
  sink: true,
};

/** Only warns, because a subclass may pass options of its own. */
function warnOfUnknownOptions(options: object): void {
  for (const name of Object.keys(options)) {
    if (name in OPTIONS) continue;
    const hint = didYouMean(name, Object.keys(OPTIONS));
    console.warn(`TestCluster ignores the unknown option ${name}${hint}`);
  }
}

/**
 * A cluster under virtual time that a test controls. Inside its nodes, the
 * standard timers, clocks and random functions are virtual too. The nodes share
 * the test's packages, mocks, files and environment.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { TestCluster } from "glomers/testing";
 *
 * let ticks = 0;
 * const cluster = new TestCluster(() => void setInterval(() => ticks++, 1000));
 * await cluster.pass(60_500);
 * assert.equal(ticks, 60);
 * ```
 */
export class TestCluster extends PortableCluster {
  /**
   * Creates a cluster from a function. The nodes share the top-level variables
   * of its module, unlike those of {@linkcode TestCluster.load}.
   */
  constructor(program: Program, options?: TestClusterOptions);
  /** @internal Creates a cluster from a compiled file. */
  constructor(program: InstrumentedProgram, options?: TestClusterOptions);
  constructor(
    program: Program | InstrumentedProgram,
    options?: TestClusterOptions,
  ) {
    if (isUrl(program) || typeof program === "string") {
      throw new TypeError(
        "To run a file, use `await TestCluster.load(url, options)`",
      );
    }
    warnOfUnknownOptions({ ...options });
    installTestGlobals({ keepsDateStub: typeof program === "function" });
    super(program, options);
  }

  /**
   * Creates a cluster from a file, which requires read access. Each node and
   * each restart gets its own copy of the program's modules.
   *
   * @example
   * ```ts
   * import { TestCluster } from "glomers/testing";
   *
   * const program = new URL("./watch.ts", import.meta.url);
   * const cluster = await TestCluster.load(program, { nodes: 3 });
   * await cluster.ready();
   * ```
   */
  static async load(
    file: URL,
    options?: TestClusterOptions,
  ): Promise<TestCluster> {
    const { loadFile } = await import("./load_file.ts");
    const program = await loadFile(pathOfProgram(file));
    return new this(await program.withAwaits(), options);
  }
}
