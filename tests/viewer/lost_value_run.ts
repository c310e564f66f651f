/** A run in which one of two nodes never hears of a value. */
import { type RunDocument } from "../../viewer/run/document.ts";
import { faultOf, operationOf, runOf } from "./diagram/runs.ts";

const value = { type: "value", message: 7 };

/**
 * n0 is given 7 at 100 ms and tells both others, which takes 20 ms. What it says
 * to n2 is cut off; the link is mended at 500 ms.
 */
export const told = (rest: Partial<RunDocument> = {}): RunDocument =>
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
