/**
 * Records how the events of a run change the variables of TypeScript nodes.
 *
 * @module
 */
import { type Body, type Node } from "@glomers/maelstrom";
import { type SourceLocation } from "@glomers/checkers/findings";
import { type InstrumentedProgram } from "../loader/loaded_program.ts";
import { HandlerLocations } from "./handler_locations.ts";
import { ProgramVariables } from "./program_variables.ts";
import { type SnapshotFields } from "./snapshots.ts";
import { changesBetween } from "./state_changes.ts";
import {
  type Activation,
  type LocalsListener,
  type StateStep,
} from "./state_steps.ts";

/** The limits of a run, beyond which its recording stops. */
const MAX_VALUES_READ = 50_000_000;
const MAX_RECORDED_CHARACTERS = 30_000_000;

/** The variables after the recording has stopped, so that none is outdated. */
const STOPPED: SnapshotFields = {
  "<recording>": "<stopped at its size limit>",
};

type Cause = Pick<StateStep, "event" | "message" | "location">;

/** Records the steps of all nodes of a run. */
export class StateRecorder {
  /** The incarnations that have run since the last check. */
  readonly active: Set<IncarnationRecorder> = new Set();
  valuesRead = 0;
  #characters = 0;

  constructor(
    readonly program: InstrumentedProgram,
    readonly now: () => number,
    readonly mapPaths: (trace: string) => string,
    private readonly onStep: (step: StateStep) => void,
    readonly onActivation?: (activation: Activation) => void,
    readonly locals?: LocalsListener,
  ) {}

  get isFull(): boolean {
    return this.valuesRead > MAX_VALUES_READ ||
      this.#characters > MAX_RECORDED_CHARACTERS;
  }

  report(step: StateStep): void {
    this.#characters += JSON.stringify(step.changes).length;
    this.onStep(step);
  }

  /** Reports the steps of an event, once its promise jobs have run. */
  check(): void {
    for (const incarnation of this.active) incarnation.finishEvent();
    this.active.clear();
  }
}

/** Records the steps of one incarnation of a node. */
export class IncarnationRecorder {
  readonly variables: ProgramVariables = new ProgramVariables();
  readonly #locations: HandlerLocations;
  #state: SnapshotFields = {};
  #cause: Cause | undefined;
  /** Whether the node has handled several things in the current event. */
  #isBatch = false;

  constructor(
    private readonly run: StateRecorder,
    private readonly id: string,
  ) {
    this.#locations = new HandlerLocations(run.program.files, run.mapPaths);
    this.#begin({ event: "start" });
  }

  observe(node: Node): void {
    this.#locations.observe(node);
  }

  /**
   * Returns the line that is setting a timer or sending a request. If the
   * library does so by itself, the line is that of the current event.
   */
  origin(): SourceLocation | undefined {
    if (this.run.isFull) return undefined;
    return this.#locations.caller() ?? this.#cause?.location;
  }

  sent({ msg_id }: Body): void {
    if (msg_id !== undefined) this.#locations.addRequest(msg_id, this.origin());
    this.#reportLocals("beforeSend");
  }

  #reportLocals(when: "beforeSend" | "afterEvent"): void {
    const { locals, now } = this.run;
    if (!locals?.times.has(now())) return;
    const { message, location } = this.#cause ?? {};
    const calls = this.variables.snapshotCalls(this.#locations.caller());
    locals[when]({ time: now(), node: this.id, message, location, calls });
  }

  beginMessage(message: number, body: Body): void {
    const location = this.#locations.take(body);
    this.#begin({ event: "message", message, ...location && { location } });
    this.#announce({ trigger: "message", message, location });
  }

  beginTimer(
    trigger: Activation["trigger"] = "continuation",
    location?: SourceLocation,
  ): void {
    this.#begin({ event: "timer", ...location && { location } });
    this.#announce({ trigger, location });
  }

  #announce(cause: Omit<Activation, "time" | "node">): void {
    this.run.onActivation?.({ time: this.run.now(), node: this.id, ...cause });
  }

  #begin(cause: Cause): void {
    this.#isBatch ||= this.#cause !== undefined;
    this.#report();
    this.#cause = cause;
    this.run.active.add(this);
  }

  /**
   * Ends the synchronous part of a step. A node that resumes handles all its
   * messages before any promise job runs, so the changes of those jobs cannot
   * be attributed to one message.
   */
  acted(): void {
    if (this.#isBatch) this.beginTimer();
  }

  finishEvent(): void {
    this.#report();
    this.#isBatch = false;
  }

  #report(): void {
    const { run, variables } = this;
    const cause = this.#cause;
    if (cause === undefined) return;
    this.#reportLocals("afterEvent");
    variables.calls.clear();
    this.#cause = undefined;
    const before = this.#state;
    const { valuesRead } = variables;
    this.#state = run.isFull ? STOPPED : variables.snapshot(before);
    run.valuesRead += variables.valuesRead - valuesRead;
    const step = { time: run.now(), node: this.id };
    if (this.#state === STOPPED) {
      // The message did not remove the variables, so they start from nothing.
      const changes = changesBetween({}, STOPPED);
      if (before !== STOPPED) run.report({ ...step, event: "start", changes });
      return;
    }
    const changes = changesBetween(before, this.#state);
    if (changes.length === 0 && cause.event !== "start") return;
    run.report({ ...step, ...cause, changes });
  }
}
