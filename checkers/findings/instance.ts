/**
 * One time that an anomaly was found, as data.
 *
 * @module
 */
import { type Evidence } from "../result.ts";
import { type Description } from "./finding.ts";

/** An operation, by its index or as it is shown. */
type Shown = number | { readonly index: number };

/** One instance of an anomaly, with a sentence that explains it. */
export interface Instance {
  readonly explanation: string;
  /** Operations that show it. */
  readonly op?: Shown;
  readonly ops?: readonly Shown[];
  readonly txns?: readonly Shown[];
  readonly cycle?: readonly Shown[];
  readonly other?: Shown;
  readonly writer?: Shown | null;
  readonly reader?: Shown;
  readonly maxRead?: Shown;
  /** The key that it is about. */
  readonly key?: unknown;
  /**
   * For its picture, and in no results. By default its operations, and what it
   * says of its key.
   */
  readonly evidence?: Evidence;
  /**
   * The keys that its story is about, and in no results.
   *
   * @default its key
   */
  readonly keys?: readonly unknown[];
  /** Operations that only its story tells of, and that are in no results. */
  readonly senders?: readonly number[];
  /**
   * What its story says in another way than its operations would, and in no
   * results. Called only if the story is told.
   */
  readonly tell?: () => Description;
  readonly [detail: string]: unknown;
}

/** Indices in the history of all operations that show it. */
export function operationsOf(instance: Instance): number[] {
  const { op, ops, txns, cycle, other, writer, reader, maxRead } = instance;
  return [op, ops, txns, cycle, other, writer, reader, maxRead].flat()
    .filter((it) => it !== undefined && it !== null)
    .map((it) => typeof it === "number" ? it : it.index);
}
