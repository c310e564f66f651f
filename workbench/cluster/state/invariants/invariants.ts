/**
 * Checks invariants on the internal state that simulated nodes expose through
 * `node.reveal` or on stderr.
 *
 * @module
 */
import { UnusableError } from "../../base/errors.ts";
import { type History } from "@glomers/checkers/history";
import { didYouMean } from "@glomers/flags";
import { DecidedInvariant } from "./general/decided.ts";
import { type Invariant } from "./invariant.ts";
import { KafkaInvariant } from "./solutions/kafka.ts";
import { ListsInvariant } from "./solutions/lists.ts";
import { RaftInvariant } from "./blocks/raft.ts";
import { ReplicatedLogInvariant } from "./blocks/replicated_log.ts";
import { SetsInvariant } from "./general/sets.ts";
import { StateMachineInvariant } from "./blocks/state_machine.ts";
import { SumsInvariant } from "./general/sums.ts";
import { TxnInvariant } from "./solutions/txn.ts";

/** The invariant for each kind of state that programs pass to `node.reveal`. */
const kinds: Readonly<Record<string, () => Invariant<never>>> = {
  decided: () => new DecidedInvariant(),
  kafka: () => new KafkaInvariant(),
  lists: () => new ListsInvariant(),
  raft: () => new RaftInvariant(),
  "replicated-log": () => new ReplicatedLogInvariant(),
  sets: () => new SetsInvariant(),
  "state-machine": () => new StateMachineInvariant(),
  sums: () => new SumsInvariant(),
  txn: () => new TxnInvariant(),
};

/** The kind of state that is drawn instead of checked. */
const DRAWN_KIND = "log";
/** The maximum number of unknown kinds that a run reports. */
const MAX_NOTES = 10;

/** The first violation of an invariant in a run. */
export interface Broken {
  /** The kind of state. */
  readonly kind: string;
  /** The time in ms since the start of the run. */
  readonly at: number;
  readonly text: string;
}

/**
 * The callbacks through which a simulated node notifies the invariant checks of
 * its activity.
 */
export interface Observer {
  revealed(kind: string, state: object): void;
  /** Reports that the node has handled an event. */
  acted(): void;
  killed(): void;
}

/**
 * An invariant that has not been violated, with the kind of state it checks.
 */
interface Intact {
  readonly kind: string;
  readonly invariant: Invariant<never>;
}

/** The invariants of one run. */
export class Invariants {
  readonly #invariants = new Map<string, Invariant<never>>();
  readonly #notes = new Set<string>();
  readonly #broken: Broken[] = [];
  /**
   * The invariants that have not been violated. This list is replaced instead
   * of modified, so it is safe to update during a check.
   */
  #intact: readonly Intact[] = [];
  /**
   * The nodes that have handled an event since the last check. There is rarely
   * more than one, so a list is cheaper than a set.
   */
  #active: string[] = [];

  constructor(
    private readonly now: () => number,
    private readonly known = kinds,
  ) {}

  /** The first violation of each kind of invariant. */
  get broken(): readonly Broken[] {
    return [...this.#broken];
  }

  /** A note for each kind of state that was revealed but has no invariant. */
  get notes(): readonly string[] {
    return [...this.#notes];
  }

  /** Records that a node revealed a kind that is not among the `known` ones. */
  noteUnchecked(kind: string, known: readonly string[]): void {
    if (this.#notes.size === MAX_NOTES) return;
    const advice = didYouMean(`${kind}`, known) ||
      `. The known kinds are ${known.join(", ")}.`;
    this.#notes.add(
      `Nothing checks revealed state of the kind "${kind}"${advice}`,
    );
  }

  observe(id: string): Observer {
    return {
      revealed: (kind, state) => {
        if (!Object.hasOwn(this.known, kind)) {
          if (kind !== DRAWN_KIND) {
            this.noteUnchecked(kind, [...Object.keys(this.known), DRAWN_KIND]);
          }
          return;
        }
        const invariant = this.#invariants.getOrInsertComputed(
          kind,
          () => this.#create(kind),
        );
        // The cast is needed because the type of `state` depends on `kind`,
        // which is known only at run time.
        invariant.revealed(id, state as never);
      },
      acted: () => {
        if (this.#active.includes(id)) return;
        this.#active.push(id);
      },
      killed: () => {
        this.#active = this.#active.filter((other) => other !== id);
        for (const invariant of this.#invariants.values()) {
          invariant.killed?.(id);
        }
      },
    };
  }

  /**
   * Checks the nodes that have handled an event since the last check. Call this
   * method after an event and its microtasks have run.
   */
  check(): void {
    if (this.#active.length === 0) return;
    for (const id of this.#active) {
      for (const { kind, invariant } of this.#intact) {
        try {
          const text = invariant.check(id);
          if (text !== undefined) this.#recordViolation(kind, text);
        } catch (error) {
          // Either the state or the invariant may be wrong, so blame neither.
          throw new UnusableError(
            `The run has no verdict, because the "${kind}" state that ${id} ` +
              `revealed could not be checked: ${
                error instanceof Error ? error.stack : error
              }`,
          );
        }
      }
    }
    this.#active = [];
  }

  /** Checks the final state. Call it when the run has ended. */
  end(history: History): void {
    for (const { kind, invariant } of this.#intact) {
      const text = invariant.end?.(history);
      if (text !== undefined) this.#recordViolation(kind, text);
    }
  }

  #create(kind: string): Invariant<never> {
    const invariant = this.known[kind]();
    this.#intact = [...this.#intact, { kind, invariant }];
    return invariant;
  }

  #recordViolation(kind: string, text: string): void {
    this.#broken.push({ kind, at: this.now(), text });
    this.#intact = this.#intact.filter((intact) => intact.kind !== kind);
  }
}
