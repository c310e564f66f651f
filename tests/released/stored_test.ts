/**
 * Checks that runs and disks stored by earlier releases still open without
 * loss.
 */
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { ErrorCode } from "@glomers/maelstrom";
import { type CheckResult } from "@glomers/checkers/history";
import { linesOf } from "@glomers/common";
import { type TestResult } from "@glomers/cluster";
import { CheckFolder, folderWith, needs } from "@glomers/test-support/system";
import { storedOptions } from "@glomers/store";
import { readStoredRun } from "@glomers/store/stored-run";
import { TRIES_ALL } from "@glomers/test-support";

const root = fileURLToPath(new URL("../../", import.meta.url));
const linKv = `${root}tests/released/9ad586c/lin-kv`;

/** The time after which the client repeats an unanswered read, in ms. */
const READ_TIMEOUT = 5000;

interface Message {
  readonly src: string;
  readonly dest: string;
  readonly body: Readonly<Record<string, unknown>>;
}

/** Three processes of a solution, with their disks in one folder. */
class Processes implements AsyncDisposable {
  readonly #ids = ["n0", "n1", "n2"];
  readonly #children: ReadonlyMap<string, Deno.ChildProcess>;
  readonly #writers = new Map<string, WritableStreamDefaultWriter>();
  #answered: (body: Message["body"]) => void = () => {};
  #lastId = 0;
  #isOver = false;

  constructor(script: string, folder: string) {
    this.#children = new Map(this.#ids.map((id) => {
      const child = new Deno.Command(`${root}${script}`, {
        args: ["--data-dir", "data"],
        cwd: folder,
        stdin: "piped",
        stdout: "piped",
        stderr: "inherit",
      }).spawn();
      return [id, child];
    }));
    for (const [id, { stdin, stdout }] of this.#children) {
      this.#writers.set(id, stdin.getWriter());
      this.#route(stdout);
    }
  }

  async #route(output: ReadableStream<Uint8Array>): Promise<void> {
    for await (const line of linesOf(output)) {
      if (this.#isOver) return;
      const message: Message = JSON.parse(line);
      if (this.#writers.has(message.dest)) await this.#send(message);
      else if (message.body.in_reply_to === this.#lastId) {
        this.#answered(message.body);
      }
    }
  }

  async #send(message: Message): Promise<void> {
    const line = new TextEncoder().encode(`${JSON.stringify(message)}\n`);
    await this.#writers.get(message.dest)?.write(line);
  }

  /**
   * Sends a request as the only client and returns the reply, or a timeout
   * error after `timeout` ms.
   */
  async #ask(
    dest: string,
    body: Message["body"],
    timeout?: number,
  ): Promise<Message["body"]> {
    const { promise, resolve } = Promise.withResolvers<Message["body"]>();
    this.#answered = resolve;
    await this.#send({
      src: "c0",
      dest,
      body: { msg_id: ++this.#lastId, ...body },
    });
    if (timeout === undefined) return await promise;
    const timer = setTimeout(
      () => resolve({ code: ErrorCode.timeout }),
      timeout,
    );
    return await promise.finally(() => clearTimeout(timer));
  }

  /**
   * Reads a key, and retries while the node is unavailable or silent. A node
   * that was stalled drops the requests that it received in the meantime.
   */
  async read(dest: string, key: number): Promise<Message["body"]> {
    while (true) {
      const reply = await this.#ask(dest, { type: "read", key }, READ_TIMEOUT);
      const isTransient = reply.code === ErrorCode.timeout ||
        reply.code === ErrorCode.temporarilyUnavailable;
      if (!isTransient) return reply;
    }
  }

  /** Stalls a node for `duration` ms, as an overloaded machine may do. */
  async stall(id: string, duration: number): Promise<void> {
    const child = this.#children.get(id);
    assert.ok(child);
    child.kill("SIGSTOP");
    await sleep(duration);
    child.kill("SIGCONT");
  }

  async start(): Promise<void> {
    for (const id of this.#ids) {
      await this.#ask(id, { type: "init", node_id: id, node_ids: this.#ids });
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true;
    for (const writer of this.#writers.values()) await writer.close();
    for (const { status } of this.#children.values()) await status;
  }
}

const disks = [
  // The last write is on only two of the three disks.
  { commit: "9ad586c", lastWrite: 3 },
  { commit: "d4a792c", lastWrite: 1 },
  { commit: "10443e1e", lastWrite: 2 },
  { commit: "ba08fa6a", lastWrite: 1 },
  { commit: "44478b2c", lastWrite: 1 },
  { commit: "f77e98e1", lastWrite: 0 },
  { commit: "abb4aac6", lastWrite: 0 },
  { commit: "126f4e3e", lastWrite: 2 },
];

for (const { commit, lastWrite } of disks) {
  Deno.test(`released: disks of ${commit} contain the last acknowledged write`, async () => {
    const folder = await Deno.makeTempDir();
    try {
      cpSync(`${root}tests/released/${commit}/lin-kv/data`, `${folder}/data`, {
        recursive: true,
      });
      await using nodes = new Processes("beyond/lin_kv.ts", folder);
      await nodes.start();
      for (const id of ["n1", "n0", "n2"]) {
        const answer = await nodes.read(id, 0);
        assert.equal(answer.value, lastWrite, JSON.stringify(answer));
      }
    } finally {
      await Deno.remove(folder, { recursive: true });
    }
  });
}

Deno.test(
  "released: a disk is read even if its node stalls and drops a request",
  needs("TRIES=all"),
  async () => {
    using folder = folderWith({});
    cpSync(`${linKv}/data`, `${folder.path}/data`, { recursive: true });
    await using nodes = new Processes("beyond/lin_kv.ts", folder.path);
    await nodes.start();
    const [, answer] = await Promise.all([
      nodes.stall("n1", READ_TIMEOUT + 500),
      nodes.read("n1", 0),
    ]);
    assert.equal(answer.value, disks[0].lastWrite, JSON.stringify(answer));
  },
);

const runs = [
  { of: "79bc596", name: "txn-rw-register", operations: 41, messages: 117 },
  { of: "79bc596", name: "broadcast", operations: 22, messages: 90 },
  { of: "9ad586c", name: "lin-kv", operations: 21, messages: 158 },
  { of: "d4a792c", name: "lin-kv", operations: 45, messages: 278 },
  { of: "d4a792c", name: "broadcast", operations: 19, messages: 98 },
  { of: "10443e1e", name: "lin-kv", operations: 52, messages: 324 },
  { of: "10443e1e", name: "broadcast", operations: 21, messages: 103 },
  { of: "ba08fa6a", name: "lin-kv", operations: 49, messages: 308 },
  { of: "ba08fa6a", name: "broadcast", operations: 18, messages: 89 },
  { of: "44478b2c", name: "lin-kv", operations: 46, messages: 298 },
  { of: "44478b2c", name: "broadcast", operations: 18, messages: 93 },
  { of: "f77e98e1", name: "lin-kv", operations: 49, messages: 302 },
  { of: "f77e98e1", name: "broadcast", operations: 18, messages: 101 },
  { of: "abb4aac6", name: "lin-kv", operations: 51, messages: 358 },
  { of: "abb4aac6", name: "broadcast", operations: 13, messages: 75 },
  { of: "126f4e3e", name: "lin-kv", operations: 44, messages: 290 },
  { of: "126f4e3e", name: "broadcast", operations: 20, messages: 103 },
];

for (const { of, name, operations, messages } of runs) {
  Deno.test(
    `released: a run of ${of} renders fully and keeps its verdict, ${name}`,
    {
      ignore: !TRIES_ALL && of !== runs[0].of,
    },
    async () => {
      const folder = `${root}tests/released/${of}/${name}`;
      const run = await readStoredRun(folder);
      const resultsIn = (folder: string): TestResult =>
        JSON.parse(Deno.readTextFileSync(`${folder}/results.json`));
      const then = resultsIn(folder);
      // Reading adds a note if any part of the run is missing.
      assert.deepEqual([run.valid, run.notes], [true, then.notes ?? []]);
      assert.equal(run.operations.length, operations);
      assert.equal(run.messages?.count, messages);

      using desk = new CheckFolder();
      const { code, out } = await desk.check(folder, "--no-report");
      assert.equal(code, 0, out);
      const now = resultsIn(`${desk.path}/store/latest`);
      assert.partialDeepStrictEqual(
        now.workload,
        withoutEmptyExplanation(then.workload),
      );
      assert.partialDeepStrictEqual(
        now.stats,
        withoutEmptyExplanation(then.stats),
      );
    },
  );
}

/** Drops an empty explanation, which the first release included in results. */
function withoutEmptyExplanation(
  { explanation, ...result }: CheckResult,
): Partial<CheckResult> {
  return (explanation ?? []).length === 0 ? result : { ...result, explanation };
}

Deno.test("released: a history truncated by a kill is not treated as complete", async () => {
  const folder = await Deno.makeTempDir();
  try {
    cpSync(linKv, folder, { recursive: true });
    const history = await Deno.readTextFile(`${folder}/history.jsonl`);
    const half = history.split("\n").slice(0, 20).join("\n");
    await Deno.writeTextFile(`${folder}/history.jsonl`, half);
    const { notes } = await readStoredRun(folder);
    assert.match(
      notes.join(),
      /history is truncated: it has \d+ of 21 operations/,
    );
    using desk = new CheckFolder();
    const { code, err } = await desk.check(folder, "--no-report");
    assert.equal(code, 2);
    assert.match(err, /history is truncated: it has \d+ of 21 operations/);
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("released: a run in a newer format is rejected with the reason", async () => {
  const folder = await Deno.makeTempDir();
  try {
    cpSync(linKv, folder, { recursive: true });
    const results = JSON.parse(
      await Deno.readTextFile(`${folder}/results.json`),
    );
    const later = JSON.stringify({ ...results, format: 1000 });
    await Deno.writeTextFile(`${folder}/results.json`, later);
    await assert.rejects(
      readStoredRun(folder),
      /format 1000.* upgrade glomers/,
    );
  } finally {
    await Deno.remove(folder, { recursive: true });
  }
});

Deno.test("released: a check stored by 9ad586c distinguishes the input format from the storage format", () => {
  const checkOptions = { workload: "bank", own: {}, file: "history.edn" };
  assert.deepEqual(
    storedOptions({ ...checkOptions, format: "edn" }),
    checkOptions,
  );
});
