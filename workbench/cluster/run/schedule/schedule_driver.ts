/**
 * Drives a run through a schedule. Before the schedule begins and after it
 * ends, timers fire as usual and every message is delivered without delay.
 *
 * @module
 */
import { isClient, NEMESIS } from "@glomers/checkers/history";
import { show } from "@glomers/checkers/findings";
import { type VirtualScheduler } from "../../clock/scheduler.ts";
import { type JournalSink } from "../../network/journal.ts";
import { type Network } from "../../network/network.ts";
import { type RunOptions } from "../../options/run_options.ts";
import {
  formatScheduleStep,
  parseScheduleStep,
  type ScheduleStep,
} from "../../options/schedule_steps.ts";
import { ControlledCluster, type RunningParts } from "./controlled_cluster.ts";
import {
  type Exploration,
  type ExplorationReport,
  Explorer,
} from "./explorer.ts";

/**
 * The names under which a step's effects on the history and on the services are
 * recorded. The services share a random stream, so they count as one part.
 */
const HISTORY = "/history";
const SERVICES = "/services";

/** The time during which the schedule controls the run. */
interface Control {
  readonly parts: RunningParts;
  /** Ends the load phase. */
  readonly finish: () => void;
}

export class ScheduleDriver {
  /** Sentences about the steps that could not be executed. */
  readonly notes: string[] = [];
  readonly #planned: ScheduleStep[];
  readonly #done: ScheduleStep[] = [];
  /** A description of each executed step, except the warm-up. */
  readonly #descriptions: string[] = [];
  readonly #explorer: Explorer | undefined;
  /** The parts of the cluster that the current step has affected. */
  readonly #touched = new Set<string>();
  #control: Control | undefined;
  #state: "waiting" | "stepping" | "ended" = "waiting";
  /** The length of the history when the current step began. */
  #historyLength = 0;
  /** The virtual time at which the schedule may begin, in ms. */
  #beginsAt = Infinity;

  /**
   * @param exploration the rules for choosing steps after the planned ones
   * @param abandon ends the run early, because other runs cover its schedule
   */
  constructor(
    private readonly options: Pick<RunOptions, "schedule" | "nodeIds">,
    private readonly scheduler: VirtualScheduler,
    exploration: Exploration | undefined,
    private readonly abandon: () => void,
  ) {
    this.#planned = (options.schedule ?? []).flatMap((text) =>
      parseScheduleStep(text) ?? []
    );
    this.#explorer = exploration && new Explorer(exploration, options.nodeIds);
  }

  /** Takes over the delivery of messages. Call it before the nodes start. */
  attach(network: Network): void {
    const cluster = new ControlledCluster(this.scheduler, network);
    this.scheduler.onIdle = () => this.#onIdle(cluster);
  }

  /** Observes which nodes and services a step affects. */
  readonly onMessage: JournalSink = ({ type, packet: { dest } }) => {
    if (type !== "recv" || isClient(dest)) return;
    this.#touched.add(this.options.nodeIds.includes(dest) ? dest : SERVICES);
  };

  /**
   * Executes the schedule and waits for its requests to complete.
   *
   * @returns the number of requests
   */
  async run(parts: RunningParts): Promise<number> {
    const [first] = this.#planned;
    const warmUp = first?.do === "warm-up" ? first.seconds : 0;
    if (first?.do === "warm-up") this.#done.push(...this.#planned.splice(0, 1));
    this.#beginsAt = this.scheduler.now() + warmUp * 1000;
    // Make the clock stop at that time even if no node has a timer.
    this.scheduler.at(this.#beginsAt, () => {});
    await new Promise<void>((finish) => this.#control = { parts, finish });
    return this.#done.filter((step) => step.do === "request").length;
  }

  report(): ExplorationReport | undefined {
    const report = this.#explorer?.report(this.#done);
    return report && { ...report, steps: this.#descriptions };
  }

  /**
   * Continues the run when no event is due. Returns false to advance the clock.
   */
  #onIdle(cluster: ControlledCluster): boolean {
    const control = this.#control;
    if (this.#state !== "stepping") {
      if (cluster.deliverAll()) return true;
      if (control === undefined || this.scheduler.now() < this.#beginsAt) {
        return false;
      }
    }
    if (control === undefined) return false;
    if (this.#state === "ended") {
      if (cluster.busyClients.size > 0) return false;
      this.#control = undefined;
      this.scheduler.after(0, control.finish);
      return true;
    }
    if (this.#state === "stepping") this.#completeStep(control.parts);
    this.#state = "stepping";
    return this.#beginStep(cluster, control.parts);
  }

  #completeStep({ interpreter: { history } }: RunningParts): void {
    const hasClientEvents = history.slice(this.#historyLength)
      .some(({ process }) => process !== NEMESIS);
    if (hasClientEvents) this.#touched.add(HISTORY);
    const kind = this.#done.at(-1)?.do;
    this.#explorer?.completed(kind === "timer" || kind === "kill", [
      ...this.#touched,
    ]);
  }

  #beginStep(cluster: ControlledCluster, parts: RunningParts): boolean {
    this.#touched.clear();
    this.#historyLength = parts.interpreter.history.length;
    const step = this.#planned.shift() ??
      this.#explorer?.choose(this.#done, cluster);
    if (step?.do === "timer") {
      this.#record(step, cluster);
      return false;
    }
    this.scheduler.after(0, () => {
      if (step === undefined) return this.#end();
      // Record the step first, because it may end the run with an error.
      this.#record(step, cluster);
      const obstacle = step.do === "warm-up"
        ? "only the first step can be a warm-up"
        : cluster.start(step, parts);
      if (obstacle !== undefined) this.#skip(step, obstacle);
      else if (step.do === "request") this.#describeArguments(parts);
    });
    return true;
  }

  #record(step: ScheduleStep, cluster: ControlledCluster): void {
    this.#done.push(step);
    this.#descriptions.push(cluster.describe(step, this.options.nodeIds));
  }

  /**
   * Adds the value of the request that has just been sent to its description.
   */
  #describeArguments({ interpreter: { history } }: RunningParts): void {
    const { value } = history[this.#historyLength];
    if (value === undefined || value === null) return;
    this.#descriptions.push(`${this.#descriptions.pop()}: ${show(value)}`);
  }

  #skip(step: ScheduleStep, reason: string): void {
    this.#done.pop();
    this.#descriptions.pop();
    if (this.#explorer === undefined) {
      this.notes.push(
        `The step ${
          formatScheduleStep(step)
        } of the schedule was skipped because ${reason}.`,
      );
    } else {
      this.#explorer.failed();
      this.#end();
    }
  }

  #end(): void {
    this.#state = "ended";
    if (this.#explorer?.ending === "redundant") this.abandon();
  }
}
