/** Tests of interrupting `check` with a signal. */
import assert from "node:assert/strict";
import { CheckFolder } from "@glomers/test-support/system";
import { history, op } from "@glomers/test-support/histories";
import { stringifyJson } from "@glomers/common";
import { needs } from "@glomers/test-support";

/** A model that prints a marker and then blocks the search. */
const ENDLESS = `export default { name: "endless", init: 0, step() {
  Deno.stdout.writeSync(new TextEncoder().encode("searching"));
  const begin = Date.now();
  while (Date.now() - begin < 60_000);
} };`;

const codes = { SIGINT: 130, SIGTERM: 143 } as const;

for (const signal of ["SIGINT", "SIGTERM"] as const) {
  Deno.test(
    `check: ${signal} ends the command in the middle of a search`,
    needs("unix"),
    async () => {
      using desk = new CheckFolder();
      desk.write("endless.ts", ENDLESS)
        .write(
          "history.jsonl",
          ...history(...op(0, "take", null, 1)).map((op) => stringifyJson(op)),
        );
      const child = desk.start("history.jsonl", "--model", "./endless.ts");
      const output: string[] = [];
      const decoder = new TextDecoder();
      for await (const bytes of child.stdout) {
        if (output.push(decoder.decode(bytes)) === 1) child.kill(signal);
      }
      assert.equal((await child.status).code, codes[signal]);
      assert.deepEqual(output, ["searching"]);
    },
  );
}
