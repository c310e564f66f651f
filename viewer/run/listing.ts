/**
 * Runs in a list: what the lab's server tells its page.
 *
 * @module
 */
import { type Sentence } from "../../checkers/findings/sentence.ts";
import { type Validity } from "../../checkers/result.ts";
import { type Forgiven } from "./document.ts";

/** A run as a line of the list. */
export interface ListedRun {
  /** Its folder below the store: `echo/2026-11-25T030000.000Z-17`. */
  readonly id: string;
  readonly workload: string;
  /** When it began, as an ISO 8601 date, if its folder says so. */
  readonly date?: string;
  /** Absent: there is no verdict, and {@linkcode told} says why. */
  readonly valid?: Validity;
  readonly forgiven?: Forgiven;
  /** `under way`; `damaged`; `unread`: there was no time yet. */
  readonly state: "judged" | "under way" | "damaged" | "unread";
  /** Who wrote it. */
  readonly author: "workbench" | "jepsen";
  /** How many; absent if that is not known. */
  readonly nodes?: number;
  readonly seed?: string;
  /** The kinds of fault that were injected, separated by commas. */
  readonly nemesis?: string;
  /** The same kinds as a list. */
  readonly faults?: readonly string[];
  /** Other trouble: `5 messages in 100 get lost`. */
  readonly mishaps?: readonly string[];
  readonly msgsPerOp?: number;
  /** Of operations in ms; for broadcast, until a value was on all nodes. */
  readonly median?: number;
  readonly max?: number;
  /** The first problem, as plain text. */
  readonly told?: string;
  /** The headline of the first finding. */
  readonly headline?: Sentence;
  /** The file that the nodes ran. */
  readonly program?: string;
}

/** How much somebody lacked over time, for a small picture of a run. */
export interface Signature {
  readonly mood?: "good" | "bad";
  /** From 0 to 1, at even distances in time. */
  readonly heights: readonly number[];
}

/** All runs, newest first. */
export interface Listing {
  /** Where they are, for people. */
  readonly store: string;
  readonly runs: readonly ListedRun[];
}
