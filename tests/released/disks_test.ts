/** Checks that the disks of earlier releases still open without loss. */
import assert from "node:assert/strict";
import { cpSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { ErrorCode } from "@glomers/maelstrom";
import { linesOf } from "@glomers/common";
import { folderWith, scriptCommand } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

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
      const child = scriptCommand(`${root}${script}`, {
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
  { commit: "a860d343", lastWrite: 0 },
  { commit: "fb65787c", lastWrite: 0 },
  { commit: "b8b60d52", lastWrite: 1 },
  { commit: "378cadff", lastWrite: 3 },
  { commit: "4542b9c6", lastWrite: 2 },
  { commit: "8c730837", lastWrite: 1 },
  { commit: "828c8ef9", lastWrite: 2 },
  { commit: "4a8975e0", lastWrite: 3 },
];

for (const [i, { commit, lastWrite }] of disks.entries()) {
  const isOldestOrNewest = i === 0 || i === disks.length - 1;
  Deno.test(
    `released: disks of ${commit} contain the last acknowledged write`,
    needs("permissions", !isOldestOrNewest && "slow"),
    async () => {
      const folder = await Deno.makeTempDir();
      try {
        cpSync(
          `${root}tests/released/${commit}/lin-kv/data`,
          `${folder}/data`,
          {
            recursive: true,
          },
        );
        await using nodes = new Processes("beyond/lin_kv.ts", folder);
        await nodes.start();
        for (const id of ["n1", "n0", "n2"]) {
          const answer = await nodes.read(id, 0);
          assert.equal(answer.value, lastWrite, JSON.stringify(answer));
        }
      } finally {
        await Deno.remove(folder, { recursive: true });
      }
    },
  );
}

Deno.test(
  "released: a disk is read even if its node stalls and drops a request",
  needs("slow"),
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
