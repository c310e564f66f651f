/**
 * Executes a fault script, which lists the faults to inject and their times.
 *
 * @module
 */
import { type Scheduler } from "../clock/scheduler.ts";
import { type Cluster } from "../cluster.ts";
import { describeStep, type FaultStep, type SkewStep } from "./fault_script.ts";
import { type Packet } from "../network/journal.ts";
import { type KillKind, killMark } from "./kill_kind.ts";
import { type Network } from "../network/network.ts";

/** Records an executed step in the history. */
type Record = (
  f: FaultStep["do"],
  value: unknown,
  marks?: { readonly kind?: KillKind },
) => void;

/**
 * The maximum number of skipped steps to describe individually. Further skipped
 * steps are reported as a count.
 */
const MAX_NOTES = 10;

/**
 * Executes the steps of a script during the load phase, in which clients send
 * their main operations. When that phase ends, the runner undoes any faults
 * that are still active and skips all remaining steps except clock jumps.
 */
export class FaultScriptRunner {
  /** The steps that have not been attempted. */
  readonly #pending: Set<FaultStep>;
  readonly #skipped: string[] = [];
  readonly #cuts = new Map<string, readonly [string, string]>();
  #record: Record = () => {};
  #isOver = false;

  constructor(
    private readonly steps: readonly FaultStep[],
    private readonly cluster: Cluster,
    private readonly network: Network,
  ) {
    this.#pending = new Set(steps);
  }

  /** Sentences that list the steps that had no effect, with the reasons. */
  get notes(): readonly string[] {
    const late = [...this.#pending].map((step) =>
      formatSkipped(step, "the load had already ended")
    );
    const notes = [...this.#skipped, ...late];
    const more = notes.length - MAX_NOTES;
    return more <= 0 ? notes : [
      ...notes.slice(0, MAX_NOTES),
      `Further skipped steps of the fault script: ${more}.`,
    ];
  }

  /**
   * Schedules the steps. Call this method when the load phase begins. Steps
   * with an earlier time are executed at the start of that phase, because a
   * fault during `init` or the workload's setup would make the run impossible
   * to check.
   */
  begin(scheduler: Scheduler, record: Record): void {
    this.#record = record;
    for (const step of this.steps.toSorted((a, b) => a.at - b.at)) {
      scheduler.at(step.at, () => this.#attempt(step));
    }
  }

  #attempt(step: FaultStep): void {
    if (this.#isOver && step.do !== "skew") return;
    this.#pending.delete(step);
    const reason = this.#perform(step);
    if (reason !== undefined) this.#skipped.push(formatSkipped(step, reason));
  }

  /**
   * Executes a step. Returns the reason if the step has to be skipped. A step
   * that acts on a message may be skipped later, in which case a callback
   * reports the reason.
   */
  #perform(step: FaultStep): string | undefined {
    switch (step.do) {
      case "kill":
      case "start":
      case "pause":
      case "resume":
        return this.#handle(step.do, step.node, step.kind);
      case "cut":
      case "heal":
        return this.#changeLink(step.do, step.link);
      case "skew":
        return this.#skew(step);
      default: {
        const by = step.do === "delay" ? { by: step.by } : {};
        this.network.injectMessageFault({
          message: step.message,
          act: step.do === "delay" ? { by: step.by } : step.do,
          done: ({ id, src, dest }: Packet) =>
            this.#record(step.do, { message: id, src, dest, ...by }),
          skipped: (reason) => this.#skipped.push(formatSkipped(step, reason)),
        });
        return undefined;
      }
    }
  }

  #handle(
    action: Parameters<Cluster["handle"]>[0],
    node: string,
    kind?: KillKind,
  ): string | undefined {
    const reason = this.#findUnknownNode([node]) ??
      this.cluster.handle(action, node, kind);
    if (reason === undefined) this.#record(action, [node], killMark(kind));
    return reason;
  }

  #skew({ node, by }: SkewStep): string | undefined {
    const reason = this.#findUnknownNode([node]);
    // The node's clock was given all of its scripted jumps when it was created,
    // so the step only needs to be recorded here.
    if (reason === undefined) this.#record("skew", { node, by });
    return reason;
  }

  #changeLink(
    action: "cut" | "heal",
    [a, b]: readonly [string, string],
  ): string | undefined {
    const unknown = this.#findUnknownNode([a, b]);
    if (unknown !== undefined) return unknown;
    const isCut = this.network.isCut(a, b);
    if (isCut === (action === "cut")) {
      return `${a} and ${b} ${
        isCut ? "had already" : "had not"
      } been disconnected by the script`;
    }
    const name = [a, b].toSorted().join(" ");
    if (action === "cut") {
      this.network.cut(a, b);
      this.#cuts.set(name, [a, b]);
    } else {
      this.network.heal(a, b);
      this.#cuts.delete(name);
    }
    this.#record(action, [a, b]);
    return undefined;
  }

  /**
   * Returns an error message if any of the named nodes is not in the cluster,
   * as happens when the script was written for a different cluster.
   */
  #findUnknownNode(names: readonly string[]): string | undefined {
    const name = names.find((id) => !this.cluster.nodeIds.includes(id));
    return name === undefined ? undefined : `there is no node ${name}`;
  }

  /**
   * Heals the links that the script cut, and restarts or resumes the nodes that
   * it killed or paused.
   */
  end(): void {
    this.#isOver = true;
    this.network.endMessageFaults();
    for (const link of [...this.#cuts.values()]) this.#changeLink("heal", link);
    for (const step of this.cluster.recoverySteps) {
      this.#handle(step.do, step.node);
    }
  }
}

const formatSkipped = (step: FaultStep, reason: string): string =>
  `The scripted step "${describeStep(step)}" at ` +
  `${(step.at / 1000).toFixed(3)} s was skipped because ${reason}.`;
