/** Tests of `check --convert`, `--print-converter` and `--merge`. */
import assert from "node:assert/strict";
import {
  check,
  type Converter,
  HistoryError,
  readHistory,
} from "@glomers/checkers";
import { CheckFolder, codeOf, outputOf } from "@glomers/test-support/system";
import { assertMentions, needs } from "@glomers/test-support";

const PAGE = "docs/formats.md";

const etcdExample = (name: string): string =>
  Deno.readTextFileSync(
    new URL(`../../../../examples/etcd/${name}`, import.meta.url),
  );

const json = (records: readonly object[]): string[] =>
  records.map((record) => JSON.stringify(record));

const read = (lines: readonly string[], convert: Converter) =>
  readHistory(new Blob([lines.join("\n")]).stream(), { convert });

Deno.test("convert: a record becomes zero, one or several records", async () => {
  const lines = ['{"note":"start"}', '{"put":1.0,"at":1}', '{"got":2,"at":5}'];
  const history = await read(lines, ({ note, put, got, at }) => {
    if (note !== undefined) return [];
    const f = put === undefined ? "read" : "write";
    return [
      { type: "invoke", process: 0, f, value: put && put + 0, time: at },
      { type: "ok", process: 0, f, value: put ?? got, time: at + 1 },
    ];
  });
  assert.deepEqual(history.history.map(({ value }) => value ?? null), [
    1,
    1,
    null,
    2,
  ]);
  assertMentions(history.notes.join(), "1 of 3");
  assert.equal(check(history, "register").valid, false);
});

const operation = { process: 0, f: "write", input: 1, start: 1, end: 2 };

const mistakes: Readonly<Record<string, () => unknown>> = {
  "throws": () => assert.fail("mistake"),
  "returns nothing": () => undefined,
  "is asynchronous": () => Promise.resolve(operation),
  "computes NaN": () => ({ ...operation, end: NaN }),
  "returns a Set": () => ({ ...operation, input: [new Set()] }),
  "returns a record that the rules refuse": () => ({ ...operation, start: 5 }),
};

for (const [name, mistake] of Object.entries(mistakes)) {
  Deno.test(`convert: a converter that ${name} is reported with the record's line`, async () => {
    const convert = ({ n }: { n: number }) =>
      (n === 1 ? operation : mistake()) as object;
    await assert.rejects(
      read(['{"n":1}', "", '{"n":2}'], convert),
      (error) => error instanceof HistoryError && error.line === 3,
    );
  });
}

Deno.test(
  "convert: a refusal leads to a starter, which becomes a converter",
  needs("slow"),
  async () => {
    using folder = new CheckFolder().write(
      "h.jsonl",
      ...json([
        { client: 0, op: { Put: 1 }, start: 1, end: 2 },
        { client: 0, op: { Get: null }, result: 2, start: 3, end: 4 },
      ]),
    );
    const refusal = await folder.checkInProcess("h.jsonl");
    assert.equal(refusal.code, 2);
    assertMentions(refusal.err, "--convert", "--print-converter");
    const { out: starter } = await folder.checkInProcess(
      "h.jsonl",
      "--print-converter",
    );
    assertMentions(starter, "record.client", '"Put": 1');
    const converter = starter
      .replace("f: undefined", 'f: "Put" in record.op ? "write" : "read"')
      .replace("input: record.op", "input: record.op.Put")
      .replace("output: undefined", "output: record.result");
    folder.write("c.ts", converter).write(
      "bad.ts",
      converter.replace("op.Put", "no.Put"),
    );
    const flags = ["h.jsonl", "--no-report", "--convert"];
    assert.equal((await folder.summary(...flags, "c.ts")).valid, false);
    const { code, err } = await folder.check(...flags, "bad.ts");
    assert.equal(code, 2);
    assert.match(err, /h\.jsonl: line 1: .*TypeError.*bad\.ts:\d+/);
  },
);

Deno.test("convert: any text can be read as lines", async () => {
  using folder = new CheckFolder()
    .write("log.txt", "0 write 5 1-2", "1 read 5 3-4")
    .write(
      "c.js",
      `export default ({ text }) => {
        const [process, f, value, start, end] = text.split(/[ -]/);
        return { process: +process, f, value: +value, start: +start, end: +end };
      };`,
    );
  const { valid } = await folder.summary(
    ..."log.txt --format lines --convert c.js".split(" "),
  );
  assert.equal(valid, true);
});

/** Returns the events of one operation in a log that names no client. */
const logOf = (f: string, value: number, start: number): string[] =>
  json([
    {
      type: "invoke",
      f,
      value: f === "write" ? value : null,
      time: start,
      index: 0,
    },
    { type: "ok", f, value, time: start + 1, index: 1 },
  ]);

Deno.test(
  "merge: the logs of several clients are one history in order of time",
  needs("slow"),
  async () => {
    using folder = new CheckFolder()
      .write("reader.jsonl", ...logOf("read", 1, 5))
      .write("first.jsonl", ...logOf("write", 1, 1))
      .write("second.jsonl", ...logOf("write", 2, 3))
      .write("untimed.jsonl", '{"type":"invoke","f":"read"}');
    const merge = (
      ...names: string[]
    ) => ["--merge", "--no-report", ...names.map((name) => `${name}.jsonl`)];
    const valid = await folder.check(...merge("reader", "first"));
    assert.equal(valid.code, 0, valid.err);
    assertMentions(valid.out, "common clock");
    const stale = await folder.summary(...merge("reader", "second", "first"));
    assert.equal(stale.valid, false);
    const apart = await folder.check(
      "--no-report",
      "--model=register",
      "reader.jsonl",
      "first.jsonl",
    );
    assertMentions(apart.out, "add --merge");
    const refused = await folder.checkInProcess(...merge("first", "untimed"));
    assert.equal(refused.code, 2);
    assertMentions(refused.err, "line 1 of untimed.jsonl");
  },
);

Deno.test("check: the only model that fits is used", async () => {
  using folder = new CheckFolder().write(
    "h.jsonl",
    ...json([
      { client: 0, op: "set", key: "a", value: "x", start: 1, end: 2 },
      { client: 0, op: "append", key: "a", value: "y", start: 3, end: 4 },
      { client: 0, op: "get", key: "a", value: "xy", start: 5, end: 6 },
    ]),
  );
  assert.equal((await folder.summary("h.jsonl")).model, "kv");
});

Deno.test(
  "convert: the converter for serde's enums from the docs works",
  needs("slow"),
  async () => {
    using folder = new CheckFolder()
      .write("h.jsonl", codeOf(PAGE, "serde.jsonl"))
      .write("c.ts", codeOf(PAGE, "serde.ts"));
    const { out } = await folder.check(
      "h.jsonl",
      "--convert",
      "c.ts",
      "--no-report",
    );
    const command = "check mine/serde.jsonl --convert mine/serde.ts";
    assert.match(out, outputOf(PAGE, `./run.sh ${command}`));
  },
);

/** Formats an operation as etcd's tests do, with one field per line. */
function etcdRecord(
  ClientId: number,
  Call: number,
  Input: object,
  Output: { Error?: string },
): string {
  const Return = Output.Error ? -1 : Call + 1;
  return JSON.stringify(
    { ClientId, Input, Call, Output: { Error: "", ...Output }, Return },
    null,
    2,
  );
}

const etcdPut = (Value: string) => ({
  Type: "txn",
  Txn: {
    Conditions: null,
    OperationsOnSuccess: [{
      Type: "put-operation",
      Put: { Key: "k", Value: { Value } },
    }],
    OperationsOnFailure: null,
  },
});

Deno.test("convert: the example model of etcd checks the reports of several clients", async () => {
  const range = {
    Type: "range",
    Range: { Start: "a", End: "z", Limit: 0, Revision: 0 },
  };
  const reply = (Value: string, Revision: number): object => ({
    Range: {
      KVs: [{ Key: "k", Value: { Value }, ModRevision: Revision }],
      Count: 1,
    },
    Revision,
  });
  const written: object = {
    Txn: { Failure: false, Results: [{}] },
    Revision: 2,
  };
  using folder = new CheckFolder()
    .write("c.ts", etcdExample("convert.ts"))
    .write("m.ts", etcdExample("model.ts"))
    .write(
      "writer.json",
      etcdRecord(0, 10, etcdPut("a"), written),
      etcdRecord(0, 20, etcdPut("b"), { Error: "context deadline exceeded" }),
    )
    .write("fresh.json", etcdRecord(1, 30, range, reply("b", 3)))
    .write("stale.json", etcdRecord(2, 40, range, reply("a", 2)));
  const flags = "--merge --convert c.ts --model ./m.ts --no-report writer.json";
  for (
    const [readers, expected] of [
      ["fresh.json", true],
      ["stale.json", true],
      ["fresh.json stale.json", false],
    ] as const
  ) {
    const { valid } = await folder.summary(...`${flags} ${readers}`.split(" "));
    assert.equal(valid, expected, readers);
  }
});

Deno.test(
  "merge: the logs of killed clients are read, but other damage is refused",
  needs("slow"),
  async () => {
    using folder = new CheckFolder()
      .write("writer", ...logOf("write", 1, 1))
      .write("reader", ...logOf("read", 2, 5))
      .write("witness", ...logOf("read", 1, 5));
    const mergeWith = (text: string, ...args: string[]) => {
      Deno.writeTextFileSync(`${folder.path}/killed`, text);
      return folder.check(
        "--merge",
        "--no-report",
        "killed",
        "writer",
        ...args,
      );
    };
    const [invocation] = logOf("write", 2, 3);
    const torn = await mergeWith(`${invocation}\n{"type":"o`, "reader");
    assert.equal(torn.code, 0, torn.err);
    assertMentions(torn.out, "partial last line is ignored");
    for (const text of ["", '{"type":"inv']) {
      assert.equal((await mergeWith(text, "witness")).code, 0);
      const { out } = await mergeWith(text, "reader");
      assertMentions(out, "Unknown", "--map truncated=ignore");
      const confirmed = await mergeWith(
        text,
        "reader",
        "--map=truncated=ignore",
      );
      assert.equal(confirmed.code, 1);
    }
    for (
      const text of [`{"type":\n${invocation}`, `${invocation}\n{"type":?}`]
    ) {
      const { code, err } = await mergeWith(text);
      assert.equal(code, 2);
      assert.doesNotMatch(err, /was killed|truncated=ignore/);
    }
  },
);

Deno.test("merge: a shared process ID is reported with both files", async () => {
  const log = (time: number): string[] =>
    json([
      { type: "invoke", process: 7, f: "write", value: 1, time },
      { type: "ok", process: 7, f: "write", value: 1, time: time + 2 },
    ]);
  using folder = new CheckFolder().write("a", ...log(1)).write("b", ...log(2));
  const { err } = await folder.checkInProcess("--merge", "a", "b");
  assertMentions(err, "process 7", "line 2 of a", "line 1 of b");
});
