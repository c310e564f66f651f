/**
 * Why a log has gaps, two messages in one place, or one in two.
 *
 * @module
 */
import { type Finding } from "../../checkers/findings/finding.ts";
import { type Cause } from "../../checkers/findings/finding.ts";
import { list, say } from "../../checkers/findings/sentence.ts";
import { type Operation, type RunDocument } from "../run/document.ts";
import { answeredBy, requestsFor } from "./asked.ts";
import { storeRequests } from "./store_requests.ts";

/** Adds to the story of a log what happened to those who keep it. */
export function tellLogs(run: RunDocument): (story: Finding) => Finding {
  // Where nodes use a store, nothing shows that the log is in their memory.
  const usesStore = run.messages !== undefined &&
    storeRequests(run.messages).length > 0;
  return (story) => {
    if (story.cause !== undefined) return story;
    const operations = story.steps
      .flatMap(({ operation = -1 }) => run.operations[operation] ?? []);
    const sends = operations.filter(({ f }) => f === "send");
    const cause = story.type === "duplicate"
      ? sends.map((it) => doneTwice(run, it)).find((it) => it !== undefined)
      : usesStore
      ? undefined
      : forgotten(run, operations, sends) ?? eachItsOwn(run, sends);
    return { ...story, cause };
  };
}

/** Who keeps the log was killed meanwhile. */
function forgotten(
  run: RunDocument,
  operations: readonly Operation[],
  sends: readonly Operation[],
): Cause | undefined {
  const keepers = new Set(sends.map((it) => answeredBy(run, it)));
  const from = Math.min(...operations.map(({ start }) => start));
  const to = Math.max(...operations.map(({ start, end = start }) => end));
  const kill = run.faults.find(({ kind, nodes, start }) =>
    kind === "kill" && from <= start && start <= to &&
    nodes.some((node) => keepers.has(node))
  );
  const keeper = kill?.nodes.find((node) => keepers.has(node));
  return keeper === undefined ? undefined : {
    type: "forgotten",
    text:
      say`${keeper} keeps the log in its memory. It was killed, forgot the log, and began a new one.`,
    lesson: "kafka/2_one_node_for_all",
  };
}

/** Nodes that ask nobody gave out the same place. */
function eachItsOwn(
  run: RunDocument,
  sends: readonly Operation[],
): Cause | undefined {
  const keepers = [...new Set(sends.map((it) => answeredBy(run, it)))];
  return keepers.length < 2 ? undefined : {
    type: "same-everywhere",
    text: say`${
      list(keepers.toSorted())
    } each keep a log of their own, and count for themselves.`,
    lesson: "kafka/1_each_its_own",
  };
}

/** What a node asked another one for came more than once, and was done so. */
function doneTwice(run: RunDocument, send: Operation): Cause | undefined {
  const { messages } = run;
  if (messages === undefined) return undefined;
  const { names, from, to, bodies, duplicates } = messages;
  const requests = requestsFor(run, send);
  const copied = requests.find((i) =>
    duplicates.some(({ message }) => message === i)
  );
  const seen = new Set<string>();
  const again = requests.find((i) => {
    const what = `${to[i]} ${bodies[i].replace(/"msg_id":\d+,?/, "")}`;
    return seen.size === seen.add(what).size;
  });
  const request = copied ?? again;
  if (request === undefined) return undefined;
  const [asks, asked] = [names[from[request]], names[to[request]]];
  return {
    type: "done-twice",
    text: request === copied
      ? say`The network brought ${asks}'s request to ${asked} twice, and ${asked} did it twice.`
      : say`${asks} asked ${asked} again, as no answer had come, and ${asked} did it twice.`,
    lesson: "kafka/4_one_log_of_all",
  };
}
