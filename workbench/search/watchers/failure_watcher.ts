/**
 * Ends a run of fly.io's test once it has a violation that no later event can
 * undo. The history is checked whenever its length has tripled, so the checks
 * of a valid run take less time than the final one.
 *
 * @module
 */
import { findingsOf, traitsOf } from "@glomers/checkers/findings";
import {
  type CheckResult,
  type History,
  NEMESIS,
  underMaelstromRules,
} from "@glomers/checkers/history";
import { type SimulatedRun } from "@glomers/cluster/options";

const FIRST_LENGTH = 32;
const GROWTH = 3;
/** The share of the time limit after which an early end saves too little. */
const WATCHED_SHARE = 1 / 3;

export class CertainFailure extends Error {
  /** @param operations the number of operations that had been invoked */
  constructor(readonly operations: number) {
    super("it could no longer pass");
  }
}

/** Checks whether no later read can refute a finding. */
const isFinal = (finding: { readonly type: string }): boolean => {
  const { category, needsFinalReads } = traitsOf(finding);
  return category === "safety" && !needsFinalReads;
};

export class FailureWatcher {
  #history: History = [];
  #check: ((history: History) => CheckResult) | undefined;
  #nextLength = FIRST_LENGTH;

  constructor(private readonly run: SimulatedRun) {}

  /** Receives the history to which the run appends, and its checker. */
  watch(history: History, check: (history: History) => CheckResult): void {
    this.#history = history;
    this.#check = check;
  }

  /** @throws {CertainFailure} */
  onEvent(time: number): void {
    if (this.#history.length < this.#nextLength) return;
    if (time > WATCHED_SHARE * 1000 * this.run.timeLimitSeconds) return;
    this.#nextLength *= GROWTH;
    const history = this.#history.slice();
    const events = history.filter(({ process }) => process !== NEMESIS);
    const isUnavailable = this.run.availability === "total" &&
      events.some(({ type }) => type === "fail" || type === "info");
    if (!isUnavailable && !this.#hasViolation(history)) return;
    const { length } = events.filter(({ type }) => type === "invoke");
    throw new CertainFailure(length);
  }

  #hasViolation(history: History): boolean {
    const result = this.#check && underMaelstromRules(this.#check(history));
    return result?.valid === false && findingsOf(result).some(isFinal);
  }
}
