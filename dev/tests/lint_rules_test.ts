/**
 * Applies the project's own lint rules. They are not plugins in `deno.json`,
 * because any plugin doubles the time of `deno lint` and defeats its cache.
 */
import assert from "node:assert/strict";
import { INSTALLATION } from "@glomers/bundles/installation";
import { filesBelow } from "@glomers/test-support/system";
import programs, { libraryOf } from "../tools/lint_programs.ts";
import style, { POSSIBLE_LITERAL_SPREAD } from "../tools/lint_style.ts";

const FOLDERS =
  ".ci/ beyond/ checkers/ dev/ examples/ exercises/ lessons/ lib/ tests/ workbench/";

const modules = ["", ...FOLDERS.split(" ")].flatMap(filesBelow).filter((path) =>
  /\.m?[jt]sx?$/.test(path)
)
  .map((path) => INSTALLATION + path);

function problemsIn(
  plugin: Deno.lint.Plugin,
  path: string,
  source: string,
): string[] {
  return Deno.lint.runPlugin(plugin, path, source).map(
    ({ range: [start], message, hint = "" }) => {
      const line = source.slice(0, start).split("\n").length;
      return `${path}:${line}: ${message}. ${hint}`;
    },
  );
}

const styleProblems = (path: string, source: string): string[] =>
  POSSIBLE_LITERAL_SPREAD.test(source) ? problemsIn(style, path, source) : [];

Deno.test("lint: every node program uses only its node and the library", () => {
  const paths = modules.filter((path) => libraryOf(path) !== undefined);
  assert.ok(paths.includes(`${INSTALLATION}broadcast.ts`));
  assert.deepEqual(
    paths.flatMap((path) =>
      problemsIn(programs, path, Deno.readTextFileSync(path))
    ),
    [],
  );
});

Deno.test("lint: no module spreads a literal", () => {
  assert.deepEqual(
    modules.flatMap((path) => styleProblems(path, Deno.readTextFileSync(path))),
    [],
  );
});

Deno.test("lint: a spread literal is found however it is written", () => {
  for (
    const source of [
      "f({ ...{ a } });",
      "f(...[a]);",
      "f(...\n([a] as const));",
      "f(...<A> [a]);",
      "f(.../* text */ [a]);",
    ]
  ) {
    assert.equal(styleProblems("a.ts", source).length, 1, source);
  }
});
