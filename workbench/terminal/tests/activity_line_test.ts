/** Checks the line that shows progress while the main thread is blocked. */
import assert from "node:assert/strict";

const ERASE = "\r\x1b[K";

const urlOf = (name: string) => new URL(`../${name}.ts`, import.meta.url);

/** Runs code that uses the line, and returns what it wrote to stderr. */
async function stderrOf(code: string): Promise<string> {
  const imports = `
    import { ActivityLine, showActivity, startActivityLine }
      from "${urlOf("activity_line")}";
    import { guardOutput } from "${urlOf("standard_streams")}";
    guardOutput();`;
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["eval", "--quiet", `${imports} { ${code} }`],
  }).output();
  const text = new TextDecoder().decode(stderr);
  assert.ok(success, text);
  return text;
}

Deno.test("the line is drawn during a busy loop, and erased before other output", async () => {
  const text = await stderrOf(`
    const line = new ActivityLine({ delay: 0, interval: 1 });
    showActivity("checking\\n\\x1b " + "x".repeat(200));
    console.error("first");
    while (!line.isShown);
    console.error("second");
    while (!line.isShown);
    line[Symbol.dispose]();`);
  const drawn = text.slice(text.indexOf("first")).split(ERASE);
  const lines = drawn.filter((piece) => /^\d+ s: /.test(piece));
  assert.ok(lines.length >= 2);
  for (const line of lines) {
    assert.match(line, /^\d+ s: checking \\u001b x+$/);
    assert.ok(line.length < 200);
  }
  assert.ok(drawn.includes("second\n"));
  assert.equal(drawn.at(-1), "");
});

Deno.test("nothing is drawn before the delay has passed", async () => {
  const text = await stderrOf(`
    const line = new ActivityLine({ delay: Infinity, interval: 1 });
    showActivity("checking");
    line[Symbol.dispose]();`);
  assert.equal(text, "");
});

Deno.test("the line starts only on a terminal, without --json and --quiet", async () => {
  const text = await stderrOf(`
    const starts = (isTTY, options) => {
      Deno.stderr.isTerminal = () => isTTY;
      Deno.consoleSize = () => ({ columns: 80, rows: 24 });
      const line = startActivityLine(options);
      line?.[Symbol.dispose]();
      return line instanceof ActivityLine;
    };
    console.error(JSON.stringify([
      starts(true, {}),
      starts(false, {}),
      starts(true, { json: true }),
      starts(true, { quiet: true }),
    ]));`);
  assert.deepEqual(JSON.parse(text), [true, false, false, false]);
});
