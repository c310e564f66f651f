import assert from "node:assert/strict";
import { type Body } from "@glomers/maelstrom";
import { Random } from "@glomers/common/random";
import { Packet } from "../../network/journal.ts";
import { createServices, serve } from "../../network/services.ts";

function service(name: string, seed = "test") {
  const found = createServices(new Random(seed)).get(name);
  assert.ok(found);
  return (client: string, body: Body) => found.handle(body, client);
}

const read = { type: "read", key: "x" };
const write = (value: unknown) => ({ type: "write", key: "x", value });
const cas = (from: unknown, to: unknown, create = false) => ({
  type: "cas",
  key: "x",
  from,
  to,
  create_if_not_exists: create,
});

for (const name of ["lin-kv", "seq-kv"]) {
  Deno.test(`services: ${name} implements the protocol for a single client`, () => {
    const ask = service(name);
    assert.equal(ask("n0", read).code, 20);
    assert.equal(ask("n0", cas(0, 1)).code, 20);
    assert.equal(ask("n0", cas(0, { a: [1] }, true)).type, "cas_ok");
    assert.equal(ask("n0", cas({ a: [2] }, 2)).code, 22);
    assert.equal(ask("n0", cas({ a: [1] }, 2)).type, "cas_ok");
    assert.deepEqual(ask("n0", read), { type: "read_ok", value: 2 });
    assert.equal(ask("n0", write(null)).type, "write_ok");
    assert.deepEqual(ask("n0", read), { type: "read_ok", value: null });
    assert.equal(ask("n0", { type: "ts" }).code, 10);
  });
}

Deno.test("services: seq-kv reads may be stale but are monotonic for each client", () => {
  const ask = service("seq-kv");
  for (let i = 1; i <= 20; i++) ask("n0", write(i));
  const seen: number[] = [];
  for (let i = 0; i < 200; i++) seen.push(Number(ask("n1", read).value ?? 0));
  assert.deepEqual(seen, seen.toSorted((a, b) => a - b));
  assert.ok(seen[0] < 20, "the first read is stale, with this seed");
  assert.equal(seen.at(-1), 20);
});

Deno.test("services: seq-kv never returns a state older than the last 32", () => {
  for (let seed = 0; seed < 50; seed++) {
    const ask = service("seq-kv", `${seed}`);
    for (let i = 1; i <= 100; i++) ask("n0", write(i));
    assert.ok(Number(ask("n1", read).value) >= 69);
  }
});

/**
 * Writes "old" and then "new" under 200 seeds, and counts the seeds for which
 * `happens` is true.
 */
function count(happens: (ask: ReturnType<typeof service>) => boolean): number {
  let result = 0;
  for (let seed = 0; seed < 200; seed++) {
    const ask = service("seq-kv", `${seed}`);
    ask("n0", write("old"));
    ask("n0", write("new"));
    if (happens(ask)) result++;
  }
  return result;
}

Deno.test("services: a failed cas on seq-kv may leave the client on a stale state", () => {
  const sawPast = count((ask) => {
    ask("n1", cas("nobody wrote this", 1));
    return ask("n1", read).value !== "new";
  });
  assert.ok(sawPast > 50 && sawPast < 150, `${sawPast}`);
});

Deno.test("services: a write to seq-kv has no effect if it matches the stale state that it sees", () => {
  const unchanged = count((ask) => {
    ask("n1", write("old")); // It sees one of three states.
    for (let i = 0; i < 40; i++) {
      if (ask("n0", read).value === "old") return false;
    }
    return true;
  });
  assert.ok(unchanged > 30 && unchanged < 110, `${unchanged}`);
});

Deno.test("services: a cas on seq-kv cannot succeed against a stale state", () => {
  for (let seed = 0; seed < 50; seed++) {
    const ask = service("seq-kv", `${seed}`);
    ask("n0", write("old"));
    ask("n0", write("new"));
    const { type, code } = ask("n1", cas("old", "third"));
    // The cas fails either on the state that it saw or on the newest state.
    assert.equal(type, "error");
    assert.ok(code === 20 || code === 22, `${code}`);
    assert.notEqual(ask("n0", read).value, "third");
  }
});

Deno.test("services: error texts match Maelstrom's", () => {
  for (const name of ["lin-kv", "seq-kv", "lww-kv"]) {
    const ask = service(name);
    assert.deepEqual(ask("n0", read), {
      type: "error",
      code: 20,
      text: "key does not exist",
    });
  }
  const ask = service("lin-kv");
  ask("n0", write(1));
  assert.deepEqual(ask("n0", cas(2, 3)), {
    type: "error",
    code: 22,
    text: "current value 1 is not 2",
  });
});

Deno.test("services: keys of different JSON types are distinct", () => {
  const ask = service("lin-kv");
  const keys = [1, "1", "true", true, null, "null", [1], { a: 1 }];
  keys.forEach((key, value) => ask("n0", { type: "write", key, value }));
  keys.forEach((key, value) =>
    assert.equal(ask("n0", { type: "read", key }).value, value)
  );
});

Deno.test("services: a cas on lww-kv never creates a key", () => {
  assert.equal(service("lww-kv")("n0", cas(0, 1, true)).code, 20);
});

Deno.test("services: a change moves a client of seq-kv to the newest state", () => {
  for (let seed = 0; seed < 50; seed++) {
    const ask = service("seq-kv", `${seed}`);
    for (let i = 1; i <= 20; i++) ask("n0", write(i));
    ask("n1", { type: "write", key: "sync", value: "new" });
    assert.equal(ask("n1", read).value, 20);
  }
});

Deno.test("services: lww-kv may return an old value but eventually converges", () => {
  const ask = service("lww-kv");
  for (let i = 1; i <= 20; i++) ask("n0", write(i));
  const seen = new Set<unknown>();
  for (let i = 0; i < 200; i++) seen.add(ask("n0", read).value);
  const late = new Set<unknown>();
  for (let i = 0; i < 50; i++) late.add(ask("n0", read).value);
  assert.equal(late.size, 1, "the replicas have merged");
  assert.equal(ask("n0", cas(0, 1, true)).code, 22);
});

Deno.test("services: lin-tso returns consecutive integers", () => {
  const ask = service("lin-tso");
  const next = () => ask("n0", { type: "ts" }).ts;
  assert.deepEqual([next(), next(), next()], [0, 1, 2]);
});

/** Writes a value often enough to reach both replicas of lww-kv. */
function writeEverywhere(ask: ReturnType<typeof service>, body: Body): void {
  for (let i = 0; i < 30; i++) ask("n0", body);
}

for (const name of ["lin-kv", "seq-kv", "lww-kv"]) {
  Deno.test(`services: ${name} ignores the order of fields, but not of items`, () => {
    const ask = service(name);
    const data = { a: 1, b: [2, { c: 3, d: 4 }] };
    const reordered = { b: [2, { d: 4, c: 3 }], a: 1 };
    const other = { a: 1, b: [{ c: 3, d: 4 }, 2] };
    writeEverywhere(ask, { type: "write", key: data, value: data });
    assert.deepEqual(ask("n0", { ...read, key: reordered }).value, data);
    assert.equal(ask("n0", { ...read, key: other }).code, 20);
    assert.equal(ask("n0", { ...cas(other, 1), key: data }).code, 22);
    assert.equal(ask("n0", { ...cas(reordered, 1), key: data }).type, "cas_ok");
  });

  Deno.test(`services: ${name} takes an omitted field for null`, () => {
    const ask = service(name);
    writeEverywhere(ask, { type: "write" });
    const stored = { type: "read_ok", value: null };
    assert.deepEqual(ask("n0", { type: "read", key: null }), stored);
    assert.equal(ask("n0", { type: "cas", from: 0 }).code, 22);
    assert.equal(ask("n0", { type: "cas" }).type, "cas_ok");
    assert.deepEqual(ask("n0", { type: "read" }), stored);
    writeEverywhere(ask, write(1));
    assert.equal(ask("n0", { type: "cas", key: "x", to: 2 }).code, 22);
  });
}

Deno.test("services: a cas creates a key unless its flag is false or null", () => {
  for (const name of ["lin-kv", "seq-kv"]) {
    const isCreated = (create_if_not_exists: unknown): boolean => {
      const ask = service(name);
      ask("n0", { type: "cas", key: "x", create_if_not_exists });
      return ask("n0", read).type === "read_ok";
    };
    const flags = [true, 0, "", "false", false, null, undefined];
    assert.deepEqual(flags.filter(isCreated), [true, 0, "", "false"]);
  }
});

Deno.test("services: in_reply_to is the request's msg_id, or else null", () => {
  const oracle = createServices(new Random("test")).get("lin-tso")!;
  const replies = [0, "a", undefined].map((msg_id) => {
    const text = JSON.stringify({ type: "ts", msg_id });
    return serve(oracle, new Packet(0, "n0", "lin-tso", undefined, text));
  });
  assert.deepEqual(replies.map((body) => body.in_reply_to), [0, "a", null]);
});
