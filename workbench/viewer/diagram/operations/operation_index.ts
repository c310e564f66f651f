/** An index that finds the operations in a time range. @module */
import { type RunDocument } from "@glomers/analysis";
import { type Lanes } from "../lanes.ts";
import { lowerBound } from "./spans.ts";
import { type View } from "../view.ts";

/** The operations of one client, in order. */
interface Row {
  readonly lane: number;
  readonly operations: readonly number[];
  readonly starts: Float64Array;
  /** The running maximum of the end times. */
  readonly latest: Float64Array;
}

export class OperationIndex {
  readonly #rows: readonly Row[];

  constructor({ operations, clients, duration }: RunDocument, lanes: Lanes) {
    const byClient: number[][] = clients.map(() => []);
    operations.forEach(({ client }, i) => byClient[client]?.push(i));
    this.#rows = lanes.all.flatMap((lane, at) =>
      lane.clients.map((client): Row => {
        let latest = -Infinity;
        return {
          lane: at,
          operations: byClient[client],
          starts: Float64Array.from(
            byClient[client],
            (i) => operations[i].start,
          ),
          latest: Float64Array.from(
            byClient[client],
            (i) => latest = Math.max(latest, operations[i].end ?? duration),
          ),
        };
      })
    );
  }

  /** Visits the operations that overlap a time range. */
  visit(
    { start, end }: View,
    callback: (operation: number, lane: number) => void,
  ): void {
    for (const { lane, operations, starts, latest } of this.#rows) {
      const last = lowerBound(starts, end, true);
      for (let i = lowerBound(latest, start); i < last; i++) {
        callback(operations[i], lane);
      }
    }
  }
}
