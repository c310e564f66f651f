/**
 * What a run came to.
 *
 * @module
 */
import { isObject } from "../../lib/shapes.ts";
import { type Finding } from "../../checkers/findings/finding.ts";
import { type LoggedProblem } from "../../checkers/run/logged.ts";
import { type NetStats } from "../cluster/network/journal.ts";
import {
  anomalyTypes,
  type CheckResult,
  type MaelstromVerdict,
  type Quantiles,
  type Validity,
} from "../../checkers/result.ts";

import { type Story } from "../../checkers/findings/stories.ts";

/** What a run came to. */
export interface TestResult {
  readonly valid: Validity;
  /** Set if it was asked for. */
  readonly asMaelstrom?: MaelstromVerdict;
  readonly seed: string;
  /**
   * Set if it was interrupted, or never began: its checkers lack what would have
   * been read at its end, so what they say of it is not told.
   */
  readonly isUnfinished?: true;
  readonly stats: CheckResult;
  readonly availability: CheckResult;
  readonly net: Record<"all" | "clients" | "servers", NetStats>;
  readonly workload: CheckResult;
  /** Of operations that ended ok, in ms, by quantile: 0, 0.5, 0.95, 0.99, 1. */
  readonly latencies: Quantiles;
  /** Operations invoked by clients. */
  readonly operations: number;
  /** How many faults of each kind there were, in words. */
  readonly faultCounts: readonly string[];
  /** The problems that were found, most important first. */
  readonly findings: readonly Finding[];
  /** The details of the findings, one paragraph each. */
  readonly explanation: readonly string[];
  /** The readable parts of the findings. */
  readonly stories?: readonly Story[];
  /** How many operations did not succeed and why, as lines for a person. */
  readonly failures: readonly string[];
  /** What is odd, but allowed. */
  readonly notes: readonly string[];
  /** The exceptions and refused messages in the nodes' logs, if there are any. */
  readonly logged?: readonly LoggedProblem[];
  readonly storePath: string;
}

/** What is odd in a run, but allowed: each a sentence. */
export function notesOf(
  { workload, notes, isUnfinished }: TestResult,
): string[] {
  const allowed = isUnfinished ? [] : workload.notes ?? [];
  return [...allowed.map((note) => note.split("\n")[0]), ...notes];
}

/**
 * What kinds of anomaly a run has: two failures alike share one.
 *
 * @param typesOf which of those that a result has
 */
export function kindsOf(
  { valid, workload, availability }: TestResult,
  typesOf = anomalyTypes,
): string[] {
  if (valid === true) return [];
  const kinds = [workload, availability].flatMap((it) => typesOf(it));
  if (kinds.length > 0) return kinds;
  return [valid === "unknown" ? "unknown" : "error"];
}

/** Returns the types of operation that succeeded at least once in a run. */
export function succeededIn({ stats }: TestResult): string[] {
  const byF = stats.details?.byF;
  return Object.entries(isObject(byF) ? byF : {})
    .filter(([, counts]) => isObject(counts) && counts.okCount !== 0)
    .map(([name]) => name);
}
