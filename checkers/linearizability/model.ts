/**
 * The path from which users import the types of a custom model.
 *
 * @module
 */
import type * as current from "../checks/linearizability/model.ts";

export type {
  Call,
  HistoryModel,
  Interval,
  Shortcut,
} from "../checks/linearizability/model.ts";

/** A sequential specification. See {@linkcode current.Model}. */
export type Model<State, Operation = current.Call> = current.Model<
  State,
  Operation
>;
