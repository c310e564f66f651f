import assert from "node:assert/strict";
import { fileURLToPath, pathToFileURL } from "node:url";
import {
  bigInteger,
  type Body,
  canonicalJson,
  ErrorCode,
  exactSum,
  integer,
  isCode,
  type Message,
  message,
  Node,
  optional,
  parseMessage,
  type Program,
  RpcError,
  string,
} from "@glomers/maelstrom";
import { parseTestOptions } from "@glomers/cli/commands";
import { simulate } from "@glomers/cluster/run";
import { TestCluster } from "@glomers/cluster/testing";
import { assertMentions, loadWording, TRIES_ALL } from "@glomers/test-support";
import { needs } from "@glomers/test-support/system";

// cspell:ignore ehco wiat żółw

const wording = loadWording(import.meta.url);

const path = (file: string) => fileURLToPath(new URL(file, import.meta.url));
const PROBE = path("../../dev/test_support/nodes/probe.ts");
const INIT = '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,' +
  '"node_id":"n0","node_ids":["n0"]}}';

interface Run {
  readonly code: number;
  readonly err: string;
  readonly lines: readonly string[];
  readonly bodies: readonly Body[];
}

/**
 * Writes the input to a node process chunk by chunk and waits for it to exit.
 */
async function pipe(...input: readonly (string | Uint8Array)[]): Promise<Run> {
  const child = new Deno.Command(Deno.execPath(), {
    args: ["run", "--no-config", "--cached-only", PROBE],
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
    env: { NO_COLOR: "1" },
  }).spawn();
  const output = child.output();
  const writer = child.stdin.getWriter();
  for (const piece of input) {
    await writer.write(
      typeof piece === "string" ? new TextEncoder().encode(piece) : piece,
    );
  }
  await writer.close();
  const { code, stdout, stderr } = await output;
  const lines = new TextDecoder().decode(stdout).split("\n").slice(0, -1);
  return {
    code,
    err: new TextDecoder().decode(stderr),
    lines,
    bodies: lines.map((line) => JSON.parse(line).body),
  };
}

const request = (body: Record<string, unknown>) =>
  JSON.stringify({ src: "c1", dest: "n0", body: { msg_id: 7, ...body } });

const withInit = (...lines: string[]) => pipe([INIT, ...lines, ""].join("\n"));

Deno.test("lib: a node replies and exits with 0 at the end of input", async () => {
  const { code, bodies } = await withInit(request({ type: "echo", echo: 1 }));
  assert.equal(code, 0);
  assert.deepEqual(bodies, [
    { type: "init_ok", in_reply_to: 1 },
    { type: "echo_ok", echo: 1, in_reply_to: 7 },
  ]);
});

Deno.test("lib: handlers that are running at the end of input still reply", async () => {
  const { code, bodies } = await withInit(request({ type: "slow" }));
  assert.equal(code, 0);
  assert.equal(bodies[1].type, "slow_ok");
});

Deno.test("lib: a handler that waits forever does not prevent the exit", {
  ignore: !TRIES_ALL,
}, async () => {
  const { code, bodies } = await withInit(
    request({ type: "insist" }),
    request({ type: "slow" }),
  );
  assert.equal(code, 0);
  assert.ok(bodies.some(({ type }) => type === "slow_ok"));
});

Deno.test("lib: a burst of messages arrives complete and in order", async () => {
  const text = "ż".repeat(1000);
  const { code, bodies } = await withInit(
    request({ type: "repeat", text, times: 5000 }),
  );
  assert.equal(code, 0);
  assert.deepEqual(
    bodies.slice(1).map(({ i }) => i),
    Array.from({ length: 5000 }, (_, i) => i),
  );
  assert.ok(bodies.slice(1).every((body) => body.text === text));
});

Deno.test("lib: lines that are not messages are reported and skipped", async (t) => {
  const { code, err, bodies } = await withInit(
    "Hello, world!" + "x".repeat(1000),
    '{"src":"c1","dest":"n0"}',
    '{"src":"c1","dest":"n0","body":{"type":3}}',
    "[]",
    "null",
    request({ type: "echo", echo: "alive" }),
  );
  assert.equal(code, 0);
  assert.match(err, /Hello, world!x+…/);
  assert.equal(err.match(/\{src: string/g)?.length, 4);
  wording.assert(t, err);
  assert.ok(err.split("\n").every((line) => line.length < 400));
  assert.deepEqual(bodies[1].echo, "alive");
});

Deno.test("lib: error replies carry a description and the protocol's error code", async () => {
  const { code, err, bodies } = await pipe(
    [
      request({ type: "echo", echo: 1 }),
      INIT,
      INIT,
      request({ type: "unknown" }),
      request({ type: "echo" }),
      request({ type: "throw" }),
      request({ type: "abort" }),
      request({ type: "cycle" }),
      request({ type: "stray" }),
      request({ type: "reject" }),
      "",
    ].join("\n"),
  );
  assert.equal(code, 0);
  assert.deepEqual(
    bodies.map((body) => body.code ?? body.type),
    [11, "init_ok", 22, 10, 12, 13, 14, 13, "stray_ok", 13],
  );
  assert.match(`${bodies[4].text}`, /echo: any/);
  assert.match(err, /a bug[^]*probe\.ts/); // with the stack
  assert.match(err, /a later bug/);
  assert.match(err, /nobody waits for this/);
  assert.ok(bodies.slice(2).every(({ in_reply_to }) => in_reply_to));
});

Deno.test("lib: a message without a msg_id gets no reply, not even an error", async () => {
  const { bodies } = await withInit(
    '{"src":"n1","dest":"n0","body":{"type":"unknown"}}',
    '{"src":"n1","dest":"n0","body":{"type":"echo_ok","in_reply_to":99}}',
    '{"src":"n1","dest":"n0","body":{"type":"error","in_reply_to":98}}',
  );
  assert.equal(bodies.length, 1);
});

Deno.test("lib: integers beyond 2^53 are echoed exactly", async () => {
  const { lines } = await withInit(
    '{"src":"c1","dest":"n0","body":{"type":"echo","msg_id":2,' +
      '"echo":[12345678901234567890,-9007199254740993,1.5e300]}}',
  );
  assert.match(
    lines[1],
    /\[12345678901234567890,-9007199254740993,1\.5e\+?300\]/,
  );
});

Deno.test("lib: JSON that cannot be serialized back unchanged is rejected", async (t) => {
  const deep = (depth: number) => "[".repeat(depth) + "]".repeat(depth);
  const echo = (json: string, id: number) =>
    `{"src":"c1","dest":"n0","body":{"type":"echo","msg_id":${id},"echo":${json}}}`;
  const { code, bodies, err } = await withInit(
    echo(deep(501), 2),
    echo(deep(100_000), 3),
    echo("1e999", 4),
    echo('{"x":[-1e999]}', 5),
    echo(`[${deep(100_000)},12345678901234567890]`, 6), // Forces the slow parser.
    `{"src":"c1","dest":"n0","body":{"type":"throw","msg_id":7,"x":${
      deep(100_000)
    }}}`,
    echo(deep(500), 8),
    echo('{"__proto__":{"x":"\\u0000"},"a":1,"a":2}', 9),
    echo('["\\ud800"]', 10),
    echo('{"\\ud800":1}', 11),
  );
  assert.equal(code, 0);
  const answers = bodies.slice(1).map((body) => [
    body.in_reply_to,
    body.code ?? JSON.stringify(body.echo),
  ]);
  assert.deepEqual(answers, [
    [2, 12],
    [3, 12],
    [4, 12],
    [5, 12],
    [7, 13],
    [8, deep(500)],
    [9, '{"__proto__":{"x":"\\u0000"},"a":2}'],
    [10, 12],
    [11, 12],
  ]);
  const [skipped] = err.split("\n");
  assertMentions(skipped, '"msg_id":6');
  wording.assert(t, skipped);
});

Deno.test("lib: exactSum returns a bigint only outside the safe integer range", () => {
  const max = Number.MAX_SAFE_INTEGER;
  assert.equal(exactSum([]), 0);
  assert.equal(exactSum([1, -3]), -2);
  assert.equal(exactSum([max, 0]), max);
  assert.equal(exactSum([max, 1]), 2n ** 53n);
  assert.equal(exactSum([2n ** 53n, -1]), max);
  assert.equal(exactSum([-max, -max, -max]), -3n * BigInt(max));
});

Deno.test("lib: canonicalJson gives the same text only for equal values", () => {
  const texts = [
    '{"b":[1,{"y":null,"x":"1"}],"a":12345678901234567890}',
    '{"b":[1,{"y":null,"x":1}],"a":12345678901234567890}',
    '{"b":[1,{"y":null,"x":"1"}],"a":12345678901234567891}',
    '{"__proto__":1}',
    "{}",
  ].map((json) =>
    canonicalJson(
      parseMessage(`{"src":"","dest":"","body":{"type":"","x":${json}}}`)
        .body.x,
    )
  );
  assert.equal(
    texts[0],
    '{"a":12345678901234567890,"b":[1,{"x":"1","y":null}]}',
  );
  assert.equal(new Set(texts).size, texts.length);
});

Deno.test("lib: the integer shapes accept only exact integers", () => {
  for (const n of [0, -0, -1, 2 ** 53 - 1]) {
    assert.ok(integer.test(n) && bigInteger.test(n));
  }
  for (const n of [0.5, 2 ** 53, 1e20, 1e300, Infinity, NaN, "1", null]) {
    assert.ok(!integer.test(n) && !bigInteger.test(n));
  }
  assert.ok(!integer.test(2n ** 53n) && bigInteger.test(2n ** 53n));
});

Deno.test("lib: an RpcError from another copy of the library is recognized", async () => {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.mkdir(`${folder}/lib/blocks`, { recursive: true });
    const files = ["lib/", "lib/blocks/"].flatMap((directory) =>
      [...Deno.readDirSync(path(`../../${directory}`))]
        .filter(({ isFile }) => isFile).map(({ name }) => directory + name)
    );
    for (const file of [...files, "counter.ts"]) {
      await Deno.copyFile(path(`../../${file}`), `${folder}/${file}`);
    }
    const import_ = (file: string) =>
      import(pathToFileURL(`${folder}/${file}`).href);
    const copy = await import_("lib/maelstrom.ts");
    const [ownError, foreignError] = [
      new RpcError(14, "x"),
      new copy.RpcError(14, "x"),
    ];
    assert.ok(
      foreignError instanceof RpcError && ownError instanceof copy.RpcError,
    );
    assert.ok(isCode(foreignError, 14) && copy.isCode(ownError, 14));
    assert.ok(!(new TypeError("x") instanceof RpcError));

    const { node, sent, receive } = harness();
    node.on(message("abort", {}), () => {
      throw foreignError;
    });
    receive("c1", { type: "abort", msg_id: 1 });
    assert.equal(sent[0].body.code, 14);

    // The simulator's node throws timeouts, which a program with its own copy
    // of the library must recognize.
    const { default: counter } = await import_("counter.ts");
    for (let seed = 0; seed < 3; seed++) {
      const { valid, explanation } = await simulate(
        parseTestOptions([
          "-w",
          "g-counter",
          "--bin",
          "-",
          "--seed",
          `${seed}`,
          "--rate",
          "20",
          "--time-limit",
          "10",
          "--p-loss",
          "0.1",
          "--nemesis",
          "kill",
          "--nemesis-interval",
          "2",
        ]),
        counter,
      );
      assert.equal(valid, true, explanation.join("\n"));
    }
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("lib: empty lines, CRLF and an unterminated last line are accepted", async () => {
  const echo = request({ type: "echo", echo: "x" });
  const { bodies, err } = await pipe(
    `\n\r\n${INIT}\r\n \n${echo}\r\n\n${echo}`,
  );
  assert.equal(bodies.length, 3);
  assert.equal(err, "");
});

Deno.test("lib: UTF-8 split across chunks and node names that need escaping are handled", async () => {
  const line = JSON.stringify({
    src: 'c"1\\',
    dest: "n0",
    body: { type: "echo", msg_id: 2, echo: "żółw 🐢" },
  });
  const bytes = new TextEncoder().encode(`${INIT}\n${line}\n`);
  const { lines, bodies } = await pipe(
    ...[...bytes].map((b) => Uint8Array.of(b)),
  );
  assert.equal(bodies[1].echo, "żółw 🐢");
  assert.equal(JSON.parse(lines[1]).dest, 'c"1\\');
});

Deno.test("lib: a 10 MB line and the lines after it are all handled", async () => {
  const echo = "y".repeat(10_000_000);
  const many = Array.from(
    { length: 5000 },
    (_, i) => request({ type: "echo", echo: i, msg_id: i + 10 }),
  );
  const { code, bodies } = await withInit(
    request({ type: "echo", echo }),
    ...many,
  );
  assert.equal(code, 0);
  assert.equal(bodies[1].echo, echo);
  assert.deepEqual(bodies.slice(2).map((body) => body.echo), [...many.keys()]);
});

Deno.test("lib: a closed stdout does not end the node", async () => {
  const command =
    `"$0" run --no-config --cached-only "$1" 2>"$2"; echo "status $?" >>"$2"`;
  const log = await Deno.makeTempFile();
  const child = new Deno.Command("sh", {
    args: ["-c", `{ ${command}; } | true`, Deno.execPath(), PROBE, log],
    stdin: "piped",
  }).spawn();
  const writer = child.stdin.getWriter();
  const lines = [
    INIT,
    request({ type: "echo", echo: "z".repeat(1 << 20) }),
    "",
  ];
  await writer.write(new TextEncoder().encode(lines.join("\n")));
  await writer.close();
  await child.status;
  const text = await Deno.readTextFile(log);
  await Deno.remove(log);
  assert.match(text, /status 0/);
});

Deno.test({
  name: "lib: full non-blocking pipes neither lose nor duplicate messages",
  ...needs("linux"),
  async fn() {
    const child = new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "--no-config",
        "--cached-only",
        "--allow-ffi",
        path("../../dev/test_support/nodes/nonblocking.ts"),
      ],
      stdin: "piped",
      stdout: "piped",
      stderr: "piped", // This pipe is never read.
    }).spawn();
    const writer = child.stdin.getWriter();
    const writeLines = (...lines: string[]) =>
      writer.write(new TextEncoder().encode([...lines, ""].join("\n")));
    const text = "ż".repeat(1000);
    await writeLines(INIT, request({ type: "repeat", text, times: 1000 }));
    await new Promise((resolve) => setTimeout(resolve, 500)); // Let stdout fill up.
    const output = new Response(child.stdout).text();
    await writeLines(
      ...Array.from({ length: 500 }, () => request({ type: "throw" })),
      request({ type: "echo", echo: "goes on" }),
    );
    await writer.close();
    const bodies = (await output).split("\n").slice(0, -1)
      .map((line) => JSON.parse(line).body);
    assert.equal((await child.status).code, 0);
    await child.stderr.cancel();
    const repeated = bodies.slice(1, 1001);
    assert.deepEqual(repeated.map(({ i }) => i), [...repeated.keys()]);
    assert.ok(repeated.every((body) => body.text === text));
    const errors = bodies.slice(1001, -1);
    assert.deepEqual(errors.map(({ code }) => code), Array(500).fill(13));
    assert.equal(bodies.at(-1).echo, "goes on");
  },
});

/**
 * Starts a program with arguments. Returns the error message if it fails to
 * start.
 */
function start(program: Program, ...args: string[]): string | undefined {
  const node = new Node({
    args,
    now: () => 0,
    random: () => 0.5,
    setTimer: () => ({ cancel: () => {} }),
    send: () => {},
    log: (text) => assert.fail(text),
  });
  try {
    node.start(program);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : assert.fail(`${error}`);
  }
}

Deno.test("lib: options are parsed as --name VALUE or --name=VALUE, and flags take no value", (t) => {
  let seen: unknown[] = [];
  const program = (node: Node) => {
    seen = [
      node.option("wait", { default: 7 }),
      node.option("count", { default: 1, min: 1, max: 9, integer: true }),
      node.flag("durable"),
    ];
  };
  for (
    const [line, ...expected] of [
      ["", 7, 1, false],
      ["--wait 50", 50, 1, false],
      ["--wait=50", 50, 1, false],
      ["--durable --count=9 --wait 0.5", 0.5, 9, true],
      ["--count 3 --durable", 7, 3, true],
    ] as const
  ) {
    assert.equal(start(program, ...line.split(" ").filter(Boolean)), undefined);
    assert.deepEqual(seen, expected, line);
  }
  for (
    const line of [
      "--wiat 3",
      "--wait 3 4",
      "--durables",
      "--wait",
      "--wait=",
      "--wait --durable",
      "--wait NaN",
      "--wait Infinity",
      "--wait 1e999",
      "--wait -1",
      "--wait 3ms",
      "--count 0",
      "--count 10",
      "--count 2.5",
      "--durable=yes",
      "--wait 3 --wait=4",
      "--durable --durable",
    ] as const
  ) {
    const refusal = start(program, ...line.split(" "));
    assertMentions(refusal, line.split(/[ =]/)[0]);
    wording.assert(t, refusal);
  }
});

Deno.test("lib: an invalid choice fails at startup with the list of allowed values", (t) => {
  let seen = "";
  const program = (node: Node) => {
    seen = node.choice("order", ["none", "causal", "total"], "causal");
  };
  for (
    const [line, expected] of [
      ["", "causal"],
      ["--order total", "total"],
      ["--order=none", "none"],
    ] as const
  ) {
    assert.equal(start(program, ...line.split(" ").filter(Boolean)), undefined);
    assert.equal(seen, expected, line);
  }
  for (
    const line of [
      "--order fifo",
      "--order",
      "--order toString",
      "--order total --order none",
    ] as const
  ) {
    const refusal = start(program, ...line.split(" "));
    assertMentions(refusal, "--order");
    wording.assert(t, refusal);
  }
});

Deno.test("lib: declaring an option twice or after startup is an error", (t) => {
  let late: () => number = () => 0;
  const twice = (node: Node) => {
    node.flag("x");
    node.flag("x");
  };
  wording.assert(t, start(twice));
  start((node) => late = () => node.option("x", { default: 1 }));
  wording.throws(t, late);
});

Deno.test("lib: a handler that would never be called is refused at the start", (t) => {
  const x = message("x", {});
  const echo = () => ({ type: "echo_ok", echo: 1 } as const);
  const nothing = () => {};
  // JSON.parse simulates a program that was not type-checked.
  const typo: "echo" = JSON.parse('"ehco"');
  const missing: { echo: typeof echo } = JSON.parse("{}");
  const wrong: Program[] = [
    (node) => {
      node.on(x, nothing);
      node.on(x, nothing);
    },
    (node) => {
      node.serve("echo", { echo });
      node.on(message("echo", {}), nothing);
    },
    (node) => {
      node.serve("echo", { echo });
      node.serve("echo", { echo });
    },
    (node) => node.on(message("init", {}), nothing),
    (node) => node.serve(typo, { echo }),
    (node) => node.serve("echo", missing),
  ];
  for (const program of wrong) wording.assert(t, start(program));
});

Deno.test("lib: reading cluster information before init is an error", (t) => {
  for (const property of ["id", "ids", "peers", "incarnation"] as const) {
    const early: Program = (node) => void node[property];
    assertMentions(start(early), `node.${property}`);
    wording.assert(t, start(early));
  }
  let later: unknown;
  const task: Program = (node) => void node.after(1, () => void (later = node));
  assert.equal(start(task), undefined);
  assert.equal(later, undefined);
});

Deno.test("lib: sending to an undefined destination logs an explanation", async (t) => {
  const x = message("x", {}, {});
  for (
    const send of [
      (node: Node) => node.send(node.peers[0], x()),
      (node: Node) => node.rpc(node.pick(node.peers), x()).then(() => {}),
      (node: Node) => node.retry(node.peers[0], x()).then(() => {}),
    ]
  ) {
    const logged: string[] = [];
    const cluster = new TestCluster(
      (node) => node.onInit(() => void node.after(1, () => send(node))),
      { log: (text) => void logged.push(text) },
    );
    await cluster.pass(10);
    wording.assert(t, logged.join("\n"));
  }
});

Deno.test("lib: a periodic task requires a positive interval", (t) => {
  for (const ms of [0, -1, NaN]) {
    const busy = (node: Node) => void node.every(ms, () => {});
    wording.assert(t, start(busy));
  }
});

for (
  const [script, line, ...facts] of [
    ["broadcast.ts", "--max-wiat 3", "--max-wait", "--fan-out", "--durable"],
    ["broadcast.ts", "--fan-out 0", "--fan-out", 1, 0],
    ["counter.ts", "--gossip-interval 0", "--gossip-interval", 0],
    ["echo.ts", "--x", "--x"],
    ["kafka.ts", "--commit-interval", "--commit-interval"],
    ["txn.ts", "--interval=0", "--interval", 1, 0],
    ["unique_ids.ts", "3", 3],
    ["dev/test_support/nodes/twice.ts", "", "echo"],
    ["dev/test_support/nodes/unable.ts", "", "TypeError", "unable.ts:"],
  ] as const
) {
  Deno.test(`lib: ${script} ${line} exits with a one-line error`, async (t) => {
    const { code, stderr } = await new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "--no-config",
        "--cached-only",
        path(`../../${script}`),
        ...line.split(" ").filter(Boolean),
      ],
      stdin: "null",
      stderr: "piped",
      env: { NO_COLOR: "1" },
    }).output();
    assert.equal(code, 1);
    const text = new TextDecoder().decode(stderr);
    assert.match(text, /^[^\n]+\n$/);
    assertMentions(text, ...facts);
    wording.assert(t, text);
  });
}

const ping = message("ping", {}, {
  x: optional(integer),
  text: optional(string),
});

/** Creates a node whose clock and network the test controls. */
function harness({ chance = 0.5, init = true } = {}) {
  const clock = { now: 0 };
  const waits: number[] = [];
  const sent: Message[] = [];
  const timers = new Map<number, () => void>();
  let lastTimer = 0;
  const node = new Node({
    args: [],
    now: () => clock.now,
    random: () => chance,
    setTimer: (callback, ms) => {
      waits.push(ms);
      const id = ++lastTimer;
      timers.set(id, callback);
      return { cancel: () => timers.delete(id) };
    },
    send: (src, dest, body) => sent.push({ src, dest, body: JSON.parse(body) }),
    log: () => {},
  });
  if (init) node.receive(parseMessage(INIT.replace('["n0"]', '["n0","n1"]')));
  sent.length = 0;
  const fire = () => {
    const due = [...timers.values()];
    timers.clear();
    due.forEach((callback) => callback());
  };
  const receive = (src: string, body: Body) =>
    node.receive({ src, dest: "n0", body });
  return { node, sent, timers, fire, receive, clock, waits };
}

Deno.test("lib: client requests are held until the node is ready, but peer requests are not", async () => {
  const { node, sent, receive, clock } = harness();
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
  const ready = Promise.withResolvers<void>();
  const more = Promise.withResolvers<void>();
  node.holdRequests(ready.promise);
  node.holdRequests(more.promise);
  const echo = (src: string, echo: unknown) =>
    receive(src, { type: "echo", msg_id: 1, echo });
  const takeReplies = () =>
    sent.splice(0).map(({ body }) => body.echo ?? body.code);
  echo("c1", "too old");
  clock.now = 3000;
  echo("c1", 1);
  echo("n1", "peer");
  echo("c2", 2);
  receive("c3", { type: "init", msg_id: 1 });
  assert.deepEqual(takeReplies(), ["peer", ErrorCode.malformedRequest]);
  ready.resolve();
  await node.sleep(0, AbortSignal.abort()).catch(() => {});
  assert.deepEqual(takeReplies(), []);
  clock.now = 5000;
  more.resolve();
  await node.settled();
  assert.deepEqual(takeReplies(), [1, 2]);
  echo("c1", 3);
  assert.deepEqual(takeReplies(), [3]);
});

Deno.test("lib: a client that has timed out gets no reply, not even an error", async () => {
  const { node, sent, receive, clock } = harness();
  const work: PromiseWithResolvers<void>[] = [];
  const answer = async () => {
    const pending = Promise.withResolvers<void>();
    work.push(pending);
    await pending.promise;
    return { type: "slow_ok" } as const;
  };
  node.on(message("slow", {}, {}), answer);
  const ready = Promise.withResolvers<void>();
  node.holdRequests(ready.promise);
  receive("c1", { type: "slow", msg_id: 1 });
  clock.now = 1000;
  ready.resolve();
  await node.sleep(0, AbortSignal.abort()).catch(() => {});
  receive("c1", { type: "slow", msg_id: 2 });
  receive("n1", { type: "slow", msg_id: 3 });
  receive("c1", { type: "slow", msg_id: 4 });
  receive("c1", { type: "slow", msg_id: 5 });
  const [held, inTime, peers, failing, failsLate] = work;
  assert.equal(work.length, 5);
  clock.now = 4600;
  const takeReplies = async () => {
    await node.sleep(0, AbortSignal.abort()).catch(() => {});
    return sent.splice(0).map(({ body }) => body.in_reply_to);
  };
  held.resolve(); // This request is 4.6 s old, including the time it was held.
  inTime.resolve();
  failing.reject(new Error("in time"));
  assert.deepEqual((await takeReplies()).sort(), [2, 4]);
  clock.now = 60_000;
  failsLate.reject(new Error("late"));
  peers.resolve();
  assert.deepEqual(await takeReplies(), [3]);
});

Deno.test("lib: a node that never becomes ready rejects requests when its queue is full", async () => {
  const { node, sent, receive } = harness();
  node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
  node.holdRequests(Promise.reject(new Error("broken")));
  await node.settled();
  for (let i = 0; i <= 10_000; i++) {
    receive("c1", { type: "echo", msg_id: i, echo: i });
  }
  assert.deepEqual(
    sent.map(({ body }) => [body.in_reply_to, body.code]),
    [[10_000, ErrorCode.temporarilyUnavailable]],
  );
});

Deno.test("lib: requests that come before init_ok are handled after it", async () => {
  const { node, sent, fire, receive } = harness({ init: false });
  let isReady = false;
  node.onInit(async () => {
    await node.sleep(100);
    isReady = true;
  });
  node.serve("echo", { echo: () => ({ type: "echo_ok", echo: isReady }) });
  node.receive(parseMessage(INIT));
  receive("c1", { type: "echo", msg_id: 2, echo: 1 });
  assert.deepEqual(sent, []);
  fire();
  await node.settled();
  const replies = sent.map(({ body: { type, echo } }) => [type, echo]);
  assert.deepEqual(replies.sort(), [["echo_ok", true], ["init_ok", undefined]]);
});

Deno.test("lib: a node whose onInit hook throws or rejects serves no client", async () => {
  const fail = () => assert.fail("no state");
  for (const hook of [fail, () => Promise.resolve().then(fail)]) {
    const { node, sent, receive } = harness({ init: false });
    node.onInit(hook);
    node.serve("echo", { echo: ({ echo }) => ({ type: "echo_ok", echo }) });
    node.receive(parseMessage(INIT));
    await node.settled();
    receive("c1", { type: "echo", msg_id: 2, echo: 1 });
    assert.deepEqual(
      sent.map(({ dest, body }) => [dest, body.code]),
      [["c0", ErrorCode.crash]],
    );
  }
});

Deno.test("lib: a late reply lengthens the next timeout for that peer", async () => {
  const { node, sent, fire, receive, clock, waits } = harness();
  const first = node.rpc("n1", ping());
  first.catch(() => {});
  fire();
  await assert.rejects(first);
  const silent = node.rpc("n1", ping());
  silent.catch(() => {});
  clock.now = 1200;
  receive("n1", { type: "ping_ok", in_reply_to: sent[0].body.msg_id });
  const slow = node.rpc("n1", ping());
  const other = node.rpc("n2", ping());
  assert.deepEqual(waits, [1000, 1000, 3600, 1000]);
  clock.now = 1210;
  receive("n1", { type: "ping_ok", in_reply_to: sent[2].body.msg_id });
  receive("n2", { type: "ping_ok", in_reply_to: sent[3].body.msg_id });
  await Promise.all([slow, other]);
  node.rpc("n1", ping()).catch(() => {});
  assert.equal(waits.at(-1), 1000, "the network is fast again");
});

Deno.test("lib: a reply to an earlier incarnation is ignored", async () => {
  const dead = harness({ chance: 0.1 });
  dead.node.rpc("n1", ping()).catch(() => {});
  const living = harness({ chance: 0.2 });
  const result = living.node.rpc("n1", ping());
  const reply = (of: typeof dead, text: string) =>
    living.receive("n1", {
      type: "ping_ok",
      in_reply_to: of.sent[0].body.msg_id,
      text,
    });
  reply(dead, "old");
  reply(living, "new");
  assert.equal((await result).text, "new");
});

Deno.test("lib: an rpc resolves with the first reply and cancels its timer", async () => {
  const { node, sent, timers, receive } = harness();
  const reply = node.rpc("n1", ping());
  const in_reply_to = sent[0].body.msg_id;
  receive("n1", { type: "ping_ok", in_reply_to, x: 1 });
  receive("n1", { type: "ping_ok", in_reply_to, x: 2 }); // a duplicate
  assert.equal((await reply).x, 1);
  assert.equal(timers.size, 0);
});

Deno.test("lib: an rpc rejects with the error's code, a timeout, or an abort", async () => {
  const { node, sent, fire, receive } = harness();
  const refused = node.rpc("n1", ping());
  const in_reply_to = sent[0].body.msg_id;
  receive("n1", { type: "error", in_reply_to, code: 22, text: "no" });
  await assert.rejects(
    refused,
    (error) => error instanceof RpcError && error.code === 22 && error.definite,
  );

  const late = node.rpc("n1", ping());
  fire();
  await assert.rejects(
    late,
    (error) =>
      error instanceof RpcError && error.code === ErrorCode.timeout &&
      !error.definite,
  );

  const abort = new AbortController();
  const called = node.rpc("n1", ping(), { signal: abort.signal });
  abort.abort(new Error("enough"));
  await assert.rejects(called, /enough/);
});

Deno.test("lib: a reply that does not match the declared shape is an error", async (t) => {
  const ask = message("ask", {}, { total: integer });
  const { node, sent, receive } = harness();
  for (
    const [reply, expected] of [
      [{ type: "ask_ok", total: 1 }, 1],
      [{ type: "ask_ok", total: 0.5 }, ErrorCode.crash],
      [{ type: "ask_ok" }, ErrorCode.crash],
      [{ type: "told_ok", total: 1 }, ErrorCode.crash],
    ] as const
  ) {
    const result = node.rpc("n1", ask()).then(
      ({ total }) => total,
      (error) => {
        assertMentions(error.message, "n1", "ask", "ask_ok", "total");
        wording.assert(t, error.message);
        assert.ok(!error.definite);
        return error.code;
      },
    );
    receive("n1", { ...reply, in_reply_to: sent.at(-1)?.body.msg_id });
    assert.equal(await result, expected);
  }
});

Deno.test("lib: retry continues after timeouts and stops at a definite error", async () => {
  const { node, sent, fire, receive } = harness();
  const reply = node.retry("n1", ping());
  const settled = reply.catch((error) => error);
  for (let i = 0; i < 3; i++) {
    fire(); // the timeout
    await Promise.resolve().then(() => {}).then(() => {});
    fire(); // the pause
    await Promise.resolve().then(() => {}).then(() => {});
  }
  assert.ok(sent.length >= 3, `${sent.length} attempts`);
  const in_reply_to = sent.at(-1)?.body.msg_id;
  receive("n1", { type: "error", in_reply_to, code: 14, text: "stop" });
  assert.ok(isCode(await settled, 14));
});

Deno.test("lib: the service clients follow the Maelstrom protocol", async () => {
  const { node, sent, receive } = harness();
  const answer = (body: Record<string, unknown>) => {
    const { dest, body: { msg_id } } = sent.at(-1) ?? assert.fail("none sent");
    receive(dest, { type: "ok", in_reply_to: msg_id, ...body });
  };
  const read = node.seqKv.readOr("k", 0);
  answer({ type: "error", code: 20, text: "" });
  assert.equal(await read, 0);

  const cas = node.linKv.cas("k", 1, 2, { create: true });
  assert.equal(sent.at(-1)?.dest, "lin-kv");
  assert.equal(sent.at(-1)?.body.create_if_not_exists, true);
  answer({ type: "cas_ok" });
  await cas;

  const ts = node.timestamp();
  answer({ type: "ts_ok", ts: 5 });
  assert.equal(await ts, 5);
});
