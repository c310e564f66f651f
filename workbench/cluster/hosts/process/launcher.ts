/**
 * Launches the nodes of a run as processes in real time.
 *
 * @module
 */
import { warn } from "@glomers/terminal";
import { type Scheduler } from "../../clock/scheduler.ts";
import { type Cluster } from "../cluster.ts";
import { LogBudget } from "../output/log_limit.ts";
import {
  DATA_FOLDER,
  nodeArguments,
  nodeEnvironment,
  type RunOptions,
} from "../../options/run_options.ts";
import { type Launcher } from "../launcher.ts";
import { type NodeEvents, type NodeHost } from "../node_host.ts";
import { ExternalServerData } from "./external_server.ts";
import { ProcessNode, type StderrFile } from "./process_node.ts";
import { startWatchdog } from "./groups/mod.ts";

/** The destinations of the files that node processes produce. */
export interface ProcessSettings {
  /** The run's folder. With `--disk`, it must contain the data folder. */
  readonly storePath: string;
  /** Opens the log of a node. */
  readonly log: (id: string) => StderrFile;
}

export class ProcessLauncher implements Launcher, AsyncDisposable {
  readonly #watchdog = startWatchdog();
  readonly #logBudget: LogBudget;
  readonly #server: ExternalServerData;

  constructor(
    private readonly run: RunOptions & { readonly bin: string },
    scheduler: Scheduler,
    private readonly settings: ProcessSettings,
  ) {
    this.#logBudget = new LogBudget(() => scheduler.now());
    this.#server = new ExternalServerData(run);
  }

  get usesExternalServer(): boolean {
    return this.#server.isUsed;
  }

  host(id: string, events: NodeEvents, logName: string = id): NodeHost {
    const { run } = this;
    const { storePath, log } = this.settings;
    return new ProcessNode(id, {
      bin: run.bin,
      args: nodeArguments(run),
      env: { ...nodeEnvironment(run), GLOMERS_RUN_ID: this.#server.runId },
      folder: run.disk ? storePath : undefined,
      wiped: run.wipe
        ? `${storePath}/${DATA_FOLDER}/${encodeURIComponent(id)}`
        : undefined,
      log: log(logName),
      logBudget: this.#logBudget,
      logStderr: run.logStderr,
      watchdog: this.#watchdog,
    }, events);
  }

  afterBoot(cluster: Cluster): Promise<void> {
    return this.#server.setUp(cluster);
  }

  /** Removes the run's data from an external server, once the nodes stop. */
  async tearDown(): Promise<void> {
    const warning = await this.#server.tearDown((id, events) =>
      this.host(id, events, "teardown")
    );
    if (warning !== undefined) warn(warning);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#watchdog[Symbol.asyncDispose]();
  }
}
