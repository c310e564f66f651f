import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { linesOf } from "@glomers/common";
import { assertMentions, needs } from "@glomers/test-support";

const ECHO = fileURLToPath(new URL("../../../echo.ts", import.meta.url));

Deno.test({
  name: "lib: a stopped process drops its backlog, then serves new requests",
  ...needs("unix", "slow"),
  async fn() {
    const child = new Deno.Command(Deno.execPath(), {
      args: ["run", "--no-config", "--cached-only", ECHO],
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    const log = new Response(child.stderr).text();
    const writer = child.stdin.getWriter();
    const send = (src: string, body: object) => {
      const message = { src, dest: "n0", body: { msg_id: 1, ...body } };
      return writer.write(
        new TextEncoder().encode(`${JSON.stringify(message)}\n`),
      );
    };

    await send("c0", { type: "init", node_id: "n0", node_ids: ["n0"] });
    const answered: string[] = [];
    for await (const line of linesOf(child.stdout)) {
      answered.push(JSON.parse(line).dest);
      if (answered.length > 1) continue;
      await sleep(500); // Let the process finish its write.
      child.kill("SIGSTOP");
      await sleep(200); // Let the signal take effect.
      await send("c1", { type: "echo", echo: "stale" });
      await sleep(4500);
      child.kill("SIGCONT");
      await sleep(2000);
      await send("c2", { type: "echo", echo: "fresh" });
      await writer.close();
    }
    assert.deepEqual(answered, ["c0", "c2"]);
    assertMentions(await log, "c1");
    assert.equal((await child.status).code, 0);
  },
});
