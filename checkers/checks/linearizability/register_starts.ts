/**
 * Checks one history of registers under several initial values, and shares work
 * between those checks.
 *
 * @module
 */
import { type CheckResult } from "../../findings/result.ts";
import { canonicalJson } from "@glomers/common";
import { type Inferred } from "./initial_values.ts";
import {
  casRegister,
  NOTHING,
  type RegisterOperation,
} from "./models/register.ts";
import { type Partition } from "./part.ts";
import { decide, type PartDecision } from "./parts.ts";
import { inferFrom, report } from "./registers.ts";
import {
  DEFAULT_LIMITS,
  SHORT_SEARCH_CONFIGURATIONS,
} from "./search/linearize.ts";

/** The number of keys that are tried first to rule out an initial value. */
const SAMPLED_KEYS = 3;

const SAMPLE_LIMITS = {
  ...DEFAULT_LIMITS,
  configurations: SHORT_SEARCH_CONFIGURATIONS,
};

export class RegisterStarts {
  /** The decisions for registers that start empty, once they are known. */
  #fromNothing: readonly PartDecision[] | undefined;

  constructor(private readonly partition: Partition<RegisterOperation>) {}

  /**
   * Checks the history with the same initial value for every key.
   *
   * @param isProbe whether the caller needs at most the first explanation of a
   * violation, which is then computed on demand
   */
  from(initial: unknown, isProbe = false): CheckResult {
    const { partition } = this;
    const { parts, isKeyed } = partition;
    const model = { ...casRegister, init: canonicalJson(initial) };
    let known: readonly PartDecision[] | undefined;
    const decisions = () => known ??= this.#decide(model);
    const result = (): CheckResult => {
      const suspects = parts.filter((_, i) =>
        decisions()[i].linearizable !== true
      );
      const history = isProbe ? [] : partition.failuresOf(suspects);
      return report(
        { history, model, isKeyed, isProbe },
        { parts, decisions: decisions() },
        DEFAULT_LIMITS,
      );
    };
    const isRefuted = isProbe &&
      (this.#isRefutedBySample(model) || decisions().some(isViolation));
    if (!isRefuted) return result();
    return {
      valid: false,
      get explanation() {
        return result().explanation;
      },
    };
  }

  /** Checks the history with initial values that are inferred from it. */
  fromObserved(): Inferred {
    const decisions = this.#decide(casRegister);
    return inferFrom(this.partition, decisions, casRegister, DEFAULT_LIMITS);
  }

  #decide(model: typeof casRegister): readonly PartDecision[] {
    const search = () => decide(model, this.partition.parts, DEFAULT_LIMITS);
    return model.init === NOTHING ? this.#fromNothing ??= search() : search();
  }

  /**
   * Checks whether a key that is invalid if it starts empty is also invalid
   * with the model's initial value, as it is for most real violations.
   */
  #isRefutedBySample(model: typeof casRegister): boolean {
    const decisions = this.#fromNothing;
    if (decisions === undefined) return false;
    return this.partition.parts.filter((_, i) => isViolation(decisions[i]))
      .slice(0, SAMPLED_KEYS)
      .some((part) => decide(model, [part], SAMPLE_LIMITS).some(isViolation));
  }
}

function isViolation({ linearizable }: PartDecision): boolean {
  return linearizable === false;
}
