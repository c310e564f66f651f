/**
 * Decides whether transactions have an order that explains their reads under
 * serializability or snapshot isolation. Both problems are NP-complete
 * (Papadimitriou, The serializability of concurrent database updates, JACM
 * 1979; Biswas and Enea, OOPSLA 2019).
 *
 * The solver first tries to build an order greedily with a scheduler
 * (`schedule.ts`). This takes linear time and usually succeeds if the database
 * is correct. When the scheduler fails, it returns the dependency cycles that
 * blocked it. Each cycle depends on the order of some pairs of writers, so at
 * least one of those pairs must be reversed. This requirement becomes a clause,
 * a SAT solver (`sat.ts`) chooses new orders for the pairs, and the scheduler
 * runs again. The loop thus generates on demand the constraints that Cobra (Tan
 * et al., OSDI 2020) and PolySI (Huang et al., VLDB 2023) encode up front.
 *
 * Each round excludes at least one of finitely many assignments, so the loop
 * terminates. The result is a valid order (a witness) that has been verified by
 * replaying it, a set of cycles that no order can avoid, or "unknown" if the
 * budget runs out.
 *
 * @module
 */
import {
  IndexedProblem,
  isWitness,
  type Problem,
  type SolverEdge,
  type SolverLevel,
  type WriterPair,
} from "./problem.ts";
import { isExhausted } from "./limits.ts";
import { Sat } from "./sat.ts";
import { saturate, type Saturation } from "./saturate.ts";
import { schedule } from "./schedule.ts";

/** The result of {@linkcode decide}. */
export type Decision =
  /**
   * A witness, which is an order of moments (the starts and commits of
   * transactions) that explains every read.
   */
  | { readonly valid: true; readonly order: Int32Array }
  /**
   * A set of cycles such that every order contains at least one. Each edge is
   * either unconditional or depends on the order of two writers of a key.
   */
  | {
    readonly valid: false;
    readonly cycles: readonly (readonly SolverEdge[])[];
  }
  | { readonly valid: "unknown"; readonly why: string };

/**
 * The default work limit, in steps. A step is one visit to a transaction or
 * clause, and ten million steps take roughly a second.
 */
const BUDGET = 100_000_000;

/**
 * The number of steps charged to the budget for storing one edge of a cycle.
 * This charge limits the stored cycles to several million edges, which take
 * less than a gigabyte of memory.
 */
const STEPS_PER_STORED_EDGE = 30;

/** Decides a problem within a budget. Only a deadline can vary the result. */
export function decide(
  problem: Problem,
  level: SolverLevel,
  budget = BUDGET,
): Decision {
  const situation = new IndexedProblem(problem, level);
  let hint = problem.hint;
  const choices = new Choices(problem.hint);
  let steps = 0;
  let tries = 0;
  let fewest = Infinity;
  for (;;) {
    tries++;
    const tried = schedule(situation, hint, choices.made());
    if (tried.violations === 0) {
      if (!isWitness(situation, tried.order)) {
        throw new Error(
          "the scheduled order does not explain the transactions' reads",
        );
      }
      return { valid: true, order: tried.order };
    }
    steps += tried.steps;
    if (tries === 1) {
      const { contradiction, steps: work, ...certain } = saturate(situation);
      if (contradiction.length > 0) {
        return { valid: false, cycles: contradiction };
      }
      steps += work;
      const { lateness } = certain;
      if (lateness !== undefined && !problem.hasTimes) {
        hint = hint.toSorted((a, b) => lateness[a] - lateness[b]);
        choices.prefer(hint);
      }
      choices.require(certain);
      if (certain.inferred.length > 0) continue;
    }
    fewest = Math.min(fewest, tried.violations);
    for (const cycle of tried.cycles) {
      choices.exclude(cycle);
      steps += STEPS_PER_STORED_EDGE * cycle.length;
    }
    const isPossible = choices.choose(budget - steps);
    if (isPossible === false) return { valid: false, cycles: choices.core() };
    if (
      isPossible === undefined || isExhausted(steps + choices.steps, budget)
    ) {
      return {
        valid: "unknown",
        why: `${tries} order${tries > 1 ? "s" : ""} of the ` +
          `${problem.registers.count} transactions ` +
          `${
            tries > 1 ? "were" : "was"
          } tried without success; the best order ` +
          `violated ${fewest} constraint${fewest > 1 ? "s" : ""}`,
      };
    }
  }
}

/**
 * The SAT encoding of the order of writers. It has a variable for each pair of
 * writers that has appeared in a constraint.
 */
class Choices {
  readonly #sat = new Sat();
  /**
   * The variable of each pair, which is true if the lower-numbered writer comes
   * first.
   */
  readonly #variables = new Map<string, number>();
  readonly #pairs: WriterPair[] = [];
  /** The cycle that each clause excludes, by clause number. */
  readonly #cycles = new Map<number, readonly SolverEdge[]>();

  /** The explanations of the inferred unit clauses, by clause number. */
  readonly #certain = new Map<number, () => (readonly SolverEdge[])[]>();
  /**
   * Each transaction's position in the guessed commit order. It determines
   * which value the SAT solver tries first for a new variable.
   */
  readonly #rank: Int32Array;

  constructor(hint: Int32Array) {
    this.#rank = new Int32Array(hint.length);
    this.prefer(hint);
  }

  prefer(hint: Int32Array): void {
    hint.forEach((t, i) => this.#rank[t] = i);
  }

  get steps(): number {
    return this.#sat.steps;
  }

  made(): WriterPair[] {
    return this.#pairs.map(([a, b], v) =>
      this.#sat.isTrue(v) ? [a, b] : [b, a]
    );
  }

  /**
   * Adds a clause that requires at least one of the cycle's assumptions to be
   * false.
   */
  exclude(cycle: readonly SolverEdge[]): void {
    const literals = cycle.flatMap(({ given }) =>
      given === undefined ? [] : [this.#literal(given) ^ 1]
    );
    this.#cycles.set(this.#sat.addClause(literals), cycle);
  }

  /**
   * Adds a unit clause for each pair of writers whose order `saturate`
   * inferred.
   */
  require({ inferred, explain }: Pick<Saturation, "inferred" | "explain">) {
    inferred.forEach((pair, i) => {
      const clause = this.#sat.addClause([this.#literal(pair)]);
      this.#certain.set(clause, () => explain(i));
    });
  }

  choose(limit: number): boolean | undefined {
    return this.#sat.solve(limit);
  }

  core(): (readonly SolverEdge[])[] {
    return this.#sat.core().flatMap((clause) => {
      const cycle = this.#cycles.get(clause);
      if (cycle !== undefined) return [cycle];
      return this.#certain.get(clause)?.() ?? [];
    });
  }

  #literal([a, b]: WriterPair): number {
    const pair: WriterPair = a < b ? [a, b] : [b, a];
    const name = pair.join();
    let variable = this.#variables.get(name);
    if (variable === undefined) {
      variable = this.#sat.addVariable(
        this.#rank[pair[0]] < this.#rank[pair[1]],
      );
      this.#variables.set(name, variable);
      this.#pairs.push(pair);
    }
    return 2 * variable + (a < b ? 0 : 1);
  }
}
