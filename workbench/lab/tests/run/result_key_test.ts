/** Tests of the keys that tie results to their programs and settings. */
import assert from "node:assert/strict";
import { planOf, runOf } from "../../run/plan.ts";
import { resultKey } from "../../run/result_key.ts";

const { run } = planOf("-w echo --program mine/a.ts --seed s".split(" "));
const files = {
  "mine/a.ts": 'import "./b.ts";',
  "mine/b.ts": 'import "./a.ts"; import "../c.ts";',
  "c.ts": "",
  "mine/other.ts": "",
};
const source = { main: "mine/a.ts", files };
const key = resultKey(run, source);

Deno.test("result key: changes only with the files that the program imports", () => {
  const changing = Object.entries(files).filter(([path, text]) =>
    key !==
      resultKey(run, { ...source, files: { ...files, [path]: `${text} ` } })
  );
  assert.deepEqual(
    changing.map(([path]) => path),
    ["mine/a.ts", "mine/b.ts", "c.ts"],
  );
});

Deno.test("result key: changes with a setting, a fault or a module", () => {
  const killedAt = (at: number) =>
    runOf({ run, steps: [{ at, do: "kill", node: "n1" }] });
  const withModule = () => {
    const empty = Uint8Array.of(0, 0x61, 0x73, 0x6d, 1, 0, 0, 0);
    const compiled = { [source.main]: new WebAssembly.Module(empty) };
    return { ...source, compiled };
  };
  const inputs = [
    [run, source],
    [{ ...run, capacity: 100 }, source],
    [killedAt(1), source],
    [killedAt(2), source],
    [run, withModule()],
    [run, withModule()],
  ] as const;
  const keys = () => inputs.map(([run, source]) => resultKey(run, source));
  assert.equal(new Set(keys()).size, inputs.length);
  assert.deepEqual(keys(), keys());
});
