/**
 * Determines which input a node derives its IDs from.
 *
 * @module
 */
import { type Cause, say, type Sentence } from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../../run/document.ts";
import { type Issue } from "../issuer.ts";
import { JournalView, type Message } from "../journal_view.ts";

/** A part of a request that may determine the ID. */
interface Input {
  readonly type: string;
  readonly of: (request: Message) => unknown;
  readonly name: string;
  /**
   * A sentence that explains why different requests can have the same value for
   * this input.
   */
  readonly reason: string;
}

const INPUTS: readonly Input[] = [
  {
    type: "id-from-msg-id",
    of: ({ body }) => body.msg_id,
    name: "the request's `msg_id`",
    reason: "Each client numbers its own requests, so `msg_id`s repeat.",
  },
  {
    type: "id-from-client",
    of: ({ from }) => from,
    name: "the requesting client",
    reason: "Each client sends many requests.",
  },
];

/** The minimum number of repetitions needed to rule out a coincidence. */
const MIN_REPEATS = 3;
/** The intervals in ms at which coarse clocks advance. */
const COARSE_TICKS: readonly number[] = [10, 100, 1000];
/**
 * The maximum assumed delay between a node reading its clock and the request
 * completing, in ms.
 */
const CLOCK_SLACK = 5;

const ADVICE =
  "Combine the node's name with a counter that is incremented for every ID.";

/**
 * Returns the number formed by the longest run of digits in an ID. If several
 * runs are equally long, the last run is used.
 */
export function numberIn(id: Operation["result"]): number {
  const runs: readonly string[] = JSON.stringify(id ?? null).match(/\d+/g) ??
    [];
  const longest = runs.toSorted((a, b) => a.length - b.length).at(-1);
  return Number(longest);
}

function idOf({ operation }: Issue): string {
  return JSON.stringify(operation.result);
}

/**
 * Finds the input that determines a node's IDs.
 *
 * @param issues all IDs that the node issued, in order
 */
export function determiningInput(
  run: RunDocument,
  node: string,
  issues: readonly Issue[],
): Cause | undefined {
  const distinct = new Set(issues.map(idOf)).size;
  if (issues.length - distinct < MIN_REPEATS) return undefined;
  const cause = (type: string, text: Sentence): Cause => ({
    type,
    text: say`${text} ${ADVICE}`,
    facts: issues.flatMap(({ facts }) => facts),
  });
  if (distinct === 1) {
    return cause(
      "id-constant",
      say`${node} returned the same ID for all ${issues.length} requests.`,
    );
  }
  const input = INPUTS.find((input) => determines(run, input, issues));
  if (input !== undefined) {
    return cause(
      input.type,
      say`${node}'s IDs depend only on ${input.name}, in all ${issues.length} requests. ${input.reason}`,
    );
  }
  const tick = COARSE_TICKS.find((tick) => advancesEvery(tick, issues));
  if (tick !== undefined) {
    return cause(
      "same-tick",
      say`${node}'s IDs follow a clock that advances only every ${tick} ms, so requests within one tick get the same ID.`,
    );
  }
  const wraps = distinct >= MIN_REPEATS && issues.length >= 2 * distinct &&
    issues.slice(distinct).every((issue, i) => idOf(issue) === idOf(issues[i]));
  return wraps
    ? cause(
      "id-wraps",
      say`${node}'s IDs start over after every ${distinct} requests.`,
    )
    : undefined;
}

/**
 * Returns whether equal inputs always produce equal IDs and different inputs
 * always produce different IDs.
 */
function determines(
  run: RunDocument,
  input: Input,
  issues: readonly Issue[],
): boolean {
  const journal = JournalView.of(run);
  const ids = new Map<unknown, string>();
  return issues.every((issue) => {
    const request = journal.clientRequest(issue.operation);
    return request !== undefined &&
      ids.getOrInsert(input.of(request), idOf(issue)) === idOf(issue);
  }) && new Set(ids.values()).size === ids.size;
}

/** Returns whether the number in the IDs counts intervals of `tick` ms. */
function advancesEvery(tick: number, issues: readonly Issue[]): boolean {
  const numbers = issues.map(({ operation }) => numberIn(operation.result));
  let earliest = -Infinity;
  let latest = Infinity;
  // If the IDs follow a clock, each ID implies a range of times at which the
  // first ID's tick began. All these ranges must overlap.
  for (const [i, { start, end }] of issues.entries()) {
    const elapsed = (numbers[i] - numbers[0]) * tick;
    earliest = Math.max(earliest, start - elapsed - tick);
    latest = Math.min(latest, end - elapsed);
  }
  return new Set(numbers).size >= MIN_REPEATS &&
    earliest <= latest + CLOCK_SLACK;
}

/**
 * The minimum fraction of IDs that must be smaller than the preceding ID for
 * the IDs to look random. IDs from a counter or a clock normally increase.
 */
const MIN_DESCENTS = 0.3;
/** The minimum number of IDs needed to draw conclusions from their order. */
const MIN_IDS = 15;

/**
 * Describes IDs that look random. This is only a hint, because a journal cannot
 * prove randomness.
 */
export function describeScatter(
  node: string,
  issues: readonly Issue[],
): Sentence | undefined {
  const numbers = issues.map(({ operation }) => numberIn(operation.result));
  const descents =
    issues.slice(1).filter((issue, i) =>
      idOf(issue).localeCompare(idOf(issues[i]), "en", { numeric: true }) < 0
    ).length;
  if (issues.length < MIN_IDS || descents < MIN_DESCENTS * issues.length) {
    return undefined;
  }
  const shapes = new Set(
    issues.map((issue) => idOf(issue).replace(/\d+/g, "")),
  );
  const largest = numbers.reduce((a, b) => Math.max(a, b));
  const range = shapes.size === 1 && Number.isSafeInteger(largest)
    ? `, with numbers up to ${largest}`
    : "";
  return say`${node}'s ${issues.length} IDs look random${range}. Random IDs collide unless their range is huge, so use 128 random bits, or combine the node's name with a counter.`;
}
