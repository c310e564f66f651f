/** Tests that writing a report never delays or affects the verdict. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { fileURLToPath } from "node:url";
import { formatVerdictLine } from "../terminal/summary.ts";
import { ReportQueue } from "../report_queue.ts";
import { linesOf } from "@glomers/common";
import { LOCK_FLAGS } from "@glomers/bundles/lock";
import { needs } from "@glomers/test-support";
import { quoted } from "@glomers/flags";

const path = (name: string) =>
  fileURLToPath(new URL(`../../../${name}`, import.meta.url));

Deno.test(
  "reports: the verdict is printed first, and Ctrl-C then skips the report",
  needs("slow"),
  async () => {
    const cwd = Deno.makeTempDirSync();
    try {
      const process = new Deno.Command(Deno.execPath(), {
        args: [
          "run",
          ...LOCK_FLAGS,
          "--quiet",
          "--allow-all",
          "--config",
          path("deno.json"),
          path("glomers.ts"),
          "simulate",
          "--program",
          path("echo.ts"),
          "-w",
          "echo",
          "--seed",
          "1",
          "--rate",
          "950", // A longer valid run would get no report.
          "--time-limit",
          "10",
        ],
        cwd,
        stdout: "piped",
        stderr: "null",
      }).spawn();
      let page = "";
      let last = "";
      for await (const line of linesOf(process.stdout)) {
        page = /^report +(\S+)$/.exec(line)?.[1] ?? page;
        last = line;
        if (line.startsWith("Valid")) process.kill("SIGINT");
      }
      assert.equal((await process.status).code, 130);
      assert.equal(last, formatVerdictLine(true, []));
      assert.match(page, /^store\/echo\/.*\/report\.html$/);
      assert.deepEqual(
        [...Deno.readDirSync(`${cwd}/${dirname(page)}`)]
          .filter(({ name }) => name.startsWith("report")),
        [],
      );
    } finally {
      Deno.removeSync(cwd, { recursive: true });
    }
  },
);

Deno.test("reports: each failed report prints one warning and does not stop the others", async () => {
  const folder = Deno.makeTempDirSync();
  const warnings: string[] = [];
  const { error } = console;
  console.error = (text: string) => warnings.push(text);
  try {
    const pages = new ReportQueue();
    const missing = ["a", "b"].map((name) => {
      Deno.mkdirSync(`${folder}/${name}`);
      return pages.enqueue(`${folder}/${name}`) ?? assert.fail(name);
    });
    await pages.writeAll();
    await pages.writeAll();
    assert.equal(warnings.length, 2);
    for (const [i, page] of missing.entries()) {
      assert.ok(warnings[i].startsWith(`Cannot write ${page}: `), warnings[i]);
      assert.ok(!existsSync(page));
    }
  } finally {
    console.error = error;
    Deno.removeSync(folder, { recursive: true });
  }
});

Deno.test("reports: only a long run is offered a command instead of a report", () => {
  using cleanup = new DisposableStack();
  const store = Deno.makeTempDirSync();
  cleanup.defer(() => Deno.removeSync(store, { recursive: true }));
  const folder = relative("", `${store}/my run`);
  Deno.mkdirSync(folder);
  const offer = (valid: boolean, operations: number) =>
    new ReportQueue().offer(folder, { valid, operations });
  const written = { report: join(folder, "report.html") };
  assert.deepEqual(offer(true, 10_000), written);
  assert.deepEqual(offer(false, 500_000), written);
  for (const deferred of [offer(true, 10_001), offer(false, 500_001)]) {
    assert.equal(deferred.report, undefined);
    assert.ok(deferred.reportCommand?.endsWith(` report ${quoted([folder])}`));
  }
});
