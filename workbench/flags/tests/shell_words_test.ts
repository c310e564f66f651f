/** Tests the words for Windows. `.ci/windows` also passes them through cmd.exe. */
import assert from "node:assert/strict";
import { Random } from "@glomers/common/random";
import { WINDOWS_SHELLS } from "../shell_words.ts";

const { argument, command, path, restore } = WINDOWS_SHELLS;

const PIECES = [
  ..."a1 -.:,;=\\/'\"“”%$`&|<>^!(){}@#\né",
  "{U+0041}",
  "{U+}",
  "%PATH%",
];

Deno.test("shell words: any text returns unchanged, and has nothing for a Windows shell to run", () => {
  const random = new Random("words");
  for (let i = 0; i < 2000; i++) {
    const text = Array.from(
      { length: random.integer(6) },
      () => random.pick(PIECES),
    ).join("");
    const word = argument(text);
    const passed = word.replace(/^"(.*)"$/, "$1");
    assert.equal(restore(passed), text);
    assert.doesNotMatch(passed, /^$|["“”%$`&|<>^!\n]/, text);
    assert.doesNotMatch(word, /\\"$/, text);
    if (word === passed) assert.doesNotMatch(word, /[ ,;'(){}@#]/, text);
  }
});

Deno.test("shell words: ordinary words stay readable on Windows", () => {
  assert.deepEqual(
    ["--seed", "C:\\work\\node.py", "partition,kill", "my node.py"].map(
      argument,
    ),
    ["--seed", "C:\\work\\node.py", '"partition,kill"', '"my node.py"'],
  );
  assert.equal(path("R&D"), '"R&D"');
});

Deno.test("shell words: a command on Windows never begins with a quote", () => {
  assert.equal(command("run.cmd"), ".\\run.cmd");
  assert.equal(command("C:\\my clone\\run.cmd"), 'C:\\"my clone\\run.cmd"');
});

Deno.test("shell words: Windows changes the drive too, and needs no &&", () => {
  const { changeFolder, inFolder } = WINDOWS_SHELLS;
  assert.equal(changeFolder("Q:\\my course"), 'pushd "Q:\\my course"');
  assert.equal(changeFolder("course"), "cd course");
  assert.equal(inFolder("echo", "go build"), "pushd echo\n  go build\n  popd");
});
