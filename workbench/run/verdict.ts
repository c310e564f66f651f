/**
 * The verdict on a run, and its figures.
 *
 * @module
 */
import { type Draft } from "../../checkers/findings/finding.ts";
import { findingsOf } from "../../checkers/findings/from_prose.ts";
import { reported } from "../../checkers/findings/stories.ts";
import { textDraft } from "../../checkers/findings/build.ts";
import {
  asMaelstrom,
  type CheckResult,
  combine,
  type Validity,
  withStricterFindings,
} from "../../checkers/result.ts";
import { type Broken } from "../cluster/invariants/invariants.ts";
import { checkAvailability } from "../../checkers/run/availability.ts";
import { countFaults } from "../../checkers/run/faults.ts";
import { latenciesOf } from "../../checkers/run/latencies.ts";
import { isTimeout, summarizeFailures } from "../../checkers/run/failures.ts";
import { checkRecovery } from "../../checkers/run/recovery.ts";
import { checkStats } from "../../checkers/run/stats.ts";
import { Interrupted, type Outcome, type Stop } from "./lifecycle.ts";
import { tellMildPartitions } from "./mild_partitions.ts";
import { pairs } from "../../checkers/history.ts";
import { type RunOptions } from "../cluster/run_options.ts";
import { type TestResult } from "../store/test_result.ts";

/** The verdict on what happened. */
export function judge(
  options: RunOptions,
  outcome: Outcome,
  storePath: string,
): TestResult {
  const { history, journal, spec, knowledge, error, broken = [] } = outcome;
  const stats = checkStats(history, { neverOk: spec.neverOk });
  const availability = checkAvailability(history, options.availability);
  const workload = combine(
    ...broken.map(resultOf),
    spec.check(history, knowledge),
    checkRecovery(history, options.recoversWithin, spec.neverOk),
  );
  const operations = pairs(history);
  const faultCounts = countFaults(history);
  // Where nothing succeeded, why comes first.
  const results = stats.details?.okCount === 0
    ? [stats, availability, workload]
    : [workload, availability, stats];
  const all = combine(...results);
  const malformed = history
    .filter((op) => `${op.error}`.startsWith("MalformedReply"))
    .slice(0, 1)
    .map((op) => textDraft("malformed-reply", `${op.error}`));
  // Next to what is proven wrong, a reply of another shape is a detail.
  const isProven = (all.anomalies ?? []).length > 0;
  const verdict = (valid: Validity) =>
    error === undefined ? valid : error instanceof Interrupted && "unknown";
  const maelstroms = asMaelstrom([all]);
  const valid = verdict(all.valid);
  const { causes, late, notes } = oddities(outcome, valid);
  // A run without its end lacks what would have been read there, and of one
  // without a beginning there is nothing to say but why.
  const isUnfinished = error instanceof Interrupted ||
    error !== undefined && history.length === 0;
  return {
    valid,
    ...(options.asMaelstrom && {
      asMaelstrom: { ...maelstroms, valid: verdict(maelstroms.valid) },
    }),
    seed: options.seed,
    ...isUnfinished && { isUnfinished },
    stats,
    availability,
    net: journal.stats(operations.length),
    workload,
    latencies: latenciesOf(history),
    operations: operations.length,
    faultCounts,
    ...reported([
      ...(error === undefined ? [] : [textDraft("error", error.message)]),
      ...isProven ? [] : malformed,
      ...causes,
      ...isUnfinished ? [] : findingsOf(all),
      ...isProven ? malformed : [],
      ...late,
    ]),
    failures: summarizeFailures(history, spec.neverOk),
    notes: [
      ...outcome.inVain.length > 0
        ? outcome.inVain
        : withoutFaults(options, faultCounts),
      ...valid === true ? tellMildPartitions(history, options) : [],
      ...told(outcome.stops),
      ...notes,
    ],
    storePath,
  };
}

/** A run that ends before the first fault says nothing of faults. */
function withoutFaults(
  { nemesis, nemesisInterval, timeLimit, keepFaults }: RunOptions,
  faultCounts: readonly string[],
): readonly string[] {
  const isAsked = nemesis.length > 0 && keepFaults === undefined;
  if (!isAsked || faultCounts.length > 0) return [];
  return [
    `No fault happened, though --nemesis ${nemesis.join()} asks for some: ` +
    `they come every ${nemesisInterval} s or so (--nemesis-interval), and the ` +
    `run's time was ${timeLimit} s.`,
  ];
}

/** Maelstrom does not see what nodes know. */
function resultOf({ kind, at, text }: Broken): CheckResult {
  const told = `At ${(at / 1000).toFixed(3)} s: ${text}`;
  const type = `invariant-${kind}`;
  return withStricterFindings(
    { valid: true },
    { type, count: 1, explanation: [told] },
    "the state of the nodes",
    [textDraft(type, told)],
  );
}

/** More kinds of stops than this are a number. */
const MAX_STOPS = 10;

const more = (times: number) =>
  times === 1 ? "once more" : `${times} more times`;

/** A disk that is damaged stops its node whenever this is started again. */
function told(stops: readonly Stop[]): readonly string[] {
  const kinds = Map.groupBy(stops, ({ why }) => why).values().toArray();
  const texts = kinds.map(([{ at, why }, ...again]) => {
    const when = `at ${(at / 1000).toFixed(3)} s`;
    const often = again.length === 0 ? "" : `, and ${more(again.length)}`;
    return `A node has stopped, ${when}${often}. ${why}.`;
  });
  const left = kinds.slice(MAX_STOPS).flat().length;
  return left === 0
    ? texts
    : [...texts.slice(0, MAX_STOPS), `So it was ${more(left)}.`];
}

/**
 * What is odd about nodes' output: where requests were not answered, it is the
 * likely cause, else only a note, since Maelstrom allows it.
 */
function oddities(
  { history, unexpected, unheard, error }: Outcome,
  valid: Validity,
): { causes: Draft[]; late: Draft[]; notes: string[] } {
  const explains = valid !== true &&
    (error !== undefined || history.some(isTimeout));
  const wrong = unexpected.describe(["unaddressed", "misshapen", "unasked"]);
  const twice = unexpected.describe(["twice"]);
  if (!explains) return { causes: [], late: [], notes: [...wrong, ...twice] };
  return {
    // With an error, what the nodes printed is part of it.
    causes: [
      ...(error === undefined ? unheard : [])
        .map((text) => textDraft("unterminated-line", text)),
      ...wrong.map((text) => textDraft("unexpected-reply", text)),
    ],
    late: unexpected.describe(["late"])
      .map((text) => textDraft("late-reply", text)),
    notes: twice,
  };
}
