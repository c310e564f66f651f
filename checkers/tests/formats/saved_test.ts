/**
 * Tests histories that were altered by editors, shells, or copying and pasting.
 */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { formats, readRecords } from "../../reading/formats/read.ts";
import { check } from "../../mod.ts";
import {
  jsonLines,
  readErrorOf,
  readText,
  refusalAt,
} from "@glomers/test-support/histories";
import { HistoryError } from "../../mod.ts";
import { assertMentions, loadWording, tries } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const texts = formats.flatMap(({ name, example }) =>
  typeof example === "string" ? [{ name, example }] : []
);

function utf16(text: string, isLittleEndian: boolean): Uint8Array {
  const view = new DataView(new ArrayBuffer(2 * text.length));
  for (let i = 0; i < text.length; i++) {
    view.setUint16(2 * i, text.charCodeAt(i), isLittleEndian);
  }
  return new Uint8Array(view.buffer);
}

/** Transformations that must not affect the history in any format. */
const saved: Readonly<Record<string, (text: string) => string | Uint8Array>> = {
  "lines that end in CR": (content) => content.replaceAll("\n", "\r"),
  "lines that end in CRLF": (content) => content.replaceAll("\n", "\r\n"),
  "a byte order mark": (content) => `\ufeff${content}`,
  "UTF-16, little-endian": (content) => utf16(`\ufeff${content}`, true),
  "UTF-16, big-endian": (content) => utf16(`\ufeff${content}`, false),
  "blank lines": (content) => `\n${content.replaceAll("\n", "\n \n")}\n`,
  "no last newline": (content) => content.trimEnd(),
  "indented lines after the first": (content) =>
    content.replaceAll("\n", "\n "),
  "spaces after lines": (content) => content.replaceAll("\n", "  \n"),
};

Deno.test("histories: encoding and white space do not affect any format", async () => {
  for (const { name, example } of texts) {
    const clean = await readText(example);
    for (const [how, save] of Object.entries(saved)) {
      const text = save(example);
      assert.deepEqual(await readText(text), clean, `${name}, ${how}`);
      assert.deepEqual(await readText(text, 1), clean, `${name}, ${how}`);
    }
  }
});

const events = [
  { type: "invoke", process: 0, f: "write", value: ["x,]", '{"', { a: [] }] },
  { type: "ok", process: 0, f: "write", value: ["x,]", '{"', { a: [] }] },
  { type: "invoke", process: 1, f: "read", value: null },
];

Deno.test("json: the layout of events does not affect the history", async () => {
  const { history } = await readText(jsonLines(events));
  const pretty = (value: unknown) => JSON.stringify(value, null, 2);
  const layouts = [
    events.map(pretty).join("\n"),
    events.map(pretty).join(",\n"),
    events.map((content) => JSON.stringify(content)).join(""),
    `${JSON.stringify(events[0])}\n${events.slice(1).map(pretty).join("\n")}`,
    jsonLines(events).replaceAll("}\n", "},\n"),
    jsonLines(events).replaceAll("}\n", ",}\n"),
    pretty(events).replaceAll(/(?<=["}\]0-9l])(?=\n *[}\]])/g, ","),
    ...["history", "events", "operations", "rows"].flatMap((name) => [
      pretty({ [name]: events }),
      JSON.stringify({ test: { nodes: [{ id: 1 }] }, [name]: events, ok: [1] }),
      pretty({ result: { [name]: events }, status: "ok" }),
    ]),
  ];
  for (const layout of layouts) {
    for (const size of [1, 7, 1 << 16]) {
      assert.deepEqual((await readText(layout, size)).history, history, layout);
    }
  }
});

Deno.test("json: a wrapper object must be complete and have only one array of events", async (t) => {
  const text = JSON.stringify({ first: events, second: events });
  await wording.rejects(t, readText(text), refusalAt(1));
  const cut = JSON.stringify({ history: events, more: 1 }).slice(0, -1);
  for (const damaged of [cut, `${cut}}${cut}}`]) {
    await wording.rejects(t, readText(damaged), refusalAt(1));
  }
});

Deno.test("json: Python dicts and arrays of arrays are rejected with an explanation", async (t) => {
  await wording.rejects(
    t,
    readText("{'type': 'invoke', 'process': 0, 'value': None}\n"),
    HistoryError,
  );
  await wording.rejects(
    t,
    readText('[[0,"invoke","write",1],[0,"ok","write",1]]'),
    HistoryError,
  );
});

Deno.test("json: events inside a value are not mistaken for the history", async () => {
  const value = [{ type: "invoke", f: "x" }];
  for (
    const event of [
      { type: "invoke", process: 0, f: "write", value },
      { process: 0, value, type: "invoke", f: "write" },
    ]
  ) {
    const { history } = await readText(jsonLines([event]));
    assert.deepEqual(history.map((op) => op.value), [value]);
  }
});

Deno.test("jsonl: a truncated event in the middle of a file is reported", async (t) => {
  const [first, ...others] = events.map((content) => JSON.stringify(content));
  for (let length = 2; length < first.length; length++) {
    const text = [first.slice(0, length), ...others].join("\n");
    await assert.rejects(
      readText(text),
      ({ line }: HistoryError) => line === 1 || line === 2,
      text,
    );
  }
  await wording.rejects(
    t,
    readText(`${first}\n{"type":"ok",\n${others[0]}\n`),
    refusalAt(2),
  );
});

Deno.test("json: an error for excessive nesting gives its line", async (t) => {
  const nested = (depth: number) =>
    `{"type":"invoke","process":0,"f":"write","value":${
      "[".repeat(depth)
    }"[]\\"["${"]".repeat(depth)}}\n`;
  const [event] = jsonLines(events).split("\n");
  for (const depth of [500, 4000, 100_000]) {
    const value = nested(depth);
    for (
      const text of [`\n${value}`, `[\n${value}]`, `[${event},\n${value}]`]
    ) await wording.rejects(t, readText(text), refusalAt(2));
  }
  assert.equal(await readErrorOf(nested(499)), "none");
  const flat = {
    ...events[0],
    value: Array.from({ length: 999 }, () => ["["]),
  };
  assert.equal(await readErrorOf(jsonLines([flat])), "none");
});

Deno.test("jepsen-log: line prefixes are ignored, and unreadable events are reported", async (t) => {
  const log = "INFO  jepsen.util - 0\t:invoke\t:write\t3\n" +
    "INFO  jepsen.util - 0\t:ok\t:write\t3\n";
  const { history } = await readText(log);
  const color = "\x1b[32m";
  for (const before of [" ", "\t", "> ", "n1 | ", "[n1] ", "12: ", color]) {
    const text = log.replaceAll(/^/gm, before);
    assert.deepEqual((await readText(text)).history, history, before);
  }
  await wording.rejects(
    t,
    readText(`${log}INFO jepsen.util - 0 says :ok\n`),
    refusalAt(3),
  );
  const { notes } = await readText(
    `${log}\nINFO jepsen.util - Retrying\n0\t:invoke\t:read\tnil\n`,
  );
  assertMentions(notes[0], 2, 4);
  await wording.assert(t, notes[0]);
});

Deno.test("json: trailing commas are accepted with arbitrary values", async () => {
  await fc.assert(
    fc.property(fc.array(fc.json(), { minLength: 1 }), async (values) => {
      const lines = values.map((value, process) =>
        `{"type":"invoke","process":${process},"f":"x","value":${value}}`
      );
      const { history } = await readText(lines.join("\n"));
      const loose = lines.join("\n").replaceAll(/\}$/gm, "\n, }");
      assert.deepEqual((await readText(loose)).history, history);
      assert.deepEqual((await readText(`[${lines},]`)).history, history);
    }),
    { numRuns: tries(200) },
  );
});

function recordsOf(text: string): ReturnType<typeof readRecords> {
  return readRecords(new Blob([text]).stream());
}

Deno.test("csv, json: records with unknown field names are recognized", async (t) => {
  const records = [
    { who: "a", what: "write", arg: 1, t0: 1, t1: 2 },
    { who: "b", what: "read", arg: 1, t0: 3, t1: 4 },
  ];
  const table = "who,what,arg,t0,t1\na,write,1,1,2\nb,read,1,3,4\n";
  const files = [
    table,
    table.replaceAll(",", ";"),
    `Results, Monday, first run\n\n${table}`,
    JSON.stringify(records),
    JSON.stringify({ ops: records }),
    JSON.stringify({ nodes: [{ id: 1 }], run: { stuff: records } }, null, 2),
  ];
  for (const file of files) {
    assert.deepEqual((await recordsOf(file)).records, records, file);
  }
  const twice = JSON.stringify({ ops: records, more: records });
  await wording.rejects(t, readText(twice), HistoryError);
});

Deno.test("jsonl: the steps of a transaction are not mistaken for the history", async () => {
  const record = { who: 0, ops: [{ a: "r", b: "x", c: 1 }] };
  const { records } = await recordsOf(jsonLines([record, record]));
  assert.deepEqual(records, [record, record]);
});

Deno.test("histories: a field with two different values is refused", async (t) => {
  const files = (second: number) => [
    `process,type,f,value,Value\n0,invoke,write,1,${second}\n`,
    `process,type,f,value\n0,invoke,write,"{'a': 1, 'a': ${second}}"\n`,
    `{"process":0,"type":"invoke","f":"write","value":1,"value":${second}}\n`,
    `[{"process":0,"type":"invoke","f":"w","value":{"a":1,"a" :${second},}}]`,
    `{:process 0 :type :invoke :f :write :value 1 :value ${second}}\n`,
  ];
  for (const file of files(2)) {
    await wording.rejects(t, readText(file), HistoryError);
  }
  for (const file of files(1)) {
    assert.equal(await readErrorOf(file), "none", file);
  }
});

Deno.test("csv: keys that are spelled differently stay different", async () => {
  const keys = ["7", "007", "1.1", "1.10", "1e3", "12e345"];
  const rows = keys.map((key) => `0,invoke,read,${key}\n`).join("");
  const { records } = await recordsOf(`process,type,f,KEY\n${rows}`);
  assert.deepEqual(
    records.map((record) => record.KEY),
    [7, "007", 1.1, "1.10", "1e3", "12e345"],
  );
});

Deno.test("csv: a surprising conversion of a cell gets a note", async (t) => {
  for (const cell of ["None", "nan", "1.000", "1,000", "007"]) {
    const table = `process;type;f;value\n0;invoke;write;${cell}\n`;
    const { notes } = await recordsOf(table);
    assert.equal(notes.length, 1, cell);
    assertMentions(notes[0], `"${cell}"`, 2);
    await wording.assert(t, notes[0]);
  }
});

Deno.test("csv: no row or column is dropped silently", async (t) => {
  const headless = await recordsOf("0,Invoke,put,k,1\n0,ok,put,k,2\n");
  assert.equal(headless.records.length, 2);
  const unnamed = await recordsOf("process,type,f,\n0,invoke,write,5\n");
  assert.equal(unnamed.records[0].column4, 5);
  const short = await recordsOf("process,type,f,value\n0,invoke,write\n");
  assertMentions(short.notes[0], 2);
  await wording.assert(t, short.notes[0]);
});

Deno.test("jepsen-log: keyword values, error texts and stray operations are kept", async (t) => {
  const { records, notes } = await recordsOf(
    "INFO jepsen.util - 0 :invoke :write :red\n" +
      "INFO jepsen.util - 0 :info :write 1 lost 2nd reply\n" +
      "INFO my.logger - 1 :ok :read 3\n",
  );
  assert.equal(records[0].value, "red");
  assert.equal(records[1].error, "lost 2nd reply");
  assertMentions(notes[0], 3);
  await wording.assert(t, notes[0]);
});

Deno.test("kv: nemesis events need no key, and a completion needs no value", async () => {
  const { history } = await readText(
    '{:process 0, :type :invoke, :f :put, :key "x", :value "a"}\n' +
      "{:process :nemesis, :type :info, :f :start, :value nil}\n" +
      '{:process 0, :type :ok, :f :put, :key "x"}\n' +
      '{:process 0, :type :invoke, :f :get, :key "x"}\n' +
      '{:process 0, :type :ok, :f :get, :key "x", :value "a"}\n',
  );
  assert.equal(check(history, "kv").valid, true);
});

Deno.test("kv: a get without a result is not a read of nil", async (t) => {
  const read = readText(
    '{:process 0, :type :invoke, :f :get, :key "x", :value nil}\n' +
      '{:process 0, :type :ok, :f :get, :key "x"}\n',
  );
  await wording.rejects(t, read, refusalAt(2));
});
