/**
 * Tests that findings deserve their names and show what distinguishes them.
 */
import assert from "node:assert/strict";
import { assertVerified, verifyFindings } from "@glomers/test-support/evidence";
import { transactionHistory } from "@glomers/test-support/histories";
import { nameKinds } from "../../findings/name_kinds.ts";
import { formatFindings } from "../../findings/text.ts";
import { type History, NEMESIS, type Op } from "../../history/history.ts";
import { check, type CheckOptions, type Finding } from "../../mod.ts";
import { explainedTypes } from "../../findings/result.ts";

type Row = readonly [process: Op["process"], f: string, value: unknown];

/** Builds a history of operations that ran one after another. */
function serial(...rows: readonly Row[]): History {
  return rows.flatMap(([process, f, value]) => {
    const types: Op["type"][] = process === NEMESIS
      ? ["info"]
      : ["invoke", "ok"];
    return types.map((type) => ({
      process,
      f,
      type,
      value: type === "invoke" && f === "read" ? null : value,
    }));
  }).map((event, index) => ({ ...event, index, time: index * 1e6 }));
}

function findingsIn(
  history: History,
  model: string,
  options?: CheckOptions,
): readonly Finding[] {
  const result = check(history, model, options);
  assertVerified(result, history);
  return result.findings ?? [];
}

function namesOf(findings: readonly Finding[]): string[] {
  return findings.map(({ type, called = type }) => called);
}

function assertRefused(
  finding: Finding,
  called: string,
  history: History,
): void {
  const problems = verifyFindings([{ ...finding, called }], history);
  assert.deepEqual(problems.map(({ rule }) => rule), ["definition"]);
}

Deno.test("a write is lost only if it is never read again", () => {
  const rows: Row[] = [[0, "write", 1], [1, "read", null]];
  assert.deepEqual(namesOf(findingsIn(serial(...rows), "register")), [
    "forgotten",
  ]);
  const history = serial(...rows, [1, "read", 1]);
  const findings = findingsIn(history, "register");
  assert.deepEqual(namesOf(findings), ["stale"]);
  assertRefused(findings[0], "forgotten", history);
});

Deno.test("a lost append is not also a stale read", () => {
  const history = transactionHistory(
    "append x 1\n\nappend x 2\n\nappend x 3\n\nr x [1 3]",
  );
  assert.deepEqual(explainedTypes(check(history, "list-append")), [
    "lost append (G0-realtime, G-single-item-realtime)",
  ]);
});

Deno.test("transactions of one step have no fractured read", () => {
  const history = serial(
    [0, "txn", [["w", "x", 1]]],
    [1, "txn", [["w", "x", 2]]],
    [1, "txn", [["r", "x", 1]]],
    [0, "txn", [["r", "x", 2]]],
  );
  const findings = findingsIn(history, "rw-register", {
    consistencyModels: ["sequential"],
  });
  assert.deepEqual(namesOf(findings), ["session-order-violation"]);
  assertRefused(findings[0], "fractured-read", history);
});

Deno.test("a read that overlaps the write that it misses is not stale", () => {
  const history = transactionHistory("r x [], append y 1\nr y [], append x 1");
  const [finding] = findingsIn(history, "list-append");
  for (
    const name of [
      "stale",
      "lost-append",
      "lost-update",
      "premature-read",
      "reordered-writes",
    ]
  ) {
    assertRefused(finding, name, history);
  }
});

Deno.test("the verdict names each kind once and omits none", () => {
  const history = transactionHistory([
    "r a [], r a [1]\nappend a 1",
    "r b [], append b 1\nr b [], append b 2",
    "r b [1 2]",
    "r c [], append d 1\nr d [], append c 1",
  ].join("\n\n"));
  assert.deepEqual(explainedTypes(check(history, "list-append")), [
    "non-repeatable read (internal)",
    "lost update (G-single-item)",
    "write skew (G2-item)",
  ]);
});

Deno.test("the verdict leads with the kind that decided it", () => {
  const types = ["empty-transaction-graph", "stuck"];
  const [first] = nameKinds(types, types.map((type) => ({ type })));
  assert.match(first, /stuck/);
});

Deno.test("findings show where two long values differ", () => {
  const whole = Array.from({ length: 40 }, (_, i) => 1000 + i);
  const changed = whole.with(20, 1021).with(21, 1020);
  const lists = serial(
    ...whole.map((element): Row => [0, "txn", [["append", "x", element]]]),
    [1, "txn", [["r", "x", whole]]],
    [2, "txn", [["r", "x", changed]]],
  );
  const registers = serial([0, "write", whole], [0, "write", changed], [
    1,
    "read",
    whole,
  ]);
  for (
    const findings of [
      findingsIn(lists, "list-append"),
      findingsIn(registers, "register"),
    ]
  ) {
    const [text] = formatFindings(findings);
    assert.match(text, /1020,1021/);
    assert.match(text, /1021,1020/);
  }
});

Deno.test("a loss shows the fault and the first read that lacks the value", () => {
  const history = serial(
    [0, "add", 2],
    [1, "read", [2]],
    [NEMESIS, "kill", ["primary"]],
    [1, "read", []],
    [1, "read", []],
    [1, "read", []],
    [NEMESIS, "start", ["primary"]],
  );
  const [{ steps }] = findingsIn(history, "set-full");
  assert.deepEqual(steps.map(({ operation }) => operation), [1, 3, 4, 6, 10]);
});
