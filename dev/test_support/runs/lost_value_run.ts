/** A fixture in which one of three nodes never receives a value. */
import { type RunDocument } from "@glomers/analysis";
import { faultOf, operationOf, runOf } from "./documents.ts";

const value = { type: "value", message: 7 };

/**
 * Returns a run in which n0 receives the value 7 at 100 ms and forwards it to
 * both peers, with a latency of 20 ms. A partition, which heals at 500 ms,
 * blocks the message to n2.
 */
export const lostValueRun = (rest: Partial<RunDocument> = {}): RunDocument =>
  runOf({
    nodes: ["n0", "n1", "n2"],
    valid: false,
    duration: 5000,
    operations: [
      operationOf({
        index: 0,
        completed: 1,
        f: "broadcast",
        value: 7,
        node: "n0",
        start: 100,
        end: 100,
      }),
      ...["n0", "n1", "n2"].map((node, i) =>
        operationOf({
          index: 2 + 2 * i,
          completed: 3 + 2 * i,
          node,
          final: true,
          start: 4990 + i,
          end: 4990 + i,
          result: node === "n2" ? [] : [7],
        })
      ),
    ],
    faults: [
      faultOf({ start: 50, end: 500, unheard: { n0: ["n2"], n2: ["n0"] } }),
    ],
    rows: [
      { from: "c0", to: "n0", sent: 100, ended: 100, body: value },
      { from: "n0", to: "n1", sent: 100, ended: 120, body: value },
      {
        from: "n0",
        to: "n2",
        sent: 100,
        ended: 120,
        body: value,
        fate: "cut off",
      },
    ],
    ...rest,
  });
