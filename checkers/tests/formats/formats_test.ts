import assert from "node:assert/strict";
import { formats, HistoryError, readHistory } from "../../mod.ts";
import {
  readText,
  refusalAt,
  summarizeEvents,
} from "@glomers/test-support/histories";
import { assertMentions, loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

Deno.test("histories: each format's example is detected, whatever the chunk size", async () => {
  for (const { name, example } of formats) {
    const whole = await readText(example);
    assert.equal(whole.format, name);
    for (const size of [1, 2, 3, 7, 50]) {
      assert.deepEqual(await readText(example, size), whole, name);
    }
  }
});

Deno.test(
  "histories: a truncated example never yields a partial event",
  needs("slow"),
  async () => {
    let compared = 0;
    for (const { name, example } of formats) {
      const { history } = await readText(example);
      const bytes = typeof example === "string"
        ? new TextEncoder().encode(example)
        : example;
      for (let i = 40; i < bytes.length; i++) {
        let read;
        try {
          read = (await readText(bytes.slice(0, i))).history;
        } catch (error) {
          if (error instanceof HistoryError) continue;
          throw error;
        }
        // In column and line formats, a truncated last value may still be valid.
        const whole = read.map((op) => ({ ...op, time: 0 }));
        if (name === "transaction-lines") continue;
        assert.deepEqual(
          whole.slice(0, -1),
          history.slice(0, whole.length - 1).map((op) => ({ ...op, time: 0 })),
          `${name} ${i}`,
        );
        compared++;
      }
    }
    assert.ok(compared > 0, "every truncated example was rejected");
  },
);

Deno.test("histories: an unknown format name is rejected", async (t) => {
  await wording.rejects(
    t,
    readHistory(new Blob(["{}"]).stream(), { format: "xml" }),
  );
});

Deno.test("histories: a stream is read even if it is not iterable, and is closed after an error", async () => {
  for (const text of ["Dear diary", '{"type":ok}', "\x1f\x8b"]) {
    let isClosed = false;
    const endless = () =>
      new ReadableStream<Uint8Array>({
        pull: (controller) =>
          controller.enqueue(
            Uint8Array.from(
              `${text}\n`.repeat(99),
              (char) => char.charCodeAt(0),
            ),
          ),
        cancel: () => void (isClosed = true),
      });
    const inSafari = new Proxy(endless(), {
      has: (stream, key) => key !== Symbol.asyncIterator && key in stream,
      get: (stream, key) => key === "getReader" && (() => stream.getReader()),
    });
    for (const stream of [endless(), inSafari]) {
      isClosed = false;
      await assert.rejects(readHistory(stream), HistoryError);
      assert.equal(isClosed, true, text);
    }
  }
});

Deno.test("json: line breaks within an array do not affect the history", async () => {
  const spread = `
[
  {"type": "invoke", "f": "add",
   "value": "]}\\"", "process": 0}, {"type":"ok","f":"add","value":"]}\\"","process":0}
  ,{"type":"invoke","f":"read","value":null,"process":1}
]
`;
  const { history } = await readText(spread);
  const inOneLine = spread.replaceAll("\n", " ");
  assert.deepEqual((await readText(inOneLine, 5)).history, history);
  assert.deepEqual(summarizeEvents(history), [
    '0 invoke add "]}\\""',
    '0 ok add "]}\\""',
    "1 invoke read null",
  ]);
});

Deno.test("json: an error in a damaged array gives its line", async (t) => {
  const event = '{"type":"invoke","f":"a","process":0}';
  const faults = [
    [`[${event},\n{"type":,}]`, 2],
    [`[${event}\n${event}]`, 2],
    [`[${event},\n,]`, 2],
    [`[${event}]\n[${event}]`, 2],
    [`[${event},\n\n3]`, 3],
    [`[\n${event.slice(0, -1)}`, 2],
    [`[\n${event}\n`, 3],
    ["[]", undefined],
  ] as const;
  for (const [text, line] of faults) {
    await wording.rejects(t, readText(text), refusalAt(line));
  }
});

Deno.test("kv: the key is moved into the value", async () => {
  const { history, model } = await readText(
    '{:process 0, :type :invoke, :f :get, :key "a", :value nil}\n' +
      '{:process 0, :type :ok, :f :get, :key "a", :value ""}\n',
  );
  assert.equal(model, "kv");
  assert.deepEqual(summarizeEvents(history), [
    '0 invoke get ["a",null]',
    '0 ok get ["a",""]',
  ]);
  assert.equal("key" in history[0], false);
});

Deno.test("jepsen-log: events are found among other lines in every log layout of Jepsen", async () => {
  const events = [
    "0\t:invoke\t:cas\t[1 2]",
    "1\t:invoke\t:read\tnil",
    ":nemesis\t:info\t:start\tnil",
    "0\t:info\t:cas\t:timed-out",
    '1\t:fail\t:read\tnil\t[:refused "no\\tway"]',
  ];
  const layouts = [
    (event: string) => `INFO  jepsen.util - ${event}`,
    (event: string, ms: number) =>
      `INFO [2024-01-06 15:07:52,00${ms}] jepsen worker 0 - jepsen.util ${event}`,
    (event: string, ms: number) =>
      `2024-01-06 15:07:52,00${ms}{GMT}\tINFO\t[jepsen worker 0] jepsen.util: ${event}`,
    (event: string) => `INFO  jepsen.util - ${event.replaceAll("\t", "   ")}`,
  ];
  const between =
    "INFO [2024-01-06 15:07:52,000] main - jepsen.core Setting up\n" +
    "java.net.ConnectException: no\n\tat clojure.core$foo.invoke(core.clj:1)\n";
  for (const layout of layouts) {
    const text = between + events.map(layout).join(`\n${between}`) + "\n";
    const { history, format } = await readText(text);
    assert.equal(format, "jepsen-log");
    assert.deepEqual(summarizeEvents(history), [
      "0 invoke cas [1,2]",
      "1 invoke read null",
      "nemesis info start null",
      "0 info cas [1,2]",
      "1 fail read null",
    ]);
    assert.deepEqual(history.map(({ error }) => error).slice(3), [
      "timed-out",
      ["refused", text.includes("   ") ? "no\tway" : "no\tway"],
    ]);
  }
  const dated = events.map(layouts[1]).join("\n");
  const { history } = await readText(dated);
  assert.deepEqual(history.map(({ time }) => time), [0, 1e6, 2e6, 3e6, 4e6]);
});

Deno.test("jepsen-log: a truncated event is rejected instead of ignored", async (t) => {
  const text = "INFO  jepsen.util - 0\t:invoke\t:read\tnil\n";
  await wording.rejects(
    t,
    readText(`${text}INFO  jepsen.util - 0\t:ok\n`),
    refusalAt(2),
  );
  await wording.rejects(
    t,
    readText(`${text}INFO  jepsen.util - 0\t:ok\t:read\t[1 2`),
    refusalAt(2),
  );
});

Deno.test("transaction-lines: steps are grouped by transaction, and sessions become processes", async () => {
  const { history, model, hasRealTime, notes } = await readText(
    "w(1,7,5,0)\nr(1,7,6,1)\nr(2,0,5,0)\nw(2,8,6,1)\nw(3,9,5,-1)\nr(3,1,5,-1)\n",
  );
  assert.equal(model, "rw-register");
  assert.equal(hasRealTime, false);
  assert.equal(notes.length, 2);
  assert.deepEqual(summarizeEvents(history), [
    '5 invoke txn [["w",1,7],["r",2,null]]',
    '5 ok txn [["w",1,7],["r",2,null]]',
    '6 invoke txn [["r",1,null],["w",2,8]]',
    '6 ok txn [["r",1,7],["w",2,8]]',
    '5 invoke txn [["w",3,9]]',
    '5 fail txn [["w",3,9]]',
  ]);
});

Deno.test("transaction-lines: a read of 0 is kept if 0 was written", async () => {
  const { history } = await readText("w(1,0,0,0)\nr(1,0,1,1)\n");
  assert.deepEqual(history[3].value, [["r", 1, 0]]);
});

Deno.test("transaction-lines: an error for a malformed step gives its line", async (t) => {
  await wording.rejects(t, readText("w(1,2,3,4)\nw(1,2,3)\n"), refusalAt(2));
  await wording.rejects(t, readText("w(1,2,3,4)\nw(1,5,4,4)\n"), refusalAt(2));
});

const [dbcop] = formats.flatMap(({ name, example }) =>
  name === "dbcop" && typeof example !== "string" ? [example] : []
);

Deno.test("dbcop: sessions are processes, and their transactions have no times", async () => {
  const { history, hasRealTime, model } = await readText(dbcop);
  assert.equal(model, "rw-register");
  assert.equal(hasRealTime, false);
  assert.deepEqual(summarizeEvents(history), [
    '0 invoke txn [["w",1,5]]',
    '0 ok txn [["w",1,5]]',
    '1 invoke txn [["r",1,null]]',
    '1 ok txn [["r",1,5]]',
  ]);
});

Deno.test("dbcop: an uncommitted transaction is indeterminate, and a failed step is dropped", async () => {
  const bytes = dbcop.slice();
  bytes[bytes.length - 1] = 0;
  bytes[bytes.length - 2] = 0;
  assert.deepEqual(summarizeEvents((await readText(bytes)).history).slice(2), [
    "1 invoke txn []",
    "1 info txn []",
  ]);
});

Deno.test("dbcop: a truncated or damaged file is rejected", async (t) => {
  for (let i = 48; i < dbcop.length; i++) {
    const cut = readText(dbcop.slice(0, i));
    await assert.rejects(cut, ({ message }: HistoryError) => {
      assertMentions(message, i);
      return true;
    });
  }
  await wording.rejects(t, readText(dbcop.slice(0, -1)), HistoryError);
  await wording.rejects(
    t,
    readText(Uint8Array.from([...dbcop, 1])),
    HistoryError,
  );
  const bytes = dbcop.slice();
  bytes[bytes.length - 1] = 7;
  await wording.rejects(t, readText(bytes), HistoryError);
});

const dbcopTxn = (committed: boolean, ...events: unknown[]) => ({
  events,
  committed,
});

Deno.test("dbcop-json: sessions become processes, with events as arrays or as objects", async () => {
  for (
    const [write, read] of [
      [["w", 1, 5], ["r", 1, null]],
      [
        { Write: { variable: 1, version: 5 } },
        { Read: { variable: 1, version: null } },
      ],
    ]
  ) {
    const data = [[dbcopTxn(true, write)], [], [dbcopTxn(false, read)]];
    for (const file of [data, { params: { id: 0 }, info: "", data }]) {
      for (const space of [0, 2]) {
        const { history, format, hasRealTime } = await readText(
          JSON.stringify(file, null, space),
        );
        assert.deepEqual([format, hasRealTime], ["dbcop-json", false]);
        assert.deepEqual(summarizeEvents(history), [
          '0 invoke txn [["w",1,5]]',
          '0 ok txn [["w",1,5]]',
          '2 invoke txn [["r",1,null]]',
          '2 info txn [["r",1,null]]',
        ]);
      }
    }
  }
});

Deno.test("dbcop-json: an error for a malformed event names its transaction", async (t) => {
  const read = (transaction: unknown) =>
    readText(JSON.stringify([[dbcopTxn(true), transaction]]));
  await wording.rejects(t, read(dbcopTxn(true, ["w", 1, null])), HistoryError);
  await wording.rejects(t, read({ events: [] }), HistoryError);
});
