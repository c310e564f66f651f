/** Tests that commands print untrusted text safely. */
import assert from "node:assert/strict";
import { escapeControls } from "../print.ts";
import { CheckFolder } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

Deno.test("terminal: control characters are escaped, but tabs and line endings are kept", () => {
  assert.equal(
    escapeControls("a\tb\r\nc\x1b]0;title\x07 d\re\x9b2J é\n"),
    "a\tb\r\nc\\u001b]0;title\\u0007 d\\u000de\\u009b2J é\n",
  );
});

Deno.test("terminal: bidirectional controls and workflow commands are escaped", () => {
  const cases: readonly (readonly [string, string])[] = [
    ["a\u202eb\u2066c\u061cd\u2028", "a\\u202eb\\u2066c\\u061cd\\u2028"],
    ["::error::x", "\\u003a:error::x"],
    [
      "a\r\n \t\u00a0\u3000::warning::x",
      "a\r\n \t\u00a0\u3000\\u003a:warning::x",
    ],
    ["text ##[error]x ###[group]", "text ##\\u005berror]x ###\\u005bgroup]"],
    ["at std::io::read, [::1], ## [x]", "at std::io::read, [::1], ## [x]"],
  ];
  for (const [text, expected] of cases) {
    assert.equal(escapeControls(text), expected);
    assert.equal(escapeControls(expected), expected);
  }
});

Deno.test("terminal: escaped JSON has the same value", () => {
  const value = { "##[a]": ["\n::b::", "\\\x7f\x9b\u202e", "\\##["] };
  assert.deepEqual(
    JSON.parse(escapeControls(JSON.stringify(value, null, 2))),
    value,
  );
});

Deno.test(
  "terminal: escape sequences in histories and file names are not printed raw",
  needs("slow"),
  async () => {
    using desk = new CheckFolder();
    const name = "\x1b[2J.jsonl";
    const f = JSON.stringify("re\x1b[2Jad");
    desk.write(name, `{"process":0,"type":"invoke","f":${f},"value":1}`);
    for (const model of ["noop", "register"]) {
      const { out, err } = await desk.check(name, "--model", model);
      assert.ok(!(out + err).includes("\x1b"));
      assert.match(out + err, /\\u001b\[2J\.jsonl/);
    }
  },
);

Deno.test(
  "terminal: a value of 10 MB is truncated",
  needs("slow"),
  async () => {
    using desk = new CheckFolder();
    const event = { process: 0, f: "read", value: "x".repeat(1e7) };
    desk.write(
      "long.jsonl",
      '{"process":0,"type":"invoke","f":"write","value":1}',
      '{"process":0,"type":"ok","f":"write","value":1}',
      ...["invoke", "ok"].map((type) => JSON.stringify({ type, ...event })),
    );
    const { code, out } = await desk.check("long.jsonl", "--model", "register");
    assert.equal(code, 1);
    assert.match(out, /"x+….*\b10000000\b.*…x+"/);
    assert.ok(out.length < 50_000, `${out.length} characters`);
  },
);
