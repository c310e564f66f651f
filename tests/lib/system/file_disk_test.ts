import assert from "node:assert/strict";
import { crc32 } from "node:zlib";
import { fileURLToPath } from "node:url";
import { assertMentions, loadWording, needs } from "@glomers/test-support";
import { scriptCommand } from "@glomers/test-support/system";

const wording = loadWording(import.meta.url);

const script = fileURLToPath(
  new URL("../../../dev/test_support/nodes/durable_set.ts", import.meta.url),
);
const decoder = new TextDecoder();

/** A node process, which exits when its stdin is closed. */
class NodeProcess {
  readonly #child: Deno.ChildProcess;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  #lastId = 0;

  constructor(
    cwd: string,
    { id = "n0", args = ["--data-dir", "data"], limit = "" } = {},
  ) {
    const options = {
      cwd,
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    } as const;
    const command = limit === ""
      ? scriptCommand(script, { ...options, args })
      : new Deno.Command("sh", {
        ...options,
        args: ["-c", `ulimit -f ${limit}; trap '' XFSZ; exec "$@"`, "sh"]
          .concat(script, args),
      });
    this.#child = command.spawn();
    this.#writer = this.#child.stdin.getWriter();
    this.#reader = this.#child.stdout.getReader();
    this.ask({ type: "init", node_id: id, node_ids: [id] });
  }

  ask(body: Record<string, unknown>): void {
    const msg_id = ++this.#lastId;
    const message = { src: "c1", dest: "n0", body: { ...body, msg_id } };
    this.#writer.write(new TextEncoder().encode(JSON.stringify(message) + "\n"))
      .catch(() => {}); // The process has already exited.
  }

  /** Reads stdout until it contains `word` or ends, and returns the text. */
  async until(word: string): Promise<string> {
    let text = "";
    while (!text.includes(word)) {
      const { value, done } = await this.#reader.read();
      if (done) break;
      text += decoder.decode(value);
    }
    return text;
  }

  async end(signal?: Deno.Signal) {
    if (signal) this.#child.kill(signal);
    else await this.#writer.close().catch(() => {});
    const out = await this.until("never");
    const err = (await new Response(this.#child.stderr).text()).trim();
    return { code: (await this.#child.status).code, out, err };
  }
}

/**
 * Runs `work` with a temporary folder in which a node has stored one element.
 */
async function withElement(work: (folder: string) => Promise<void>) {
  const folder = await Deno.makeTempDir();
  try {
    await Deno.mkdir(`${folder}/data`);
    const node = new NodeProcess(folder);
    node.ask({ type: "add", element: "kept" });
    await node.until("add_ok");
    await node.end("SIGKILL");
    await work(folder);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
}

const readSetFile = (folder: string, id = "n0") =>
  Deno.readTextFile(`${folder}/data/${id}/set`);

/** Returns `log` with a different version number in its header. */
function asVersion(version: number, log: string): string {
  const [header, ...records] = log.split("\n");
  const [length, , json] = header.split(" ");
  const other = json.replace('"version":1', `"version":${version}`);
  const sum = crc32(other).toString(16).padStart(8, "0");
  return [`${length} ${sum} ${other}`, ...records].join("\n");
}

/**
 * Asserts that the node exits with a one-line error, acknowledges nothing and
 * leaves its file unchanged.
 */
async function assertStartFails(
  t: Deno.TestContext,
  folder: string,
  options?: ConstructorParameters<typeof NodeProcess>[1],
) {
  const before = await readSetFile(folder, options?.id).catch(() => "none");
  const node = new NodeProcess(folder, options);
  node.ask({ type: "add", element: "new" });
  const { code, out, err } = await node.end();
  assert.equal(code, 1, err);
  assert.doesNotMatch(out, /_ok/);
  assertMentions(err, "--data-dir");
  await wording.assert(t, err);
  assert.equal(err.split("\n").length, 1, err);
  assert.equal(
    await readSetFile(folder, options?.id).catch(() => "none"),
    before,
  );
}

Deno.test(
  "file disk: an acknowledged element survives SIGKILL",
  needs("permissions"),
  () =>
    withElement(async (folder) => {
      const node = new NodeProcess(folder);
      node.ask({ type: "read" });
      assert.match(await node.until("read_ok"), /"value":\["kept"\]/);
      assert.equal((await node.end()).code, 0);
    }),
);

Deno.test(
  "file disk: a damaged log or one with the wrong owner or version is rejected and left unchanged",
  needs("permissions"),
  (t) =>
    withElement(async (folder) => {
      await Deno.rename(`${folder}/data/n0`, `${folder}/data/n1`);
      await assertStartFails(t, folder, { id: "n1" });
      await Deno.rename(`${folder}/data/n1`, `${folder}/data/n0`);
      const good = await readSetFile(folder);
      const path = `${folder}/data/n0/set`;
      await Deno.writeTextFile(path, good.replace("owner", "Owner"));
      await assertStartFails(t, folder);
      await Deno.writeTextFile(path, asVersion(2, good));
      await assertStartFails(t, folder);
      await Deno.writeTextFile(path, "hello\n");
      await assertStartFails(t, folder);
    }),
);

Deno.test(
  "file disk: --data-dir must name an existing folder that the program may access",
  needs("permissions"),
  (t) =>
    withElement(async (folder) => {
      const named = (name: string) => ({ args: ["--data-dir", name] });
      for (const name of ["data/none", "data/n0/set", "/tmp"]) {
        await assertStartFails(t, folder, named(name));
      }
      const node = new NodeProcess(folder, { args: ["--data-dir"] });
      const { code, err } = await node.end();
      assert.equal(code, 1);
      await wording.assert(t, err);
    }),
);

Deno.test(
  "file disk: a folder that another process uses is refused",
  needs("permissions"),
  (t) =>
    withElement(async (folder) => {
      const first = new NodeProcess(folder);
      await first.until("init_ok");
      await assertStartFails(t, folder);
      assert.equal((await first.end()).code, 0);
    }),
);

Deno.test(
  "file disk: a node with a full disk exits without acknowledging the write",
  needs("unix", "permissions"),
  () =>
    withElement(async (folder) => {
      const node = new NodeProcess(folder, { limit: "8" });
      node.ask({ type: "add", element: "x".repeat(20_000) });
      const { code, out, err } = await node.end();
      assert.equal(code, 1);
      assert.doesNotMatch(out, /add_ok/);
      assertMentions(err, "n0", "--data-dir", "set");
      const again = new NodeProcess(folder);
      again.ask({ type: "read" });
      assert.match(await again.until("read_ok"), /"value":\["kept"\]/);
      await again.end();
    }),
);

for (const script of ["echo", "counter"]) {
  Deno.test(
    `file disk: ${script}.ts uses no disk and rejects --data-dir`,
    needs("permissions"),
    async (t) => {
      const { code, stderr } = await scriptCommand(
        fileURLToPath(new URL(`../../../${script}.ts`, import.meta.url)),
        { args: ["--data-dir", "data"], stdin: "null" },
      ).output();
      assert.equal(code, 1);
      assertMentions(decoder.decode(stderr), "--data-dir");
      await wording.assert(t, decoder.decode(stderr));
    },
  );
}
