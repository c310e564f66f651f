import assert from "node:assert/strict";
import { slowest } from "../../runner/slowest.ts";

const tests = `
Deno.test('quick "<&>"', () => {});
Deno.test("it's slow", (t) => t.step("in part", () => {}));
Deno.test("middling", () => {});
`;

Deno.test("slowest: the slowest tests in Deno's JUnit report are listed with unescaped names", async () => {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.writeTextFile(`${folder}/some_test.ts`, tests);
    const { success } = await new Deno.Command(Deno.execPath(), {
      args: ["test", "--no-config", "--no-check", "--junit-path=junit.xml"],
      cwd: folder,
      stdout: "null",
    }).output();
    assert.ok(success);
    // Replace the real durations, which depend on the machine.
    const times = [["quick", 0.001], ["slow", 60], ["middling", 7.5]] as const;
    const junit = (await Deno.readTextFile(`${folder}/junit.xml`)).replaceAll(
      /(<testcase name="(.*?)".*?time=)"[\d.]+"/g,
      (_, start, name) =>
        `${start}"${times.find(([word]) => name.includes(word))?.[1]}"`,
    );
    const expected = [
      ["it's slow", 60],
      ["middling", 7.5],
      ['quick "<&>"', 0.001],
    ].map(([name, time]) => ({ name, file: "./some_test.ts", time }));
    assert.deepEqual(slowest(junit), expected);
    assert.deepEqual(slowest(junit, 1), expected.slice(0, 1));
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});
