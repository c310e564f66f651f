import assert from "node:assert/strict";
import {
  MessageWriter,
  readLines,
  receiveLines,
} from "@glomers/maelstrom/lines";
import { harness, INIT } from "../support/harness.ts";
import { lineOutput, Pipe } from "../support/pipe.ts";

/** Returns the lines of a text that arrives in chunks of `size` bytes. */
async function readInChunks(text: string, size: number): Promise<string[]> {
  const bytes = new TextEncoder().encode(text);
  const pipe = new Pipe();
  for (let i = 0; i < bytes.length; i += size) {
    pipe.write(bytes.subarray(i, i + size));
  }
  pipe.write(null);
  return (await Array.fromAsync(readLines(pipe))).flat();
}

Deno.test("lines: a chunk may end anywhere, and the last newline is optional", async () => {
  const lines = ["first", "", "é and 🐢", "x"];
  for (let size = 1; size <= 25; size++) {
    for (const end of ["", "\n"]) {
      assert.deepEqual(await readInChunks(lines.join("\n") + end, size), lines);
    }
  }
});

Deno.test("lines: a line may be longer than the buffer", async () => {
  const text = `before\n${"0123456".repeat(100_000)}\nafter`;
  assert.ok((await readInChunks(text, 100_000)).join("\n") === text);
});

Deno.test("lines: a line that is not a message is logged briefly and skipped", () => {
  const { node, sent } = harness({ init: false });
  const log: string[] = [];
  node.log = (text) => void log.push(text);
  const invalid = [
    "x".repeat(1000),
    "null",
    '{"src":"c0","dest":"n0","body":{}}',
  ];
  receiveLines(node, [...invalid, "", " \r", `${INIT}\r`]);
  assert.equal(log.length, invalid.length);
  assert.ok(log[0].length < 300);
  assert.deepEqual(sent.map(({ body }) => body.type), ["init_ok"]);
});

Deno.test("lines: messages of any size are written whole and in order, even to a full pipe", async () => {
  const lines: string[] = [];
  const output = lineOutput((line) => lines.push(line));
  let writes = 0;
  const writer = new MessageWriter({
    writeSync(bytes) {
      assert.ok(bytes.length <= 4096, "A longer write is not atomic.");
      if (++writes === 3) throw new Deno.errors.WouldBlock();
      return output.writeSync(bytes);
    },
  }, { onClosed: assert.ifError });
  const messages = [1, 250_000, 250_000, 300_000, 1].map((size) => ({
    src: "n0",
    dest: 'c"1\\',
    body: { text: "€".repeat(size) },
  }));
  for (const { src, dest, body } of messages) {
    writer.send(src, dest, JSON.stringify(body));
  }
  await Promise.resolve();
  assert.ok(`[${lines}]` === JSON.stringify(messages));
});

Deno.test("lines: the write buffer grows in time for characters of three bytes", () => {
  const lines: string[] = [];
  const output = lineOutput((line) => lines.push(line));
  const writer = new MessageWriter(output, { onClosed: assert.ifError });
  for (let size = 1; size < 100_000; size = Math.ceil(1.3 * size)) {
    const body = "€".repeat(size);
    writer.send("n0", "c0", JSON.stringify(body));
    writer.flush();
    assert.ok(JSON.parse(lines.pop() ?? "").body === body);
  }
});

Deno.test("lines: a closed output is reported once", () => {
  const errors: unknown[] = [];
  const writer = new MessageWriter({
    writeSync() {
      throw new Deno.errors.BrokenPipe();
    },
  }, { onClosed: (error) => assert.equal(errors.push(error), 1) });
  for (let i = 0; i < 2; i++) {
    writer.send("n0", "n1", "{}");
    writer.flush();
  }
  assert.equal(errors.length, 1);
});
