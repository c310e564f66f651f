/**
 * Why transactions fit in no order: one of them was sent twice.
 *
 * @module
 */
import { type Finding } from "../../checkers/findings/finding.ts";
import { say } from "../../checkers/findings/sentence.ts";
import {
  ARRIVED,
  type Messages,
  type Operation,
  type RunDocument,
} from "../run/document.ts";
import { requestsFor } from "./asked.ts";
import { parseBody } from "./store_requests.ts";

/** Adds to a story that one of its transactions was passed on twice. */
export function tellTransactions(
  run: RunDocument,
): (story: Finding) => Finding {
  return (story) => {
    if (story.cause !== undefined) return story;
    const repeats = story.steps
      .flatMap(({ operation = -1 }) => run.operations[operation] ?? [])
      .flatMap((it) => repeatOf(run, it) ?? []);
    const repeat = repeats.find((it) => it.answersDiffer) ?? repeats.at(0);
    if (repeat === undefined) return story;
    const { transaction, asks, asked, answersDiffer } = repeat;
    const sent =
      `The transaction ${transaction} was sent twice from ${asks} to ${asked}`;
    // Who remembers its requests answers twice, too, but the same.
    if (answersDiffer) {
      const text = say`${sent}, which did it twice: its two answers differ.`;
      return { ...story, cause: { type: "done-twice", text } };
    }
    const remark = say`${sent}. Unless ${asked} noticed that, it wrote twice.`;
    return { ...story, remarks: [remark, ...story.remarks ?? []] };
  };
}

/** A transaction that a node got, and answered, more than once. */
interface Repeat {
  /** As JSON. */
  readonly transaction: string;
  readonly asks: string;
  readonly asked: string;
  readonly answersDiffer: boolean;
}

function repeatOf(run: RunDocument, operation: Operation): Repeat | undefined {
  const { messages } = run;
  const { value, node: asks = "" } = operation;
  if (messages === undefined || !Array.isArray(value)) return undefined;
  // Each value is written once, so a write tells whose message it is.
  const write: unknown = value.find((it) => Array.isArray(it) && it[0] !== "r");
  if (write === undefined) return undefined;
  const { names, to, bodies, fate } = messages;
  const transaction = JSON.stringify(value);
  const requests = requestsFor(run, operation)
    .filter((i) => fate[i] === ARRIVED && bodies[i].includes(transaction));
  for (const [asked, all] of Map.groupBy(requests, (i) => names[to[i]])) {
    const answers = answersTo(messages, all).filter((it) =>
      it.includes(JSON.stringify(write))
    );
    if (answers.length < 2) continue;
    return {
      transaction,
      asks,
      asked,
      answersDiffer: new Set(answers).size > 1,
    };
  }
  return undefined;
}

/** What one node answered to another one's requests, as JSON without ids. */
function answersTo(
  { count, from, to, bodies }: Messages,
  requests: readonly number[],
): string[] {
  const [first] = requests;
  const ids = new Set(requests.map((i) => parseBody(bodies[i]).msg_id));
  const answers: string[] = [];
  for (let i = first; i < count; i++) {
    if (from[i] !== to[first] || to[i] !== from[first]) continue;
    const { in_reply_to: id, msg_id: _, ...answer } = parseBody(bodies[i]);
    if (id !== undefined && ids.has(id)) answers.push(JSON.stringify(answer));
  }
  return answers;
}
