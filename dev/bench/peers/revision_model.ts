/**
 * A custom model of the store in inputs/revisions.ts. It gives the search no
 * hints, like the first model that a user would write.
 *
 * @module
 */
import { type Model } from "@glomers/checkers/workloads";

interface State {
  readonly revision: number;
  readonly values: Readonly<Record<string, number>>;
}

interface Request {
  readonly key: string;
  readonly value: number;
  readonly from: string;
  readonly to: string;
}

interface Reply {
  readonly revision: number;
  readonly deleted?: number;
  readonly entries?: readonly { key: string; value: number }[];
}

const model: Model<State> = {
  name: "revisions",
  init: { revision: 1, values: {} },
  step(state, { f, input, output }) {
    const { key, value, from, to } = input as Request;
    const reply = output as Reply | undefined;
    let next = state;
    if (f === "put") {
      const values = { ...state.values, [key]: value };
      next = { revision: state.revision + 1, values };
    } else if (f === "delete" && key in state.values) {
      const { [key]: _, ...values } = state.values;
      next = { revision: state.revision + 1, values };
    }
    if (reply === undefined) return next;
    if (reply.revision !== next.revision) return undefined;
    if (f === "put") return next;
    if (f === "delete") {
      return reply.deleted === next.revision - state.revision
        ? next
        : undefined;
    }
    const { entries = [] } = reply;
    const keys = Object.keys(state.values).filter((k) => from <= k && k <= to);
    const matches = entries.length === keys.length &&
      entries.every((entry) => state.values[entry.key] === entry.value);
    return matches ? next : undefined;
  },
};

export default model;
