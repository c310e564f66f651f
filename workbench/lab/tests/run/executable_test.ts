import assert from "node:assert/strict";
import { projectTemplate } from "@glomers/bundles/project-template";
import { exercises } from "@glomers/exercises";
import { withPortableImports } from "../../run/portable_imports.ts";
import { asExecutable } from "../../run/project/executable.ts";

Deno.test("executable: a program that starts itself is unchanged", () => {
  const template = projectTemplate("typescript");
  for (const { id } of exercises) {
    const code = withPortableImports(template.get(`${id}.ts`) ?? "");
    assert.equal(asExecutable(`${id}.ts`, code), code);
  }
});

Deno.test("executable: a start that is commented out is replaced", () => {
  const start = "if (import.meta.main) await run(echo);";
  for (const code of [`// ${start}`, `/*\n${start}\n*/`]) {
    const [before, after] = asExecutable("echo.ts", code).split(code);
    assert.match(before, /^#!/);
    assert.match(after, /^if \(import\.meta\.main\)/m);
  }
});
