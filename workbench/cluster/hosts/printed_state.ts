/**
 * Passes the state that nodes print to the observers of `node.reveal`, and
 * records its changes for the path to a failure.
 *
 * @module
 */
import {
  type Invariants,
  type Observer,
} from "../state/invariants/invariants.ts";
import { withoutColors } from "./output/log_lines.ts";
import {
  describeMalformed,
  MalformedState,
  parseStateLine,
  PRINTED_KINDS,
  type PrintedState,
  STATE_PREFIX,
} from "./output/state_lines.ts";
import { type Launcher } from "./launcher.ts";
import { type NodeEvents } from "./node_host.ts";
import { observedHost } from "./observed_host.ts";
import {
  type SnapshotFields,
  Snapshots,
} from "./typescript/variables/snapshots.ts";
import { changesBetween } from "./typescript/variables/state_changes.ts";
import { type StateStep } from "./typescript/variables/state_steps.ts";

/** The parts of a run that receive printed state. */
interface Receivers {
  readonly now: () => number;
  readonly invariants: Invariants;
  readonly observerOf: (id: string) => Observer;
  readonly onStateStep?: (step: StateStep) => void;
}

/** Returns a launcher whose nodes can reveal their state on stderr. */
export function withPrintedState(
  launcher: Launcher,
  receivers: Receivers,
): Launcher {
  const active = new Set<StateReader>();
  return {
    ...launcher,
    host(id, events) {
      const reader = new StateReader(id, events, receivers);
      const host = launcher.host(id, {
        ...events,
        logged(text) {
          if (!text.includes(STATE_PREFIX)) return events.logged?.(text);
          for (const line of withoutColors(text).split("\n")) {
            if (line.startsWith(STATE_PREFIX)) reader.add(line);
            else events.logged?.(line);
          }
          active.add(reader);
        },
      });
      return observedHost(host, reader);
    },
    afterEvent() {
      launcher.afterEvent?.();
      if (active.size === 0) return;
      for (const reader of active) reader.finishEvent();
      active.clear();
    },
  };
}

/** Reads the lines of state of one node. */
class StateReader {
  readonly #observer: Observer;
  readonly #states = new Map<string, PrintedState>();
  /** The lines of the current event. A crash in it is reported before them. */
  readonly #lines: string[] = [];
  /** The last recorded variables, or undefined if the node has printed none. */
  #variables: SnapshotFields | undefined;
  #isRunning = false;

  constructor(
    private readonly id: string,
    private readonly events: NodeEvents,
    private readonly receivers: Receivers,
  ) {
    this.#observer = receivers.observerOf(id);
  }

  start(): void {
    this.#isRunning = true;
    this.#states.clear();
    if (this.#variables === undefined) return;
    this.#variables = {};
    this.#report("start", []);
  }

  kill(): void {
    this.stop();
    if (this.#states.size > 0) this.#observer.killed();
  }

  stop(): void {
    this.finishEvent();
    this.#isRunning = false;
  }

  add(line: string): void {
    // A line that arrives while the node is being killed is incomplete.
    if (this.#isRunning) this.#lines.push(line);
  }

  finishEvent(): void {
    if (this.#lines.length === 0) return;
    for (const line of this.#lines.splice(0)) {
      try {
        this.#apply(line);
      } catch (error) {
        if (!(error instanceof MalformedState)) throw error;
        return this.events.refused?.(describeMalformed(this.id, line, error));
      }
    }
    if (this.receivers.onStateStep !== undefined) this.#recordChanges();
  }

  #apply(line: string): void {
    const { invariants } = this.receivers;
    const { kind, value } = parseStateLine(line);
    const create = PRINTED_KINDS.get(kind);
    if (create === undefined) {
      return invariants.noteUnchecked(kind, [...PRINTED_KINDS.keys()]);
    }
    const state = this.#states.getOrInsertComputed(kind, () => {
      const empty = create();
      if (empty.revealed) this.#observer.revealed(kind, empty.revealed);
      return empty;
    });
    state.update(value);
    // Check each line, because the next one may overwrite a wrong value.
    this.#observer.acted();
    invariants.check();
  }

  #recordChanges(): void {
    const before = this.#variables ?? {};
    const values = this.#states.values().flatMap((state) => state.variables());
    this.#variables = new Snapshots().ofVariables(new Map(values), before);
    const changes = changesBetween(before, this.#variables);
    if (changes.length > 0) this.#report("print", changes);
  }

  #report(event: StateStep["event"], changes: StateStep["changes"]): void {
    const { now, onStateStep } = this.receivers;
    onStateStep?.({ time: now(), node: this.id, event, changes });
  }
}
