/**
 * A small, deterministic SAT solver with conflict-driven clause learning
 * (CDCL). It uses two watched literals (Moskewicz et al., Chaff, DAC 2001),
 * first unique implication points (Marques-Silva and Sakallah, GRASP, 1996),
 * and Ryan's variable move-to-front heuristic (as described by Biere and
 * Fröhlich, Evaluating CDCL Variable Scoring Schemes, SAT 2015).
 *
 * A literal is encoded as `2 * variable`, and its negation as `2 * variable +
 * 1`.
 *
 * @module
 */
// cspell:ignore DPLL Nieuwenhuis Oliveras Tinelli
import { isExhausted } from "./limits.ts";

const NONE = -1;
/** The number of conflicts after which a search with a theory starts afresh. */
const RESTART_INTERVAL = 100;

interface Clause {
  /** The literals, of which the first two are watched. */
  readonly literals: Int32Array;
  /**
   * The numbers of the clauses from which this clause was learned. Empty for an
   * input clause.
   */
  readonly parents: readonly number[];
}

/**
 * Constraints that become clauses only when a candidate solution violates them,
 * as in DPLL(T) (Nieuwenhuis, Oliveras and Tinelli, JACM 2006). The theory keeps
 * that candidate, and makes the solver's decisions.
 */
export interface Theory {
  /** The work that the theory has done. */
  readonly steps: number;
  /** Adapts the candidate to a true literal, or passes a false clause to `satisfy`. */
  assign(literal: number): void;
  /** Withdraws the latest literal. */
  unassign(literal: number): void;
  /** Adds a clause or a decision, or returns false if the candidate is a solution. */
  repair(): boolean;
  /** Discards what the withdrawn literals have done to the candidate. */
  restart(): void;
}

/**
 * An incremental SAT solver. Clauses can be added between calls to `solve`, and
 * learned clauses are kept from one call to the next.
 */
export class Sat {
  readonly #clauses: Clause[] = [];
  readonly #watches: number[][] = [];
  /**
   * The value of each variable: 1 for true, -1 for false and 0 for unassigned.
   */
  readonly #value: number[] = [];
  /**
   * The saved phase (last assigned value) of each variable. The solver tries
   * this value first when it next decides the variable.
   */
  readonly #phase: number[] = [];
  readonly #level: number[] = [];
  readonly #reason: number[] = [];
  readonly #trail: number[] = [];
  /** The trail index at which each decision level above 0 begins. */
  readonly #levels: number[] = [];
  readonly #order = new VariableQueue();
  /** The number of literals on the trail that have been propagated. */
  #propagated = 0;
  /**
   * The index of the empty clause in `#clauses`, or `NONE` until it is derived.
   */
  #emptyClause = NONE;
  /** The work done so far, counted in visits to watched clauses. */
  steps = 0;
  /** The number of literals on the trail that the theory has received. */
  #reported = 0;
  /** The number of conflicts since the last restart. */
  #conflicts = 0;

  constructor(private readonly theory?: Theory) {}

  /** Adds a variable with the given initial phase, and returns its number. */
  addVariable(phase: boolean): number {
    const variable = this.#value.push(0) - 1;
    this.#watches.push([], []);
    this.#phase.push(phase ? 1 : -1);
    this.#level.push(0);
    this.#reason.push(NONE);
    this.#order.add();
    return variable;
  }

  /** Returns whether a variable was true in the last solution. */
  isTrue(variable: number): boolean {
    return this.#phase[variable] > 0;
  }

  /** Adds a clause and returns its number, as used by {@linkcode core}. */
  addClause(literals: readonly number[]): number {
    this.#backtrack(0);
    return this.#attach(Int32Array.from(new Set(literals)), []);
  }

  /** Assumes an unassigned literal. */
  decide(literal: number): void {
    this.#levels.push(this.#trail.length);
    this.#assign(literal, NONE);
  }

  /**
   * Acts on a clause of the theory that has no true literal. If it leaves a
   * choice, decides its first unassigned literal. Otherwise stores the clause,
   * propagates it or learns from it, and returns its number.
   */
  satisfy(literals: readonly number[]): number | undefined {
    const open = literals.filter((literal) => this.valueOf(literal) === 0);
    if (open.length > 1) {
      this.decide(open[0]);
      return undefined;
    }
    if (open.length === 0) this.#backtrack(this.#highestLevel(literals));
    return this.#attach(Int32Array.from(literals), []);
  }

  #highestLevel(literals: readonly number[]): number {
    return literals.reduce(
      (most, literal) => Math.max(most, this.#level[literal >> 1]),
      0,
    );
  }

  /**
   * Returns whether the clauses are satisfiable, or undefined if `steps`
   * exceeds the limit or the deadline passes first.
   */
  solve(limit: number): boolean | undefined {
    const { theory } = this;
    while (this.#emptyClause === NONE) {
      const conflict = this.#propagate();
      if (conflict !== NONE) this.#learn(conflict);
      else if (theory && this.#reported < this.#trail.length) {
        theory.assign(this.#trail[this.#reported++]);
      } else if (isExhausted(this.steps + (theory?.steps ?? 0), limit)) {
        return undefined;
      } else if (theory && this.#conflicts >= RESTART_INTERVAL) {
        this.#conflicts = 0;
        this.#backtrack(0);
        theory.restart();
      } else if (theory) {
        if (!theory.repair()) return true;
      } else {
        const variable = this.#order.next(this.#value);
        if (variable === NONE) {
          this.#value.forEach((value, v) => this.#phase[v] = value);
          return true;
        }
        this.decide(2 * variable + (this.#phase[variable] > 0 ? 0 : 1));
      }
    }
    return false;
  }

  /**
   * Returns the numbers of the input clauses in an unsatisfiable core. Call
   * this only after `solve` has returned false.
   */
  core(): number[] {
    const seen = new Set<number>([this.#emptyClause]);
    const given: number[] = [];
    for (const c of seen) {
      const { parents } = this.#clauses[c];
      if (parents.length === 0) given.push(c);
      for (const parent of parents) seen.add(parent);
    }
    return given.sort((a, b) => a - b);
  }

  /** Returns 1 for a true literal, -1 for a false one and 0 for an unassigned one. */
  valueOf(literal: number): number {
    const value = this.#value[literal >> 1];
    return literal % 2 === 0 ? value : -value;
  }

  /**
   * Stores and watches a clause. If the clause is false, one of its literals
   * must belong to the current level.
   */
  #attach(literals: Int32Array, parents: readonly number[]): number {
    const number = this.#clauses.push({ literals, parents }) - 1;
    // Prefer to watch literals that are not false. If there are not enough,
    // watch the literals that became false most recently.
    const rank = (literal: number) =>
      this.valueOf(literal) < 0 ? this.#level[literal >> 1] : Infinity;
    literals.sort((a, b) => rank(b) === rank(a) ? a - b : rank(b) - rank(a));
    if (literals.length > 1) {
      this.#watches[literals[0]].push(number);
      this.#watches[literals[1]].push(number);
    }
    if (literals.length === 0) this.#emptyClause = number;
    else if (this.valueOf(literals[0]) < 0) this.#learn(number);
    else if (
      this.valueOf(literals[0]) === 0 &&
      (literals.length === 1 || this.valueOf(literals[1]) < 0)
    ) this.#assign(literals[0], number);
    return number;
  }

  /** Derives the empty clause from a clause that is false at level 0. */
  #refute(clause: number): void {
    const parents = new Set([clause]);
    for (const literal of this.#clauses[clause].literals) {
      this.#addReasons(literal >> 1, parents);
    }
    this.#attach(new Int32Array(0), [...parents]);
  }

  #assign(literal: number, reason: number): void {
    const variable = literal >> 1;
    this.#value[variable] = literal % 2 === 0 ? 1 : -1;
    this.#level[variable] = this.#levels.length;
    this.#reason[variable] = reason;
    this.#trail.push(literal);
  }

  #backtrack(level: number): void {
    if (this.#levels.length <= level) return;
    const keep = this.#levels[level];
    while (this.#reported > keep) {
      this.theory?.unassign(this.#trail[--this.#reported]);
    }
    for (const literal of this.#trail.splice(keep)) {
      const variable = literal >> 1;
      this.#phase[variable] = this.#value[variable];
      this.#value[variable] = 0;
      this.#order.reopen(variable);
    }
    this.#levels.length = level;
    this.#propagated = Math.min(this.#propagated, keep);
  }

  /** Runs unit propagation. Returns a conflicting clause, or `NONE`. */
  #propagate(): number {
    while (this.#propagated < this.#trail.length) {
      const falsified = this.#trail[this.#propagated++] ^ 1;
      const watches = this.#watches[falsified];
      let kept = 0;
      for (let i = 0; i < watches.length; i++) {
        const c = watches[i];
        const { literals } = this.#clauses[c];
        this.steps++;
        if (literals[0] === falsified) {
          literals[0] = literals[1];
          literals[1] = falsified;
        }
        const first = this.valueOf(literals[0]);
        let other = first > 0 ? literals.length : 2;
        while (other < literals.length && this.valueOf(literals[other]) < 0) {
          other++;
        }
        if (other < literals.length) {
          literals[1] = literals[other];
          literals[other] = falsified;
          this.#watches[literals[1]].push(c);
          continue;
        }
        watches[kept++] = c;
        if (first > 0) continue;
        if (first === 0) this.#assign(literals[0], c);
        else {
          for (i++; i < watches.length; i++) watches[kept++] = watches[i];
          watches.length = kept;
          return c;
        }
      }
      watches.length = kept;
    }
    return NONE;
  }

  /**
   * Analyzes a conflict and learns the clause at its first unique implication
   * point. Then backjumps to the decision level at which the learned clause
   * becomes a unit clause.
   */
  #learn(conflict: number): void {
    const level = this.#levels.length;
    if (level === 0) return this.#refute(conflict);
    const seen = new Set<number>();
    const parents = new Set([conflict]);
    const learned: number[] = [];
    let open = 0;
    let place = this.#trail.length;
    const see = (clause: number) => {
      for (const literal of this.#clauses[clause].literals) {
        const variable = literal >> 1;
        if (seen.has(variable) || this.valueOf(literal) > 0) continue;
        seen.add(variable);
        if (this.#level[variable] === level) open++;
        else if (this.#level[variable] > 0) learned.push(literal);
        else this.#addReasons(variable, parents);
      }
    };
    see(conflict);
    for (;;) {
      let literal: number;
      do literal = this.#trail[--place]; while (!seen.has(literal >> 1));
      if (--open === 0) {
        learned.push(literal ^ 1);
        break;
      }
      const reason = this.#reason[literal >> 1];
      parents.add(reason);
      see(reason);
    }
    this.#conflicts++;
    this.#backtrack(this.#highestLevel(learned.slice(0, -1)));
    if (this.theory === undefined) this.#order.bump([...seen]);
    this.#attach(Int32Array.from(learned), [...parents]);
  }

  /** Adds to `parents` the clauses that imply a variable's value at level 0. */
  #addReasons(variable: number, parents: Set<number>): void {
    const todo = [variable];
    for (const v of todo) {
      const reason = this.#reason[v];
      if (reason === NONE || parents.has(reason)) continue;
      parents.add(reason);
      for (const literal of this.#clauses[reason].literals) {
        todo.push(literal >> 1);
      }
    }
  }
}

/**
 * The move-to-front queue of variables. The variables involved in the most
 * recent conflicts come first.
 */
class VariableQueue {
  readonly #newer: number[] = [];
  readonly #older: number[] = [];
  /** The time at which each variable was last moved to the front. */
  readonly #moved: number[] = [];
  #first = NONE;
  #moves = 0;
  /**
   * The search cursor. All variables ahead of it in the queue are already
   * assigned.
   */
  #cursor = NONE;

  add(): void {
    const variable = this.#newer.push(NONE) - 1;
    this.#older.push(NONE);
    this.#moved.push(0);
    this.#toFront(variable);
    this.#cursor = variable;
  }

  next(value: readonly number[]): number {
    while (this.#cursor !== NONE && value[this.#cursor] !== 0) {
      this.#cursor = this.#older[this.#cursor];
    }
    return this.#cursor;
  }

  reopen(variable: number): void {
    const isNewer = this.#cursor === NONE ||
      this.#moved[variable] > this.#moved[this.#cursor];
    if (isNewer) this.#cursor = variable;
  }

  /** Moves variables to the front, preserving their relative order. */
  bump(variables: number[]): void {
    variables.sort((a, b) => this.#moved[a] - this.#moved[b]);
    for (const variable of variables) {
      if (this.#first === variable) continue;
      const newer = this.#newer[variable];
      const older = this.#older[variable];
      if (this.#cursor === variable) this.#cursor = newer;
      this.#older[newer] = older;
      if (older !== NONE) this.#newer[older] = newer;
      this.#toFront(variable);
    }
    this.#cursor = this.#first;
  }

  #toFront(variable: number): void {
    this.#moved[variable] = ++this.#moves;
    this.#older[variable] = this.#first;
    this.#newer[variable] = NONE;
    if (this.#first !== NONE) this.#newer[this.#first] = variable;
    this.#first = variable;
  }
}
