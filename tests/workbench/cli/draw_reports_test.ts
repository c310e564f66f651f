/** A verdict comes first, whatever the page costs that draws the run. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { dirname } from "node:path";
import { fileURLToPath } from "node:url";
import { closing } from "../../../workbench/cli/terminal/summary.ts";
import { Pages } from "../../../workbench/cli/draw_reports.ts";
import { linesOf } from "../../../checkers/util/lines.ts";

const path = (name: string) =>
  fileURLToPath(new URL(`../../../${name}`, import.meta.url));

Deno.test("pages: a run's verdict is told before its page is drawn, which Ctrl-C ends at once", async () => {
  const cwd = Deno.makeTempDirSync();
  try {
    const process = new Deno.Command(Deno.execPath(), {
      args: [
        "run",
        "--quiet",
        "--frozen",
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
        "4000",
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
    assert.equal(last, closing(true, []));
    assert.match(page, /^store\/echo\/.*\/report\.html$/);
    assert.deepEqual(
      [...Deno.readDirSync(`${cwd}/${dirname(page)}`)]
        .filter(({ name }) => name.startsWith("report")),
      [],
    );
  } finally {
    Deno.removeSync(cwd, { recursive: true });
  }
});

Deno.test("pages: one that can't be drawn is told of, and keeps no other from being drawn", async () => {
  const folder = Deno.makeTempDirSync();
  const said: string[] = [];
  const { error } = console;
  console.error = (text: string) => said.push(text);
  try {
    const pages = new Pages();
    const missing = ["a", "b"].map((name) => pages.want(`${folder}/${name}`));
    await pages.draw();
    await pages.draw();
    assert.equal(said.length, 2);
    for (const [i, page] of missing.entries()) {
      assert.ok(said[i].startsWith(`There is no ${page}: `), said[i]);
      assert.ok(!existsSync(page));
    }
  } finally {
    console.error = error;
    Deno.removeSync(folder, { recursive: true });
  }
});
