/**
 * Tests that the project's checks ignore `mine/`, the folder for users' files.
 */
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import config from "../../deno.json" with { type: "json" };
import { needs } from "@glomers/test-support";

const root = fileURLToPath(new URL("../../", import.meta.url));

/** A file with type, format and lint errors, and a failing test. */
const careless = `export const n: number   = "1"; debugger
Deno.test("this fails", () => { throw new Error("it was run") })
`;

const TYPECHECK = [
  "run",
  "--allow-all",
  `--config=${root}deno.json`,
  `${root}dev/tools/typecheck.ts`,
];

/** The files to copy. Other files that the settings name are created empty. */
const copied = [
  "deno.json",
  "deno.lock",
  ...config.workspace.map((folder) => `${folder}/deno.json`),
];
const folders = ["lib", "beyond", "examples", "tests/lib/blocks"];
const exported = [".", ...config.workspace].flatMap((folder) => {
  const { exports = {} } = JSON.parse(
    Deno.readTextFileSync(`${root}${folder}/deno.json`),
  );
  return Object.values<string>(exports).map((file) => `${folder}/${file}`);
});
const files = {
  ...Object.fromEntries(
    ["echo.ts", ...folders.map((folder) => `${folder}/stub.ts`), ...exported]
      .map((file) => [file, "export {};\n"]),
  ),
  "tests/echo_test.ts": 'Deno.test("this passes", () => {});\n',
  "mine/right_test.ts": 'Deno.test("this passes, too", () => {});\n',
  "mine/careless_test.ts": careless,
};

/**
 * Creates a minimal copy of the project, and passes on a function that runs
 * Deno in it.
 */
async function withProject(
  test: (
    deno: (...args: string[]) => Promise<{ success: boolean; text: string }>,
  ) => Promise<void>,
  moreFiles: Readonly<Record<string, string>> = {},
): Promise<void> {
  const folder = await Deno.makeTempDir();
  try {
    for (const name of copied) cpSync(`${root}${name}`, `${folder}/${name}`);
    for (const [name, text] of Object.entries({ ...files, ...moreFiles })) {
      const path = `${folder}/${name}`;
      await Deno.mkdir(dirname(path), { recursive: true });
      await Deno.writeTextFile(path, text);
    }
    await test(async (...args) => {
      const { success, stdout, stderr } = await new Deno.Command(
        Deno.execPath(),
        { args, cwd: folder, env: { NO_COLOR: "1" } },
      ).output();
      const [out, err] = [stdout, stderr]
        .map((bytes) => new TextDecoder().decode(bytes));
      return { success, text: out + err };
    });
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

Deno.test(
  "mine/: a file is checked and tested when it is named explicitly",
  needs("slow"),
  () =>
    withProject(async (deno) => {
      const tested = await deno("test", "--no-check", "mine/right_test.ts");
      assert.ok(tested.success, tested.text);
      assert.match(tested.text, /1 passed \| 0 failed/);
      const wrong = await deno("check", "mine/careless_test.ts");
      assert.equal(wrong.success, false);
      assert.match(wrong.text, /Type 'string' is not assignable/);
      const failed = await deno("test", "--no-check", "mine/careless_test.ts");
      assert.equal(failed.success, false);
      assert.match(failed.text, /it was run/);
    }),
);

Deno.test(
  "mine/: the project's own checks ignore the folder",
  needs("slow"),
  () =>
    withProject(async (deno) => {
      for (
        const args of [
          ["fmt", "--check"],
          ["lint"],
          TYPECHECK,
          ["test", "--no-check", "--lock=deno.lock", "--frozen"],
        ]
      ) {
        const { success, text } = await deno(...args);
        assert.ok(success, `${args.join(" ")}: ${text}`);
        assert.doesNotMatch(text, /mine/);
      }
    }),
);

for (
  const [file, code] of [
    ["tests/wrong_test.ts", "export const title: string = document.title;"],
    ["workbench/lab/wrong.tsx", "export const title: number = document.title;"],
    ["checkers/wrong.ts", "export const pid: string = Deno.pid;"],
  ]
) {
  Deno.test(
    `typecheck: an error in ${file} is reported`,
    needs("slow"),
    () =>
      withProject(async (deno) => {
        const { success, text } = await deno(...TYPECHECK);
        assert.equal(success, false);
        assert.ok(text.startsWith(`${file}(1,`), text);
      }, { [file]: code }),
  );
}
