/**
 * Chooses the steps of one run of an exhaustive search, and records the choices
 * that remain for other runs.
 *
 * The search uses sleep sets (Godefroid, "Partial-Order Methods for the
 * Verification of Concurrent Systems", 1996). Two steps are independent if
 * either order leads to the same state. Once the search has tried a step in
 * some state, that step sleeps in the state's other branches until a step
 * occurs on which it depends. The search therefore completes only one of any
 * set of schedules that differ in the order of independent steps.
 *
 * @module
 */
import {
  formatScheduleStep,
  type ScheduleStep,
} from "../../options/schedule_steps.ts";
import { type ControlledCluster } from "./controlled_cluster.ts";

/** The limits of the schedules in a search. */
export interface Bounds {
  /** The number of client requests in each schedule. */
  readonly requests: number;
  readonly drops: number;
  readonly kills: number;
  readonly timers: number;
  /** The number of steps after which the rest of a run is not explored. */
  readonly steps: number;
}

/** A step that was executed, and the parts of the cluster that it affected. */
export interface Transition {
  /** The step as text, or {@linkcode END}. */
  readonly step: string;
  /** Whether the step may affect any part, as a timer or a kill does. */
  readonly isGlobal: boolean;
  /**
   * The nodes and services that received a message. The list includes the
   * history if a client began or completed an operation, because the checkers
   * depend on the order of those events.
   */
  readonly touched: readonly string[];
}

/** The input of one run, in addition to the beginning of its schedule. */
export interface Exploration {
  readonly bounds: Bounds;
  /** The types of operation that each client can perform. */
  readonly operations: readonly (readonly string[])[];
  /** The steps that must not be chosen next. */
  readonly sleeping: readonly Transition[];
  /** Whether steps sleep beyond the state in which they were tried. */
  readonly isReduced: boolean;
  /** The length of the shortest failing schedule so far, if there is one. */
  readonly shorterThan?: number;
}

/** A state of a run in which other steps remain to be tried. */
export interface Branch {
  /** The number of steps that lead to the state. */
  readonly depth: number;
  readonly sleeping: readonly Transition[];
}

/**
 * The way in which a schedule ended. A `redundant` schedule is covered by other
 * runs, and a `truncated` schedule reached the limit on steps.
 */
export type ScheduleEnding = "complete" | "redundant" | "truncated";

/** The result of one run of an exhaustive search. */
export interface ExplorationReport {
  readonly schedule: readonly string[];
  /** A description of each step after the warm-up. */
  readonly steps: readonly string[];
  readonly ending: ScheduleEnding;
  readonly branches: readonly Branch[];
}

/** The choice to end a schedule. */
const END = "end";

/** Checks whether the order of two steps may matter. */
function areDependent(a: Transition, b: Transition): boolean {
  // A drop changes no node, so it commutes even with a timer or a kill.
  if (a.step.startsWith("drop:") || b.step.startsWith("drop:")) return false;
  return a.isGlobal || b.isGlobal ||
    a.touched.some((part) => b.touched.includes(part));
}

export class Explorer {
  readonly #branches: Branch[] = [];
  #sleeping: readonly Transition[];
  #ending: ScheduleEnding = "complete";
  /**
   * The step in progress, and whether other steps were possible in its place.
   */
  #chosen:
    | { step: string; depth: number; hasAlternatives: boolean }
    | undefined;

  constructor(
    private readonly exploration: Exploration,
    private readonly nodeIds: readonly string[],
  ) {
    this.#sleeping = exploration.sleeping;
  }

  get ending(): ScheduleEnding {
    return this.#ending;
  }

  /** Chooses the next step, or returns undefined to end the schedule. */
  choose(
    done: readonly ScheduleStep[],
    cluster: ControlledCluster,
  ): ScheduleStep | undefined {
    const { bounds, shorterThan = Infinity } = this.exploration;
    const awake = this.#enabledSteps(done, cluster)
      .map((step) => ({ step, text: step ? formatScheduleStep(step) : END }))
      .filter(({ text }) => !this.#sleeping.some(({ step }) => step === text));
    const [first] = awake;
    const length = done.length + (first?.step ? 1 : 0);
    if (first === undefined || length >= shorterThan) {
      return this.#end("redundant");
    }
    if (length > bounds.steps) return this.#end("truncated");
    this.#chosen = {
      step: first.text,
      depth: done.length,
      hasAlternatives: awake.length > 1,
    };
    return first.step;
  }

  /** Records the effects of the chosen step. */
  completed(isGlobal: boolean, touched: readonly string[]): void {
    if (this.#chosen === undefined) return;
    const { step, depth, hasAlternatives } = this.#chosen;
    this.#chosen = undefined;
    const transition = { step, isGlobal, touched };
    if (hasAlternatives) {
      this.#branches.push({ depth, sleeping: [...this.#sleeping, transition] });
    }
    this.#sleeping = this.exploration.isReduced
      ? this.#sleeping.filter((other) => !areDependent(other, transition))
      : [];
  }

  /** Records that the chosen step turned out to be impossible. */
  failed(): void {
    this.completed(true, []);
    this.#end("redundant");
  }

  report(done: readonly ScheduleStep[]): Omit<ExplorationReport, "steps"> {
    // The last choice either ended the schedule or ended the run with an error.
    this.completed(true, []);
    const schedule = done.map(formatScheduleStep);
    return { schedule, ending: this.#ending, branches: this.#branches };
  }

  #end(ending: ScheduleEnding): undefined {
    this.#ending = ending;
    return undefined;
  }

  /** Lists the possible steps. Undefined stands for ending the schedule. */
  #enabledSteps(
    done: readonly ScheduleStep[],
    cluster: ControlledCluster,
  ): (ScheduleStep | undefined)[] {
    const { bounds } = this.exploration;
    const count = (kind: ScheduleStep["do"]) =>
      done.filter((step) => step.do === kind).length;
    const { messages } = cluster;
    const requests = count("request") < bounds.requests
      ? this.#requests(cluster)
      : [];
    const steps: (ScheduleStep | undefined)[] = [...requests];
    if (messages.length === 0 && requests.length === 0) steps.push(undefined);
    for (const message of messages) {
      steps.push({ do: "deliver", ...message });
      if (count("drop") < bounds.drops) steps.push({ do: "drop", ...message });
    }
    if (count("timer") < bounds.timers && cluster.canFireTimer) {
      steps.push({ do: "timer" });
    }
    if (count("kill") < bounds.kills) {
      for (const node of this.nodeIds) steps.push({ do: "kill", node });
    }
    return steps;
  }

  /**
   * Lists one request for each node and type of operation that has an idle
   * client.
   */
  #requests({ busyClients }: ControlledCluster): ScheduleStep[] {
    const requests = new Map<string, ScheduleStep>();
    for (const [client, types] of this.exploration.operations.entries()) {
      if (busyClients.has(client)) continue;
      for (const f of types) {
        const node = client % this.nodeIds.length;
        requests.getOrInsert(`${node} ${f}`, { do: "request", client, f });
      }
    }
    return [...requests.values()];
  }
}
