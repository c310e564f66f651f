/** Tests the handling of very large and very deeply nested values. */
import assert from "node:assert/strict";
import { abridge } from "../../findings/abridge.ts";
import { refuseDeepRecords } from "../../reading/formats/nesting.ts";
import { readErrorOf, readText } from "@glomers/test-support/histories";
import { HistoryError } from "../../mod.ts";
import { assertMentions, loadWording, needs } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const DEPTH = 20_000;
const MAX_DEPTH = 500;

async function assertTooDeep(file: string): Promise<void> {
  assertMentions(await readErrorOf(file), MAX_DEPTH);
}

function nested(opening: string, closing = "", depth = DEPTH): string {
  return `${opening.repeat(depth)}1${closing.repeat(depth)}`;
}

function csvWith(value: string): string {
  return `process,type,f,value\n0,invoke,write,"${value}"\n`;
}

function ednWith(value: string): string {
  return `{:process 0, :type :invoke, :f :write, :value ${value}}\n`;
}

Deno.test("limits: deep Python literals are refused", async () => {
  for (
    const value of [nested("(", ",)"), nested("([", "])"), nested("{'a':", "}")]
  ) {
    await assertTooDeep(csvWith(value));
  }
});

Deno.test("limits: deep EDN is refused, in files and in logs", async () => {
  for (const prefix of ["#tag ", "^", "^:a ", "#_", "'", "#'", "#{", "("]) {
    const value = nested(prefix);
    const line = "INFO jepsen.util - 0\t:invoke\t:write\t";
    for (const file of [ednWith(value), line + value, `${line}1\t${value}`]) {
      await assertTooDeep(file);
    }
  }
});

Deno.test("limits: EDN map keys cannot grow exponentially", async (t) => {
  await wording.rejects(
    t,
    readText(ednWith(nested("{", " 1}", 40))),
    HistoryError,
  );
  assert.equal(
    await readErrorOf(ednWith("{[99999999999999999999] 1}")),
    "none",
  );
});

Deno.test("limits: deep JSON beside the records is refused", async (t) => {
  const file = `{"ops":[{"type":"invoke"}],"more":${nested("[", "]")}}`;
  await assertTooDeep(file);
  await wording.rejects(t, readText(file), HistoryError);
});

Deno.test("limits: a record that contains itself is refused", () => {
  const value: unknown[] = [];
  value.push(value);
  assert.throws(() => refuseDeepRecords([{}, { value }]), { line: 2 });
});

Deno.test(
  "limits: a huge Python string is read",
  needs("slow"),
  async () => {
    const value = "a".repeat(10_000_000);
    const { history } = await readText(csvWith(`'${value}'`));
    assert.ok(history[0].value === value);
  },
);

Deno.test("limits: huge parts of a result are shortened and stay distinct", () => {
  const half = "a".repeat(100_000);
  const result = abridge({
    explanation: [`The read of "${half}" is stale.`, "a ".repeat(100_000)],
    steps: [{ value: `${half}1${half}` }, { value: `${half}2${half}` }],
    byKey: { [half]: { value: new Array(1_000_000).fill(1) } },
  });
  assert.ok(JSON.stringify(result).length < 5_000);
  assert.match(result.explanation[0], /^The read of "a+….*" is stale\.$/);
  assert.notEqual(result.steps[0].value, result.steps[1].value);

  const ordinary = { explanation: ["A text."], value: [1n, { a: null }] };
  assert.equal(abridge(ordinary), ordinary);
});

Deno.test("limits: an internal error does not exit with the code for invalid", async () => {
  const command = import.meta.resolve("../../../workbench/cli/command.ts");
  const program = `import { runCommand } from ${JSON.stringify(command)};
    await runCommand("check", () => "", () => { throw new RangeError("bug"); });`;
  const { code, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["eval", program],
  }).output();
  assert.match(new TextDecoder().decode(stderr), /RangeError: bug/);
  assert.equal(code, 2);
});
