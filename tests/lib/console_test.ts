import assert from "node:assert/strict";
import { printedMessages, redirectConsole } from "@glomers/maelstrom/basics";

const line = (src: string, dest: string, body: unknown = {}): string =>
  JSON.stringify({ src, dest, body });

/** Runs `use` with the console of node n0, and returns where its text went. */
function redirected(use: () => void): { stdout: unknown[]; log: unknown[] } {
  const original = { ...console };
  const [stdout, log]: unknown[][] = [[], []];
  try {
    console.log = (...values) => void stdout.push(...values);
    redirectConsole((...values) => log.push(...values), () => "n0");
    use();
  } finally {
    Object.assign(console, original);
  }
  return { stdout, log };
}

/** Runs `use` while an object's property has another value. */
function withStub(
  target: object,
  name: string,
  value: unknown,
  use: () => void,
): void {
  const original = Object.getOwnPropertyDescriptor(target, name);
  const attributes = { configurable: true, enumerable: true, writable: true };
  Object.defineProperty(target, name, { ...attributes, value });
  try {
    use();
  } finally {
    if (original) Object.defineProperty(target, name, original);
    else Reflect.deleteProperty(target, name);
  }
}

Deno.test("console: only protocol messages reach stdout", () => {
  const message = line("n0", "c0");
  for (const method of ["log", "info", "debug"] as const) {
    const output = redirected(() => {
      console[method]("got", 1);
      console[method]("%s", message);
    });
    assert.deepEqual(output, { stdout: ["%s", message], log: ["got", 1] });
  }
});

Deno.test("console: a member is replaced only if it can write to stdout", () => {
  const original = { ...console };
  redirected(() => {
    for (const [name, member] of Object.entries(original)) {
      const isKept = Reflect.get(console, name) === member;
      if (/^(clear|count|dir|group|table|time)/.test(name)) {
        assert.ok(!isKept, name);
      } else if (/^(assert|context|createTask|error|trace|warn)$/.test(name)) {
        assert.ok(isKept, name);
      }
    }
  });
  for (const [name, member] of Object.entries({ Class: Map, depth: 2 })) {
    withStub(console, name, member, () => {
      redirected(() => assert.equal(Reflect.get(console, name), member));
    });
  }
});

Deno.test("console: the other methods write to stderr, and keep their state between calls", () => {
  const { stderr } = Reflect.get(globalThis, "process");
  let written = "";
  withStub(stderr, "write", (text: string) => written += text, () => {
    redirected(() => {
      console.count("calls");
      console.count("calls");
    });
  });
  assert.equal(written, "calls: 1\ncalls: 2\n");
});

Deno.test("console: the other methods write to the log if node:console is unavailable", () => {
  for (const process of [undefined, {}]) {
    withStub(globalThis, "process", process, () => {
      const output = redirected(() => console.table("rows"));
      assert.deepEqual(output, { stdout: [], log: ["rows"] });
    });
  }
});

Deno.test("console: a printed message is sent unless the node received it from another sender", () => {
  const sent = [line("n0", "n1"), line("n0", "n0"), line("c0", "n1")];
  assert.deepEqual(printedMessages([` \n${sent.join("\n")}\n`], "n0"), sent);
  assert.equal(printedMessages([line("c0", "n0")], "n0"), undefined);
});

Deno.test("console: a message may be assembled from several arguments", () => {
  const message = '{"src":"n0","dest":"n1","body": {"n":1,"text":"%s"}}';
  const calls: unknown[][] = [
    [message],
    message.split(" "),
    ['{"src":"%s","dest":%j,"body": {"n":%d,"text":"%s"}}', "n0", "n1", 1],
  ];
  for (const values of calls) {
    assert.deepEqual(printedMessages(values, "n0"), [message]);
  }
});

Deno.test("console: output that is not entirely messages is not sent", () => {
  const message = line("n0", "n1");
  const calls: unknown[][] = [
    [],
    [Symbol()],
    [JSON.parse(message)],
    ["sending", message],
    [message, "was sent"],
    [`${message}\n{}`],
    [line("n0", "n1", "not a body")],
  ];
  for (const values of calls) {
    assert.equal(printedMessages(values, "n0"), undefined);
  }
});
