/**
 * Models of sets, queues and stacks, following Knossos.
 *
 * @module
 */
import { canonicalJson, countLeading, parseJson } from "@glomers/common";
import { type Call, type HistoryModel } from "../model.ts";
import { type ElementOperation, NULL_ELEMENT } from "./empty_takes.ts";
import { queueContents, queueOrder } from "./queue_order.ts";
import { spendTime } from "../../../history/util/deadline.ts";

/**
 * An operation that adds one element or reads all elements. Elements are
 * serialized as JSON.
 */
export type SetOperation =
  | { readonly f: "add"; readonly element: string }
  | { readonly f: "read"; readonly elements: readonly string[] };

const list = (elements: readonly string[]) =>
  elements.length === 0 ? "nothing" : elements.slice(0, 20).join(", ") +
    (elements.length > 20 ? `, … (${elements.length})` : "");

/** The sorted elements, or `"lost"` if no remaining read can match the set. */
type Elements = readonly string[] | "lost";

/** Compares two sorted lists without duplicates. */
function isSubset(part: readonly string[], whole: readonly string[]): boolean {
  let spare = whole.length - part.length;
  for (let i = 0, j = 0; i < part.length && spare >= 0; j++) {
    if (part[i] === whole[j]) i++;
    else spare--;
  }
  return spare >= 0;
}

/** A set with the functions `add` and `read`. A read returns all elements. */
export const set: HistoryModel<Elements, SetOperation> = {
  name: "set",
  init: [],
  lost: "lost",
  step(state, operation) {
    if (operation.f === "read") {
      return state !== "lost" && state.length === operation.elements.length &&
          state.every((element, i) => element === operation.elements[i])
        ? state
        : undefined;
    }
    if (state === "lost") return state;
    const { element } = operation;
    const at = countLeading(state.length, (i) => state[i] < element);
    return state[at] === element ? state : state.toSpliced(at, 0, element);
  },
  key: (state) => state === "lost" ? state : state.join("\n"),
  isRead: ({ f }) => f === "read",
  mayLeadTo(state, operation) {
    if (operation.f === "add") return true;
    if (state === "lost") return false;
    spendTime(operation.elements.length);
    return isSubset(state, operation.elements);
  },
  operation({ f, input, output, type }) {
    if (f === "add") {
      return type === "fail" ? undefined : { f, element: canonicalJson(input) };
    }
    if (f !== "read") {
      throw new TypeError(`a set supports add and read, but not ${f}`);
    }
    if (type !== "ok" || !Array.isArray(output)) return undefined;
    return { f, elements: [...new Set(output.map(canonicalJson))].sort() };
  },
  describe: (operation) =>
    operation.f === "add"
      ? `added ${operation.element}`
      : `read ${list(operation.elements)}`,
  describeState: (state) =>
    `the set has ${list(state === "lost" ? [] : state)}`,
};

/**
 * Converts a call to an operation on a queue or stack.
 *
 * @throws {TypeError} if the function is not in `names`
 */
function elementOperation(
  names: Readonly<Record<string, ElementOperation["f"]>>,
  { f, input, output, type }: Call,
): ElementOperation | undefined {
  const kind = Object.hasOwn(names, f) ? names[f] : undefined;
  if (kind === undefined) {
    const known = Object.keys(names).join(" and ");
    throw new TypeError(`the model supports ${known}, but not ${f}`);
  }
  if (type === "fail") return undefined;
  if (kind === "put") return { f: kind, element: canonicalJson(input) };
  // An indeterminate dequeue or pop has no result, but its invocation may
  // specify the element.
  const element = output ?? (type === "info" ? input : undefined) ?? null;
  if (type === "ok" && element === null) return { f: "empty", element };
  return {
    f: kind,
    element: element === null ? null : canonicalJson(element),
  };
}

const queueNames = { enqueue: "put", dequeue: "take" } as const;
const stackNames = { push: "put", pop: "take" } as const;

/**
 * An unordered queue in which each distinct element is checked separately. The
 * state is the number of copies of that element in the queue. Dequeues that
 * return no element are ignored here and checked by
 * {@linkcode wholeUnorderedQueue}.
 */
export const unorderedQueue: HistoryModel<number, ElementOperation> = {
  name: "unordered-queue",
  init: 0,
  step: (count, { f }) =>
    f === "put" ? count + 1 : count > 0 ? count - 1 : undefined,
  partition: ({ element }) => element === null ? null : parseJson(element),
  operation(call) {
    const operation = elementOperation(queueNames, call);
    return operation?.element === null ? undefined : operation;
  },
  describe: ({ f, element }) =>
    `${f === "put" ? "enqueued" : "dequeued"} ${element}`,
  describeState: (count) => `the element is in the queue ${count} times`,
};

/** The state of an unordered queue. */
interface Bag {
  /** The elements, sorted. */
  readonly elements: readonly string[];
  /**
   * The number of indeterminate dequeues that have not been assigned an element
   * yet. Such a dequeue can take effect at any later time, so the model applies
   * it only when an operation requires the queue to be empty.
   */
  readonly spareTakes: number;
}

/**
 * An unordered queue whose elements are all checked together, which makes it
 * possible to check dequeues that find the queue empty.
 */
export const wholeUnorderedQueue: HistoryModel<Bag, ElementOperation> = {
  name: "unordered-queue",
  init: { elements: [], spareTakes: 0 },
  step({ elements, spareTakes }, { f, element }) {
    if (f === "take" && element === null) {
      return { elements, spareTakes: spareTakes + 1 };
    }
    const named = element ?? NULL_ELEMENT;
    if (f === "put") {
      return { elements: [...elements, named].sort(), spareTakes };
    }
    const position = elements.indexOf(named);
    if (position >= 0) {
      return { elements: elements.toSpliced(position, 1), spareTakes };
    }
    if (f === "take" || elements.length > spareTakes) return undefined;
    return { elements: [], spareTakes: spareTakes - elements.length };
  },
  operation: (call) => elementOperation(queueNames, call),
  shortcut: (intervals, init) =>
    init?.elements.length ? undefined : queueContents(intervals),
  describe: (operation) => describeElement(operation, "enqueued", "dequeued"),
  describeState: ({ elements }) => `the queue has ${list(elements)}`,
};

function describeElement(
  { f, element }: ElementOperation,
  put: string,
  take: string,
): string {
  if (f === "empty") return `${take} nothing`;
  return `${f === "put" ? put : take} ${element ?? "something"}`;
}

/**
 * Returns the model of a FIFO queue or a stack. A search stores millions of
 * states, so to save memory each state is a single string with a newline before
 * each element.
 *
 * @param takesFrom the end from which elements are removed
 */
function sequence(
  name: string,
  names: Readonly<Record<string, ElementOperation["f"]>>,
  words: readonly [put: string, take: string, object: string],
  takesFrom: "start" | "end",
): HistoryModel<string, ElementOperation> {
  const [put, take, object] = words;
  return {
    name,
    init: "",
    step(state, { f, element }) {
      if (f === "put") return `${state}\n${element}`;
      const isFirst = takesFrom === "start";
      const at = isFirst ? state.indexOf("\n", 1) : state.lastIndexOf("\n");
      const cut = at < 0 ? state.length : at;
      const taken = isFirst ? state.slice(0, cut) : state.slice(cut);
      if (state === "") return f === "empty" ? state : undefined;
      const expected = f === "empty" ? NULL_ELEMENT : element;
      if (expected !== null && taken !== `\n${expected}`) return undefined;
      return isFirst ? state.slice(cut) : state.slice(0, cut);
    },
    operation: (call) => elementOperation(names, call),
    describe: (operation) => describeElement(operation, put, take),
    describeState: (state) =>
      `the ${object} has ${list(state.split("\n").slice(1))}`,
  };
}

/** A FIFO queue with the functions `enqueue` and `dequeue`. */
export const fifoQueue: HistoryModel<string, ElementOperation> = {
  ...sequence(
    "fifo-queue",
    queueNames,
    ["enqueued", "dequeued", "queue"],
    "start",
  ),
  shortcut: (intervals, init) => init ? undefined : queueOrder(intervals),
};

/** A stack with the functions `push` and `pop`. */
export const stack: HistoryModel<string, ElementOperation> = sequence(
  "stack",
  stackNames,
  ["pushed", "popped", "stack"],
  "end",
);
