import assert from "node:assert/strict";
import { type LoggedProblem } from "@glomers/checkers/run";
import { LogScanner } from "../../../hosts/output/log_scanner.ts";

function scan(...lines: readonly string[]): LoggedProblem[] {
  const scanner = new LogScanner();
  for (const line of lines) scanner.add(line, { node: "n0", at: 1 });
  return scanner.finish();
}

const PYTHON = [
  "Exception in thread Thread-1 (handle):",
  "Traceback (most recent call last):",
  '  File "/usr/lib/python3.12/threading.py", line 1073, in _bootstrap_inner',
  "    self.run()",
  '  File "/home/me/node.py", line 12, in handle',
  "    json.dumps(values)",
  '  File "/usr/lib/python3.12/json/encoder.py", line 180, in default',
  "    raise TypeError()",
  "TypeError: Object of type set is not JSON serializable",
];

const traces = [
  {
    language: "Python",
    lines: PYTHON,
    text: "TypeError: Object of type set is not JSON serializable",
    place: "/home/me/node.py:12",
  },
  {
    language: "Node.js",
    lines: [
      "/home/me/node.js:7",
      "  for (const peer of peers) send(peer);",
      "",
      "\x1b[31mTypeError\x1b[0m: peers is not iterable",
      "    at JSON.parse (<anonymous>)",
      "    at emit (node:events:519:28)",
      "    at Interface.<anonymous> (/home/me/node.js:7:22)",
      "",
      "Node.js v22.1.0",
    ],
    text: "TypeError: peers is not iterable",
    place: "/home/me/node.js:7",
  },
  {
    language: "Firefox",
    lines: [
      "n0: task: TypeError: peers is undefined",
      "pick@http://localhost:8000/app.js:1:200",
      "mine/<@mine/node.ts:9:3",
    ],
    text: "TypeError: peers is undefined",
    place: "mine/node.ts:9",
  },
  {
    language: "Go",
    lines: [
      "panic: assignment to entry in nil map",
      "",
      "goroutine 7 [running]:",
      "internal/runtime/maps.assign(0x1)",
      "\t/usr/local/go/src/internal/runtime/maps/map.go:10 +0x1d",
      "main.main.func1({0xc0, 0x2})",
      "\t/home/me/main.go:21 +0x85",
    ],
    text: "panic: assignment to entry in nil map",
    place: "/home/me/main.go:21",
  },
  {
    language: "Go outside the package main",
    lines: [
      "panic: oops",
      "",
      "goroutine 7 [running]:",
      "github.com/other/sets.Add(...)",
      "\t/home/me/go/pkg/mod/github.com/other/sets@v1.0.0/sets.go:3",
      "node/server.(*Server).Echo(0x1, {{0xc0, 0x2}})",
      "\t/home/me/server/server.go:8 +0x85",
      "main.main.func1()",
      "\t/home/me/main.go:21 +0x85",
    ],
    text: "panic: oops",
    place: "/home/me/server/server.go:8",
  },
  {
    language: "Rust",
    lines: [
      "thread '<unnamed>' (41) panicked at src/main.rs:30:14:",
      "called `Option::unwrap()` on a `None` value",
      "note: run with `RUST_BACKTRACE=1` environment variable",
    ],
    text: "panic: called `Option::unwrap()` on a `None` value",
    place: "src/main.rs:30",
  },
  {
    language: "Java",
    lines: [
      'Exception in thread "main" java.lang.NumberFormatException: "x"',
      "\tat java.base/java.lang.Integer.parseInt(Integer.java:662)",
      "\tat Main.handle(Main.java:18)",
    ],
    text: 'java.lang.NumberFormatException: "x"',
    place: "Main.java:18",
  },
  {
    language: "Ruby",
    lines: ["node.rb:5:in 'handle': undefined method 'x' (NoMethodError)"],
    text: "NoMethodError: undefined method 'x'",
    place: "node.rb:5",
  },
];

for (const { language, lines, text, place } of traces) {
  Deno.test(`log scanner: finds the message and line of an exception in ${language}`, () => {
    const found = scan("starting", ...lines).map(({ text, location }) => [
      text,
      `${location?.file}:${location?.line}`,
    ]);
    assert.deepEqual(found, [[text, place]]);
  });
}

Deno.test("log scanner: counts repetitions and keeps a bounded number", () => {
  const [problem, ...others] = scan(...Array(500).fill(PYTHON.join("\n")));
  assert.equal(problem.count, 500);
  assert.ok(problem.occurrences.length < problem.count);
  assert.deepEqual(others, []);
});

Deno.test("log scanner: finds the type that a library has no handler for", () => {
  for (
    const line of [
      "n1: ignored a message from n0: no handler for messages of type gossip",
      '2024/01/01 10:00:00 No handler for {"src":"n0","body":{"type":"gossip"}}',
      "Don't know how to handle msg type gossip (",
      "Unknown message type: 'gossip'",
    ]
  ) {
    const found = scan(line).map((
      { kind, messageType },
    ) => [kind, messageType]);
    assert.deepEqual(found, [["no-handler", "gossip"]], line);
  }
});

Deno.test("log scanner: ordinary logs and logged messages are not problems", () => {
  const reply = '{"type":"error","text":"no handler for gossip"}';
  assert.deepEqual(
    scan("Error: retrying", `Received ${reply}`, "  at last"),
    [],
  );
});

Deno.test("log scanner: an exception in maelstrom.py has its line there, and that of the call", () => {
  const describe = (...files: string[]) => {
    const [{ text, location }] = scan(
      "Traceback (most recent call last):",
      ...files.map((file, i) =>
        `  File "/home/me/${file}", line ${i + 1}, in f`
      ),
      "KeyError: 'x'",
    );
    return `${location?.file}:${location?.line} ${text}`;
  };
  assert.equal(
    describe("maelstrom.py", "maelstrom.py"),
    "/home/me/maelstrom.py:2 KeyError: 'x'",
  );
  assert.equal(
    describe("maelstrom.py", "node.py"),
    "/home/me/node.py:2 KeyError: 'x'",
  );
  assert.equal(
    describe("node.py", "maelstrom.py"),
    "/home/me/node.py:1 KeyError: 'x' (raised at maelstrom.py:2)",
  );
});
