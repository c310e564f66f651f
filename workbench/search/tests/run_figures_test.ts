import assert from "node:assert/strict";
import { ErrorCode } from "@glomers/maelstrom";
import { type Op } from "@glomers/checkers/history";
import { figuresOfRun } from "../run_figures.ts";

Deno.test("run figures: a failed precondition counts as an answer, a timeout does not, and a client crash is ignored", () => {
  const ops: [type: Op["type"], error?: unknown][] = [
    ["ok"],
    ["fail", [ErrorCode.preconditionFailed, "5 is not 3"]],
    ["fail", [ErrorCode.temporarilyUnavailable, "no leader"]],
    ["info", [ErrorCode.timeout, "no reply"]],
    ["info"],
  ];
  const history = ops.flatMap(([type, error], i): Op[] => {
    const op = { index: 2 * i, process: i, time: 0, f: "cas", value: null };
    return [
      { ...op, type: "invoke" },
      { ...op, index: 2 * i + 1, type, error },
    ];
  });
  const net = { sendCount: 0, recvCount: 0, msgCount: 0, msgsPerOp: 3 };
  const { ok, answered, messages, latency } = figuresOfRun({
    history,
    net: { all: net, clients: net, servers: net },
    latencies: {},
    workload: { valid: true },
  });
  assert.deepEqual([ok, answered, messages, latency], [
    1 / 5,
    2 / 4,
    3,
    undefined,
  ]);
});
