import assert from "node:assert/strict";
import { quoted } from "@glomers/flags";
import { needs, RUN_SH, shell, withStore } from "@glomers/test-support/system";

Deno.test(
  "a script whose interpreter is missing gets no verdict from any command",
  needs("linux-x64"),
  () =>
    withStore({ node: "#!/no/interpreter\n" }, async (folder) => {
      await Deno.chmod(`${folder}/node`, 0o755);
      for (const command of ["test", "simulate"]) {
        const line = `${
          quoted([RUN_SH])
        } ${command} -w echo --bin ./node --seed a`;
        const { code, text } = await shell(line, folder);
        assert.equal(code, 2, text);
        assert.match(text, /(can't|Cannot) start/);
      }
    }),
);
