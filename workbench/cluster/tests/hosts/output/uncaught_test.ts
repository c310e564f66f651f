/** Tests which exceptions in a log count as programming errors. */
import assert from "node:assert/strict";
import { LogScanner } from "../../../hosts/output/log_scanner.ts";
import { keepReport } from "../../../hosts/output/uncaught.ts";

const FRAME = "\n    at add (file:///node.ts:7:3)";
const BUG = `TypeError: x is undefined${FRAME}`;
const TIMEOUT = `unhandled rejection: RpcError: no reply${FRAME}`;
const THREAD = "Exception in thread Thread-1 (gossip):\n";
const traceback = (...errors: string[]): string =>
  errors.map((error) =>
    `Traceback (most recent call last):\n  File "node.py", line 7, in add\n${error}`
  ).join(
    "\n\nDuring handling of the above exception, another exception occurred:\n\n",
  );

const group = (...errors: string[]): string =>
  [
    "  + Exception Group Traceback (most recent call last):",
    `  | ExceptionGroup: tasks (${errors.length} sub-exceptions)`,
    ...errors.flatMap((error, i) => [
      `    +---------------- ${i + 1} ----------------`,
      traceback(error).replace(/^/gm, "    | "),
    ]),
    "    +------------------------------------",
  ].join("\n");

/** Returns the source lines of the programming errors in a log. */
function uncaughtLines(...log: string[]): (number | undefined)[] {
  const scanner = new LogScanner();
  for (const text of log) scanner.add(text);
  return scanner.finish().filter(({ isUncaught }) => isUncaught)
    .map(({ location }) => location?.line);
}

Deno.test("uncaught: the reports of libraries and runtimes count", () => {
  for (
    const log of [
      `n0: handling {"type":"add"}: ${BUG}`,
      `n0: task: ${BUG}`,
      `uncaught: ${BUG}`,
      `unhandled rejection: AssertionError: unequal${
        "\n+ 1".repeat(30)
      }${FRAME}`,
      THREAD + traceback("KeyError: 1"),
      THREAD + traceback("maelstrom.RPCError: no reply", "KeyError: 1"),
      THREAD + group("TimeoutError", "KeyError: 1"),
      "thread '<unnamed>' panicked at src/main.rs:7:3:\nindex out of bounds",
    ]
  ) assert.deepEqual(uncaughtLines(log), [7], log);
});

Deno.test("uncaught: failed calls and a node's own logging do not count", () => {
  for (
    const log of [
      TIMEOUT,
      `n0: task: TimeoutError: Signal timed out.${FRAME}`,
      `n0: task: started\nretrying after ${BUG}`,
      traceback("KeyError: 1"),
      THREAD + traceback("KeyError: 1", "maelstrom.RPCError: no reply"),
      THREAD + group("TimeoutError", "maelstrom.RPCError: no reply"),
      "panic: recovered\ngoroutine 1 [running]:\nmain.add()\n\t/main.go:7",
    ]
  ) assert.deepEqual(uncaughtLines(log), [], log);
});

Deno.test("uncaught: many harmless exceptions do not hide a later bug", () => {
  const reports: string[] = [];
  for (let line = 1; line < 2000; line++) {
    keepReport(reports, TIMEOUT.replace("7", `${line}`));
  }
  keepReport(reports, `unhandled rejection: ${BUG}`);
  assert.deepEqual(uncaughtLines(...reports), [7]);
});
