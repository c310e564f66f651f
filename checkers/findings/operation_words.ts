/**
 * What operations did, as a person would say it.
 *
 * @module
 */
import { isRefused, saysTimeout } from "../run/failures.ts";
import { type History, type Op, type Pair } from "../history.ts";
import { valueAtKey } from "../util/keyed.ts";
import { countLeading } from "../util/count_leading.ts";
import { sameJson } from "../util/json.ts";
import { list, say, type Sentence } from "./sentence.ts";
import {
  type Focus,
  isTransaction,
  tellTransaction,
} from "./transaction_words.ts";
import { actor, capital, drawn, isNothing, nameOf } from "./words.ts";

/**
 * The operation to which an event belongs.
 *
 * @param index as the event says it: the history may be a part of a longer one
 */
export function operationAt(history: History, index: number): Pair | undefined {
  const at = countLeading(history.length, (i) => history[i].index < index);
  const op = history.at(at);
  if (op?.index !== index) return undefined;
  const isBegin = op.type === "invoke";
  const step = isBegin ? 1 : -1;
  for (let i = at + step; i >= 0 && i < history.length; i += step) {
    const other = history[i];
    if (other.process !== op.process) continue;
    if (isBegin === (other.type === "invoke")) break;
    return isBegin
      ? { invoke: op, complete: other }
      : { invoke: other, complete: op };
  }
  return { invoke: op };
}

/** Such as `Process 3 wrote 2 to x, recorded as failed`. */
export function tellOperation(operation: Pair, focus: Focus): Sentence {
  const { invoke } = operation;
  return say`${capital(actor(invoke))} ${deedOf(operation, focus)}${
    outcome(operation)
  }.`;
}

/** How it ended, if not well. */
export function outcome({ complete }: Pair): string {
  if (complete?.type === "ok") return "";
  if (complete?.f === "read" && isRefused(complete)) return "";
  if (complete?.type !== "fail") return ", and nobody knows whether it worked";
  return saysTimeout(complete)
    ? ", recorded as failed by a timeout"
    : isRefused(complete)
    ? ", which was refused"
    : ", recorded as failed";
}

/** Such as `wrote 2`. */
export function deedOf({ invoke, complete }: Pair, focus: Focus): Sentence {
  const { f } = invoke;
  const at = (op: Op) =>
    focus.key === undefined ? op.value : valueAtKey(op, focus.key);
  const asked = at(invoke);
  const answer = complete?.type === "ok" ? at(complete) : undefined;
  if (isTransaction(invoke.value)) {
    const value = complete?.type === "ok" ? complete.value : invoke.value;
    return tellTransaction(isTransaction(value) ? value : invoke.value, focus);
  }
  const known = verbs[f];
  if (known !== undefined) return known(asked, answer, focus);
  const request = isNothing(asked) ? f : say`${f} ${drawn(asked)}`;
  return isNothing(answer) || sameJson(answer, asked ?? null)
    ? say`did ${request}`
    : say`got ${drawn(answer)} from ${request}`;
}

type Verb = (asked: unknown, answer: unknown, focus: Focus) => Sentence;

const put = (verb: string): Verb => (asked) => say`${verb} ${drawn(asked)}`;
const saw: Verb = (_, answer, { values }) => found(answer, values);
const take: Verb = (_, answer) =>
  isNothing(answer) ? say`took nothing out` : say`took ${drawn(answer)} out`;

const verbs: Readonly<Partial<Record<string, Verb>>> = {
  read: saw,
  get: saw,
  "read-init": saw,
  write: put("wrote"),
  put: put("wrote"),
  append: put("appended"),
  add: put("added"),
  broadcast: put("sent"),
  enqueue: put("enqueued"),
  push: put("pushed"),
  dequeue: take,
  pop: take,
  assign: (_, __, { key }) => wantsToPoll(key),
  subscribe: (_, __, { key }) => wantsToPoll(key),
  drain: (_, answer) =>
    isNothing(answer)
      ? say`took all that was left, which was nothing`
      : say`took all that was left: ${drawn(answer)}`,
  insert: put("inserted"),
  generate: (_, answer) => say`got the id ${drawn(answer)}`,
  acquire: () => say`took the lock`,
  release: () => say`released the lock`,
  echo: (asked, answer) =>
    isNothing(answer)
      ? say`sent ${drawn(asked)}`
      : say`sent ${drawn(asked)}, and got ${drawn(answer)}`,
  cas: (asked) =>
    Array.isArray(asked) && asked.length === 2
      ? say`changed ${drawn(asked[0])} to ${drawn(asked[1])}`
      : say`changed ${drawn(asked)}`,
  transfer: (asked) =>
    isTransfer(asked)
      ? say`moved ${
        drawn(asked.amount)
      } from ${`${asked.from}`} to ${`${asked.to}`}`
      : say`moved ${drawn(asked)}`,
};

const wantsToPoll = (key: unknown) =>
  say`asked where to go on${key === undefined ? "" : ` in ${nameOf(key)}`}`;

interface Transfer {
  readonly from: unknown;
  readonly to: unknown;
  readonly amount: unknown;
}

export const isTransfer = (value: unknown): value is Transfer =>
  typeof value === "object" && value !== null && "from" in value &&
  "to" in value && "amount" in value;

/** What was read; of a list, whether it has what the story is about. */
function found(answer: unknown, values: readonly unknown[]): Sentence {
  if (isNothing(answer)) return say`found nothing`;
  const isWhole = values.some((value) => sameJson(value, answer));
  if (!Array.isArray(answer) || isWhole || values.length === 0) {
    return say`read ${drawn(answer)}`;
  }
  const isThere = (value: unknown) => answer.some((it) => sameJson(it, value));
  const shown = values.filter(isThere).map(drawn);
  const missed = values.filter((value) => !isThere(value)).map(drawn);
  if (missed.length === 0) return say`saw ${list(shown)}`;
  return shown.length === 0
    ? say`did not see ${list(missed, "or")}`
    : say`saw ${list(shown)}, but not ${list(missed, "or")}`;
}
