import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { needs } from "@glomers/test-support";

const echo = fileURLToPath(new URL("../../../echo.ts", import.meta.url));

Deno.test(
  "lib: an error on stdin ends the process with status 1",
  needs("unix", "permissions"),
  async () => {
    // Reading a directory fails.
    const command = 'exec "$0" run --no-config "$1" < /';
    const { code, stdout, stderr } = await new Deno.Command("sh", {
      args: ["-c", command, Deno.execPath(), echo],
      signal: AbortSignal.timeout(60_000),
    }).output();
    assert.equal(code, 1);
    assert.equal(stdout.length, 0);
    assert.match(new TextDecoder().decode(stderr), /stdin/);
  },
);
