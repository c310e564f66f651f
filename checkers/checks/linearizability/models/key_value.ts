/**
 * Models one key of the key-value store that the Porcupine linearizability
 * checker uses in its tests. The key holds a string that clients can read,
 * replace or append to.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { type HistoryModel } from "../model.ts";
import { REMOVAL } from "./observing.ts";

export interface KeyValueOperation {
  readonly f: "get" | "put" | "append";
  readonly value: string;
}

/**
 * The sentinel state for strings that no remaining `get` can observe. The
 * search substitutes it for any string that is not a prefix of the result of
 * such a `get`.
 */
const LOST = "\uffff lost";

/**
 * A string with the functions `get`, `put` and `append`. The initial value is
 * `""`. A `get` that did not succeed is ignored.
 */
export const keyValue: HistoryModel<string, KeyValueOperation> = {
  name: "kv",
  init: "",
  lost: LOST,
  step(state, { f, value }) {
    switch (f) {
      case "get":
        return state === value ? state : undefined;
      case "put":
        return value;
      case "append":
        return state === LOST ? LOST : state + value;
    }
  },
  operation({ f, input, output, type }) {
    if (f === REMOVAL) {
      return type === "fail" ? undefined : { f: "put", value: "" };
    }
    if (f !== "get" && f !== "put" && f !== "append") {
      throw new TypeError(
        `a key-value store supports get, put and append, but not ${f}`,
      );
    }
    if (type === "fail" || f === "get" && type !== "ok") return undefined;
    return { f, value: textOf(f === "get" ? output : input) };
  },
  key: (state) => state,
  isRead: ({ f }) => f === "get",
  result: ({ f, value }) => f === "put" ? value : undefined,
  mayLeadTo: (state, { f, value }) => f !== "get" || value.startsWith(state),
  observedText: ({ f, value }) => f === "get" ? value : undefined,
  describe({ f, value }) {
    const text = stringifyJson(value);
    if (f === "get") return `got ${text}`;
    return `${f === "put" ? "put" : "appended"} ${text}`;
  },
  describeState: (state) => `the value is ${stringifyJson(state)}`,
};

/** Converts a value to the stored string. Null and undefined become `""`. */
export function textOf(value: unknown): string {
  if (typeof value === "string") return value;
  return value === null || value === undefined ? "" : stringifyJson(value);
}
