import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import plugin from "../../tools/lint_style.ts";

const RULE = "style/no-literal-spread";

/**
 * Returns the rule of each diagnostic for a source at a path of the project.
 */
function lint(source: string, path = "viewer/example.tsx"): string[] {
  const file = fileURLToPath(new URL(`../../../${path}`, import.meta.url));
  return Deno.lint.runPlugin(plugin, file, source).map(({ id }) => id);
}

Deno.test("lint: spreading a literal is reported", () => {
  const sources = [
    "x = { ...{ a, b }, c };",
    "x = { ...({ a, b }) };",
    "x = { ...{ a: 1 } as const };",
    "x = { ...({ a } satisfies A) };",
    "x = [...[a, b], c];",
    "x = [...([a, b] as const)];",
    "f(...[a, b]);",
    "new F(...[a, b]);",
    "x = <A {...{ a, b }} />;",
  ];
  for (const source of sources) assert.deepEqual(lint(source), [RULE], source);
});

Deno.test("lint: spreads that have an effect are allowed", () => {
  const sources = [
    "x = { ...a, ...(b && { b }), ...c ? { c } : {} };",
    "x = [...a, ...b ? [b] : []];",
    "x = [...[a, b].map(f)];",
    "x = { ...[a, b] };",
    "x = <A {...props} />;",
    "function f(...[a, b]: string[]) {}",
  ];
  for (const source of sources) assert.deepEqual(lint(source), [], source);
});

Deno.test("lint: the spread rule covers all code", () => {
  const source = "f(...[a, b]);";
  const covered = ["echo.ts", "lib/node.ts", "tests/released/stored_test.ts"];
  for (const path of covered) {
    assert.deepEqual(lint(source, path), [RULE], path);
  }
});
