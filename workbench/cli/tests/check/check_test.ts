/** End-to-end tests of the `check` command. */
import assert from "node:assert/strict";
import { counter, kafka, linKv, txn } from "@glomers/solutions";
import { type Program } from "@glomers/maelstrom";
import {
  CheckFolder,
  normalized,
  rejection,
} from "@glomers/test-support/system";
import { simulateAndStore } from "@glomers/test-support/browser";
import { assertSnapshot, needs } from "@glomers/test-support";
import { exitCode } from "../../exit_code.ts";
import { checkCommand } from "../../commands/check/check.ts";

// cspell:ignore registr

/**
 * Returns a history that writes 1 to a register and then reads the given value.
 */
const register = (read: number) => [
  '{"process":0,"type":"invoke","f":"txn","value":[["w","x",1]]}',
  '{"process":0,"type":"ok","f":"txn","value":[["w","x",1]]}',
  '{"process":1,"type":"invoke","f":"txn","value":[["r","x",null]]}',
  `{"process":1,"type":"ok","f":"txn","value":[["r","x",${read}]]}`,
];

const runs: readonly (readonly [string, Program, string])[] = [
  ["counter", counter, "-w pn-counter --nemesis partition --time-limit 10"],
  ["kafka", kafka, "-w kafka --rate 50 --time-limit 5"],
  [
    "txn",
    txn,
    "-w txn-rw-register --consistency-models serializable --rate 200 " +
    // No fault is near an anomaly, which only `check` would cite.
    "--latency 50 --nemesis partition --nemesis-schedule random --time-limit 6",
  ],
  ["lin_kv", linKv, "-w lin-kv --rate 50 --time-limit 5 --node-count 3"],
];

for (const [name, program, flags] of runs) {
  Deno.test(
    `check: checking a stored run of ${name}.ts writes identical files`,
    needs("slow"),
    async () => {
      using kept = await simulateAndStore(program, flags);
      using desk = new CheckFolder();
      const { code, out, err } = await desk.check(kept.folder, "--no-report");
      const { valid } = kept.result;
      assert.equal(code, exitCode({ valid }), out + err);
      for (const file of ["results.json", "results.edn", "history.jsonl"]) {
        assert.equal(
          Deno.readTextFileSync(`${desk.path}/store/latest/${file}`),
          Deno.readTextFileSync(`${kept.folder}/${file}`),
          file,
        );
      }
    },
  );
}

Deno.test(
  "check: a valid history exits with 0, and an invalid one exits with 1 and gets a report",
  needs("slow"),
  async () => {
    using desk = new CheckFolder();
    desk.write("good.jsonl", ...register(1)).write("bad.jsonl", ...register(9));
    const good = await desk.check("good.jsonl", "--no-report");
    assert.equal(good.code, 0, good.out + good.err);
    assertSnapshot(import.meta.url, "cli_check/valid", normalized(good.out));
    desk.write(
      "bad.jsonl",
      ...register(1),
      '{"process":0,"type":"invoke","f":"txn","value":[["r","x",null]]}',
      '{"process":0,"type":"ok","f":"txn","value":[["r","x",null]]}',
    );
    const bad = await desk.check("bad.jsonl");
    assert.equal(bad.code, 1, bad.out + bad.err);
    assertSnapshot(import.meta.url, "cli_check/invalid", normalized(bad.out));
    const verbose = await desk.check("bad.jsonl", "--verbose");
    assertSnapshot(
      import.meta.url,
      "cli_check/verbose",
      normalized(verbose.out),
    );
    const page = "store/latest/report.html";
    assert.match(
      Deno.readTextFileSync(`${desk.path}/${page}`),
      /^<!doctype html>/,
    );
    const weaker = await desk.summary(
      "bad.jsonl",
      "--consistency-models",
      "serializable",
    );
    assert.equal(weaker.valid, true);
  },
);

Deno.test(
  "check: several files print a line each and a total, and the worst verdict sets the exit code",
  needs("slow"),
  async () => {
    using desk = new CheckFolder();
    desk.write("good.jsonl", ...register(1))
      .write("cut.jsonl", ...register(1), '{"process":0,"type":"inv')
      .write("two.jsonl", ...register(1), register(1)[1])
      .write(
        "which.jsonl",
        '{"process":0,"type":"invoke","f":"add","value":1}',
      );
    const { code, out } = await desk.check(
      "which.jsonl",
      "good.jsonl",
      "cut.jsonl",
      "two.jsonl",
      "none.jsonl",
    );
    assert.equal(code, 2, out);
    assertSnapshot(import.meta.url, "cli_check/many", normalized(out));
  },
);

Deno.test("check: unusable input prints an error without a stack trace and exits with 2", async () => {
  using desk = new CheckFolder();
  const invoke = (f: string) => [
    `{"process":0,"type":"invoke","f":"${f}","value":1}`,
    `{"process":0,"type":"ok","f":"${f}","value":1}`,
  ];
  desk.write("add.jsonl", ...invoke("add")).write("good.jsonl", ...register(1));
  const { code, out, err } = await desk.checkInProcess("add.jsonl");
  assert.equal(code, 2, out);
  assert.doesNotMatch(err + out, /\n {4}at /);
  const [add, good] = ["add", "good"].map((name) =>
    `${desk.path}/${name}.jsonl`
  );
  const messages = [err];
  for (
    const args of [
      [],
      [add, "--model", "rw-register"],
      [add, "--model", "bogus"],
      [add, "--model", "cas-registr"],
      [good, "--model", "./none.ts"],
      [good, "-w", "echo", "--model", "kafka"],
      [add, "--model", "set-full", "--consistency-models", "serializable"],
      [desk.path],
    ]
  ) messages.push(await rejection(() => checkCommand(args)));
  desk.write("history.jsonl", ...register(1));
  messages.push(await rejection(() => checkCommand([desk.path])));
  assertSnapshot(
    import.meta.url,
    "cli_check/errors",
    normalized(messages.join("\n"), desk.path),
  );
});

Deno.test("check: --model accepts a workload's name and rejects operations that it lacks", async () => {
  using desk = new CheckFolder();
  desk.write(
    "stack.jsonl",
    '{"process":0,"type":"invoke","f":"push","value":1}',
    '{"process":0,"type":"ok","f":"push","value":1}',
  );
  const args = [`${desk.path}/stack.jsonl`, "--model", "lin-kv"];
  assert.match(await rejection(() => checkCommand(args)), /\bpush\b/);
});

Deno.test(
  "check: a folder that check stored can be checked again",
  needs("slow"),
  async () => {
    using desk = new CheckFolder().write("history.jsonl", ...register(2));
    for (const path of ["history.jsonl", "store/latest"]) {
      const { code, err } = await desk.check(path, "--no-report");
      assert.equal(code, 1, err);
    }
  },
);

Deno.test("check: a consistency model after --model is sent to its own flag", async () => {
  using desk = new CheckFolder();
  const { err } = await desk.checkInProcess(
    "history.jsonl",
    "--model",
    "serializable",
  );
  assert.match(err, /--consistency-models serializable/);
});
