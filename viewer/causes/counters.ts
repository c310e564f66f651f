/**
 * Why a counter's sum is wrong: what its nodes asked of their store.
 *
 * @module
 */
import { type Finding } from "../../checkers/findings/finding.ts";
import { type Cause } from "../../checkers/findings/finding.ts";
import { say, token } from "../../checkers/findings/sentence.ts";
import { type Operation, type RunDocument } from "../run/document.ts";
import { type StoreRequest, storeRequests } from "./store_requests.ts";

/** Adds what the messages prove to the story of a wrong sum. */
export function tellCounters(run: RunDocument): (story: Finding) => Finding {
  const { messages, operations } = run;
  if (messages === undefined) return (story) => story;
  const requests = storeRequests(messages);
  const sum = operations.reduce(
    (sum, { f, type, value }) =>
      f === "add" && type === "ok" ? sum + Number(value) : sum,
    0,
  );
  return (story) => {
    const read = story.steps.map(({ operation = -1 }) => operations[operation])
      .find((it) => it?.f === "read");
    const cause = read && causeOf(read, sum, requests);
    return cause === undefined ? story : { ...story, cause };
  };
}

function causeOf(
  { node, result, start, end = start }: Operation,
  sum: number,
  requests: readonly StoreRequest[],
): Cause | undefined {
  const before = requests.filter(({ at }) => at <= end);
  if (Number(result) > sum) return doneTwice(before);
  return overtaken(before) ?? lostUpdate(before) ??
    oldAnswer(before, node, start);
}

/** The store told the node what was no longer so. */
function oldAnswer(
  requests: readonly StoreRequest[],
  node: string | undefined,
  start: number,
): Cause | undefined {
  for (const read of requests.toReversed()) {
    if (read.at < start) return undefined;
    if (read.type !== "read" || read.node !== node) continue;
    const newest = requests.findLast((it) =>
      it.type !== "read" && it.store === read.store && it.key === read.key &&
      it.at < read.at
    );
    if (newest === undefined || newest.value === read.value) continue;
    return {
      type: "old-answer",
      text: say`${read.store} told ${read.node} ${
        token(read.value)
      }, though ${newest.node} had made it ${
        token(newest.value)
      } before. This store may give old answers.`,
      lesson: "counter/2_compare_and_set",
    };
  }
  return undefined;
}

/** Two nodes read the same, and each wrote what it made of it. */
function lostUpdate(requests: readonly StoreRequest[]): Cause | undefined {
  for (const [i, write] of requests.entries()) {
    if (write.type !== "write") continue;
    const earlier = requests.slice(0, i);
    const read = earlier.findLast((it) =>
      it.type === "read" && it.node === write.node && it.key === write.key
    );
    if (read === undefined) continue;
    const between = earlier.find((it) =>
      it.type !== "read" && it.node !== write.node && it.key === write.key &&
      it.at > read.at
    );
    if (between === undefined) continue;
    return {
      type: "lost-update",
      text: say`${write.node} read ${token(read.value)}. Before it wrote ${
        token(write.value)
      }, ${between.node} wrote ${
        token(between.value)
      }, and that is overwritten: a lost update.`,
      lesson: "counter/1_read_then_write",
    };
  }
  return undefined;
}

/** Of two writes of a node the older one came last, and stayed. */
function overtaken(requests: readonly StoreRequest[]): Cause | undefined {
  const latest = new Map<string, StoreRequest>();
  for (const write of requests) {
    const { store, node, key, value, asked } = write;
    const isRead = requests.some((it) =>
      it.type === "read" && it.key === key && it.node !== node
    );
    if (write.type !== "write" || !isRead) continue;
    const name = `${store} ${node} ${key}`;
    const before = latest.get(name);
    if (before !== undefined && asked < before.asked) {
      return {
        type: "overtaken",
        text: say`${node} wrote ${token(value)}, then ${
          token(before.value)
        }. The older message came last, and its value stayed.`,
        lesson: "counter/4_one_key_each",
      };
    }
    latest.set(name, write);
  }
  return undefined;
}

/** A change whose answer got lost was made once more. */
function doneTwice(requests: readonly StoreRequest[]): Cause | undefined {
  for (const [i, first] of requests.entries()) {
    if (first.type === "read" || first.isHeard) continue;
    const again = requests.slice(i + 1).find((it) =>
      it.type === first.type && it.node === first.node && it.key === first.key
    );
    if (again === undefined) continue;
    return {
      type: "done-twice",
      text:
        say`${first.store} had done what ${first.node} asked for. Its answer got lost, and ${first.node} did the same once more.`,
      lesson: "counter/3_write_before_read",
    };
  }
  return undefined;
}
