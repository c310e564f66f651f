/**
 * Distinguishes fractured reads from other violations of atomic visibility.
 *
 * @module
 */
import {
  hasRead,
  microOperationsOf,
  readsOf,
  shows,
} from "./micro_operations.ts";
import { type Op, type Pair } from "../history/history.ts";
import { sameJson } from "@glomers/common";

/** Checks whether one transaction saw a write of another and missed a second. */
export function hasFracturedRead(transactions: readonly Pair[]): boolean {
  return transactions.some((writer) =>
    transactions.some((reader) =>
      reader !== writer && reader.complete !== undefined &&
      seesPartOf(reader.complete, writer.invoke)
    )
  );
}

/** Checks whether a reader saw one write of a writer and missed another. */
export function seesPartOf(reader: Op, writer: Op): boolean {
  const writes = microOperationsOf(writer).filter(({ f }) => f !== "r");
  const seen = writes.filter(({ key, value }) => hasRead(reader, key, value));
  const missed = writes.filter(({ key, value }) =>
    readsOf(reader, key).some((result) => !shows(result, value))
  );
  // A register cannot show two writes at once, but a list can.
  return seen.some((one) =>
    missed.some((other) =>
      one.f === "append" ? one !== other : !sameJson(one.key, other.key)
    )
  );
}
