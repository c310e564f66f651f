import assert from "node:assert/strict";
import { ErrorCode } from "@glomers/maelstrom";
import { NEMESIS, type Op } from "@glomers/checkers/history";
import { longestOutage } from "../../run/figures/outage.ts";

type Event = Pick<Op, "type" | "process" | "time" | "f" | "value">;

const OK = { type: "ok" } as const;
const TIMEOUT = { type: "info", error: [ErrorCode.timeout] } as const;
const REFUSED = {
  type: "fail",
  error: [ErrorCode.temporarilyUnavailable],
} as const;
const MISSING = { type: "fail", error: [ErrorCode.keyDoesNotExist] } as const;

/** Returns the events of a request. Times are in seconds. */
function request(
  from: number,
  to: number,
  outcome: Pick<Op, "type" | "error">,
  fields: Partial<Op> = {},
): Event[] {
  const op = { process: from, node: "n0", f: "send", value: null, ...fields };
  return [{ ...op, type: "invoke", time: from }, {
    ...op,
    ...outcome,
    time: to,
  }];
}

const fault = (time: number, f: string, node = "n0"): Event[] => [
  { process: NEMESIS, type: "info", time, f, value: [node] },
];

/** Returns the start and the duration of the longest outage, in seconds. */
function outageOf(...events: Event[][]): number[] | undefined {
  const history = events.flat().toSorted((a, b) => a.time - b.time)
    .map((op, index) => ({ ...op, index, time: op.time * 1e9 }));
  const outage = longestOutage(history);
  return outage && [outage.start / 1000, outage.duration / 1000];
}

Deno.test("outage: it spans timeouts, whatever other nodes and types of request do", () => {
  const outage = outageOf(
    request(1, 6, TIMEOUT),
    request(7, 12, TIMEOUT),
    request(12, 14, OK),
    request(3, 4, OK, { f: "poll" }),
    request(8, 9, OK, { node: "n1" }),
  );
  assert.deepEqual(outage, [1, 13]);
});

Deno.test("outage: an answer to any client ends it", () => {
  assert.deepEqual(outageOf(request(0, 5, TIMEOUT), request(1, 2, OK)), [2, 3]);
  assert.deepEqual(outageOf(request(0, 1, MISSING), request(2, 4, MISSING)), [
    2,
    2,
  ]);
});

Deno.test("outage: immediate refusals count, but an idle time before a success does not", () => {
  const refusals = [1, 4, 7].map((time) => request(time, time, REFUSED));
  assert.deepEqual(outageOf(...refusals, request(11, 11, OK)), [1, 6]);
});

Deno.test("outage: distant failures are separate, unless the node kept failing", () => {
  const sends = [request(0, 5, TIMEOUT), request(12, 17, TIMEOUT)];
  assert.deepEqual(outageOf(...sends), [0, 5]);
  assert.deepEqual(outageOf(...sends, request(6, 11, TIMEOUT, { f: "poll" })), [
    0,
    17,
  ]);
});

Deno.test("outage: a node is blamed only while it runs", () => {
  for (const [stop, start] of [["kill", "start"], ["pause", "resume"]]) {
    const lost = [request(0, 5, TIMEOUT), request(5, 10, TIMEOUT)];
    const down = [fault(1, stop), fault(6, start)];
    assert.deepEqual(outageOf(...lost, ...down), [0, 1]);
    assert.deepEqual(outageOf(...lost, ...down, request(10, 12, OK)), [10, 2]);
    assert.deepEqual(outageOf(...lost, fault(1, stop, "n1")), [0, 10]);
  }
});

Deno.test("outage: a request that never completes counts until the history ends", () => {
  const [invoke] = request(1, 1, OK);
  assert.deepEqual(outageOf([invoke], request(3, 4, OK, { node: "n1" })), [
    1,
    3,
  ]);
  assert.equal(outageOf(), undefined);
});
