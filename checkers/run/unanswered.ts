/**
 * Why requests were refused, or never answered, as a person would say it.
 *
 * @module
 */
import { ErrorCode } from "../../lib/errors.ts";
import { faultPeriods, meanwhile } from "./faults.ts";
import { codeOf, errorWords, isTimeout } from "./failures.ts";
import { type History, type Pair, pairs } from "../history.ts";
import { type Cause } from "../findings/finding.ts";
import { list, say, type Sentence } from "../findings/sentence.ts";
import { type Story } from "../findings/stories.ts";

/** The most frequent of the ways in which requests did not succeed. */
interface Way {
  readonly code: number | undefined;
  readonly requests: readonly Pair[];
}

function mostFrequent(failed: readonly Pair[]): Way | undefined {
  const ways = Map.groupBy(
    failed,
    ({ complete }) => complete && codeOf(complete),
  );
  const [first] = [...ways].toSorted(([, a], [, b]) => b.length - a.length);
  return first && { code: first[0], requests: first[1] };
}

/** Names of requests as they are sent: `send` and `poll`. */
const named = (fs: Iterable<string>): Sentence =>
  list([...new Set(fs)].map((f) => `\`${f}\``));

const HANDLED = "Does the node have a handler for that, and does each answer " +
  "end with a line break?";

function causeOf({ code, requests }: Way, history: History): Cause {
  const types = named(requests.map(({ invoke }) => invoke.f));
  const nodes = list(
    [...new Set(requests.flatMap(({ invoke }) => invoke.node ?? []))]
      .toSorted().slice(0, 5),
  );
  if (code === ErrorCode.notSupported) {
    return {
      type: "not-understood",
      text: say`${nodes} said that ${types} is not supported: add a handler.`,
    };
  }
  const [{ invoke, complete }] = requests;
  const isAnswered = history.some(({ f, type }) =>
    f === invoke.f && type === "ok"
  );
  if (code === ErrorCode.timeout && !isAnswered) {
    return {
      type: "no-answer",
      text: say`Nobody answered ${types} in time. ${HANDLED}`,
    };
  }
  const then = meanwhile(
    faultPeriods(history),
    complete === undefined ? [invoke] : [invoke, complete],
  );
  return then !== "" ? { type: "during-a-fault", text: say`${then}` } : {
    type: "refused",
    text: say`Most often the answer was: ${
      complete === undefined ? "none" : errorWords(complete)
    }.`,
  };
}

const step = ({ invoke, complete }: Pair): Story["steps"][number] => ({
  at: (complete ?? invoke).time / 1e6,
  text: say`A client asked ${invoke.node ?? "a node"} for \`${invoke.f}\`: ${
    complete === undefined ? "no answer" : errorWords(complete)
  }.`,
  operation: invoke.index,
});

/**
 * Tells that no request of some kinds succeeded.
 *
 * @param never their names
 * @param exactly the finding's own words, for each of them
 */
export function tellNever(
  history: History,
  never: readonly string[],
  exactly: readonly string[],
): Story[] {
  const all = pairs(history);
  const isTotal = all.every(({ complete }) => complete?.type !== "ok");
  const isSilent = all.every(({ complete }) =>
    !complete || isTimeout(complete)
  );
  return never.map((f, i): Story => {
    const asked = all.filter(({ invoke }) => invoke.f === f);
    const way = mostFrequent(isTotal ? all : asked);
    return {
      type: "never-ok",
      headline: isSilent
        ? say`No request was answered`
        : isTotal
        ? say`No request succeeded`
        : say`Not one \`${f}\` succeeded`,
      steps: asked.slice(0, 1).map(step),
      ...way && { cause: causeOf(way, history) },
      exactly: exactly[i],
    };
  });
}

/** Tells that more requests failed than may. */
export function tellUnavailable(history: History, exactly: string): Story {
  const all = pairs(history);
  const failed = all.filter(({ complete }) => complete?.type !== "ok");
  const told = failed.filter(({ complete }) => complete?.error !== undefined);
  const way = mostFrequent(told);
  return {
    type: "unavailable",
    headline: say`${failed.length} of ${all.length} requests failed`,
    steps: told.slice(0, 1).map(step),
    ...way && { cause: causeOf(way, history) },
    exactly,
  };
}
