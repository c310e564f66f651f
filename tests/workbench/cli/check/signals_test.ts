/** What ends the command `check` before its verdict. */
import assert from "node:assert/strict";
import { Desk } from "../../../support/check_command.ts";
import { history, op } from "../../../support/history.ts";
import { stringifyJson } from "../../../../checkers/util/json.ts";

/** A model whose search says that it has begun, and does not end. */
const ENDLESS = `export default { name: "endless", init: 0, step() {
  Deno.stdout.writeSync(new TextEncoder().encode("searching"));
  const begin = Date.now();
  while (Date.now() - begin < 60_000);
} };`;

const codes = { SIGINT: 130, SIGTERM: 143 } as const;

for (const signal of ["SIGINT", "SIGTERM"] as const) {
  Deno.test(`check: ${signal} ends it in the middle of a search`, async () => {
    using desk = new Desk();
    desk.write("endless.ts", ENDLESS)
      .write(
        "history.jsonl",
        ...history(...op(0, "take", null, 1)).map((op) => stringifyJson(op)),
      );
    const child = desk.start("history.jsonl", "--model", "./endless.ts");
    const told: string[] = [];
    const decoder = new TextDecoder();
    for await (const bytes of child.stdout) {
      if (told.push(decoder.decode(bytes)) === 1) child.kill(signal);
    }
    assert.equal((await child.status).code, codes[signal]);
    assert.deepEqual(told, ["searching"]);
  });
}
