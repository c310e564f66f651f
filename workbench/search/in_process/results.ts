/**
 * The outcomes of `fuzz` and `simulate`.
 *
 * @module
 */
import type { Explanation } from "@glomers/analysis/explanation";
import type { Finding } from "@glomers/checkers/findings";
import type { RunFigures, TestResult } from "@glomers/cluster";
import type { SearchNotes, Totals } from "../fuzz/search_result.ts";
import type { Reach } from "../reach.ts";
import type { SimulateOptions } from "./option_types.ts";

// The manual documents these fields with the commands' `--json`.

/** @ignore */
type SearchFields = Readonly<Totals> & SearchNotes;
/** @ignore */
type RunFields =
  & Pick<
    TestResult,
    "operations" | "net" | "notes" | "missingFaults" | "asMaelstrom"
  >
  & Pick<Totals, "uncaughtExceptions" | keyof Reach>
  & {
    /** The figures. In a run without operations, `msgsPerOp` is NaN. */
    readonly figures: RunFigures & { readonly msgsPerOp: number };
  };

/** The totals and the notes of a search without a failure. */
export type FuzzResult = SearchFields;

/** The figures, the counts of messages and the notes of a valid run. */
export type RunResult = RunFields & { readonly seed: string };

/**
 * The facts that the message of a {@linkcode SimulationError} describes.
 *
 * @ignore
 */
interface Failure {
  readonly valid: false | "unknown";
  /** The types of anomaly. */
  readonly kinds: readonly string[];
  readonly findings: readonly Finding[];
  /** The faults, messages and changes that lead to the failure. */
  readonly path?: Explanation;
  /** The options with which `simulate` repeats the smallest failing run. */
  readonly replay?: SimulateOptions;
  /** The file of the saved failure, if there is one. */
  readonly savedAs?: string;
}

/**
 * The error for a verdict that is invalid or unknown.
 *
 * @example
 * ```ts
 * import assert from "node:assert/strict";
 * import { simulate, SimulationError } from "glomers/testing";
 *
 * const withoutHandlers = simulate(() => {}, { workload: "echo" });
 * await assert.rejects(withoutHandlers, SimulationError);
 * ```
 */
export class SimulationError extends Error {
  /** The name that a test runner prints. */
  override readonly name: string = "SimulationError";
  // A test runner would print a public field in full.
  readonly #failure: Failure;

  /** @internal Creates the error. */
  constructor(message: string, failure: Failure) {
    super(message);
    this.#failure = failure;
  }

  /** The content of the message, as data. */
  get failure(): Failure {
    return this.#failure;
  }
}
