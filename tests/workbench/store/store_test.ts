import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { isUnderWay } from "../../../workbench/store/run_folder.ts";
import { StoredFile } from "../../../workbench/store/store.ts";
import { until } from "../../support/processes.ts";
import { assertMentions } from "../../support/mentions.ts";
import { loadWording } from "../../support/wording.ts";

const wording = await loadWording(import.meta.url);

const root = fileURLToPath(new URL("../../..", import.meta.url));

/** What a command of the workbench came to, in a folder of its own. */
async function output(
  args: string,
  { before = ":", folder }: { before?: string; folder: string },
) {
  const { code, stdout, stderr } = await new Deno.Command("/bin/sh", {
    args: [
      "-c",
      `${before}; exec "$0" run --quiet --frozen --allow-all --config ` +
      `${root}deno.json ${root}glomers.ts ${args}`,
      Deno.execPath(),
    ],
    cwd: folder,
  }).output();
  const [out, err] = [stdout, stderr].map((it) => new TextDecoder().decode(it));
  return { code, out, err };
}

async function inFolder(test: (folder: string) => Promise<void>) {
  const folder = await Deno.makeTempDir();
  try {
    await test(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

const load = "-w echo --node-count 1 --rate 100 --time-limit 2";
const commands = {
  test: `test --bin ${root}echo.ts ${load}`,
  simulate: `simulate --program ${root}echo.ts --seed x ${load}`,
};

for (const [name, command] of Object.entries(commands)) {
  Deno.test(`store: a disk that is full costs ${name} no verdict`, () =>
    inFolder(async (folder) => {
      // A file can't become larger than 4 KiB, which is an error like any.
      const before = "ulimit -f 8; trap '' XFSZ";
      const { code, out, err } = await output(command, { before, folder });
      assert.equal(code, 0, out + err);
      const [failure, ...others] = err.trimEnd().split("\n");
      assert.match(failure, /store\/echo\//);
      // The page is drawn after the verdict.
      assert.match(`${others.at(-1)}`, /store\/echo\/\S+\/report\.html/);
    }));

  Deno.test(`store: nor does a folder that can't be made cost ${name} a verdict`, () =>
    inFolder(async (folder) => {
      const before = "echo >store";
      const { code, out, err } = await output(command, { before, folder });
      assert.equal(code, 0, out + err);
      assert.doesNotMatch(out, /store\/echo\//);
      assert.match(err, /^.*store\/echo\/.*\n$/);
    }));
}

Deno.test("store: what can't be written is told once", () => {
  const complaints: string[] = [];
  const file = new StoredFile("/dev/full", (path, error) => {
    complaints.push(`${path}: ${error}`);
  });
  for (let i = 0; i < 3; i++) file.writeBytes(new Uint8Array(10));
  file.write("x".repeat(100_000));
  file.close();
  assert.equal(complaints.length, 1, complaints.join());
  assert.match(complaints[0], /dev\/full: .*[Nn]o space left/);
});

Deno.test("store: a file has all that was written to it, in order", async () => {
  const path = await Deno.makeTempFile();
  const file = new StoredFile(path, assert.fail);
  let expected = "";
  for (let i = 0; i < 20_000; i++) {
    file.write(`${i} ü\n`);
    expected += `${i} ü\n`;
    if (i % 7000 !== 0) continue;
    file.writeBytes(new TextEncoder().encode("bytes\n"));
    expected += "bytes\n";
  }
  file.close();
  file.write("too late");
  file.close();
  assert.equal(await Deno.readTextFile(path), expected);
  await Deno.remove(path);
});

Deno.test("store: git leaves it out, and clean leaves that so", (t) =>
  inFolder(async (folder) => {
    const git = (...args: string[]) =>
      new Deno.Command("git", { args, cwd: folder }).output();
    await git("init");
    await output(commands.simulate, { folder });
    const { stdout } = await git("status", "--porcelain");
    assert.equal(new TextDecoder().decode(stdout), "");
    const { out } = await output("clean --keep 0", { folder });
    assertMentions(out, 1, 0);
    wording.assert(t, out);
    assert.ok(Deno.statSync(`${folder}/store/.gitignore`).isFile);
  }));

Deno.test("store: while a run goes on, all can see that it does", (t) =>
  inFolder(async (folder) => {
    const running = output(`${commands.test}000`, { folder }); // 2000 s
    const latest = () => Deno.readLinkSync(`${folder}/store/latest`);
    const isSeen = () =>
      existsSync(`${folder}/store/latest`) && isUnderWay(latest());
    await until("the run is under way", isSeen);
    try {
      const { out } = await output("clean --keep 0", { folder });
      assert.ok(existsSync(latest()));
      wording.assert(t, out);
    } finally {
      // Its folder is named after its process.
      Deno.kill(Number(latest().split("-").at(-1)), "SIGINT");
    }
    assert.equal((await running).code, 130);
    assert.equal(isSeen(), false);
  }));

Deno.test("store: without one, --disk has no place and is refused", () =>
  inFolder(async (folder) => {
    const { code, err } = await output(`${commands.test} --disk`, {
      before: "echo >store",
      folder,
    });
    assert.equal(code, 2);
    assertMentions(err, "--disk");
  }));
