/** Tests `run`, with stubs in place of the process's streams, clock and exit. */
import assert from "node:assert/strict";
import {
  type Body,
  DiskError,
  message,
  type Node,
  type Program,
  run,
} from "@glomers/maelstrom";
import echo from "../../echo.ts";
import { Clock } from "../support/clock.ts";
import { INIT } from "../support/harness.ts";
import { lineOutput, Pipe } from "../support/pipe.ts";

/** Runs a program until it is disposed of, which restores all globals. */
class StubbedProcess implements Disposable {
  readonly stdin = new Pipe();
  readonly stdout = lineOutput((line) =>
    this.replies.push(JSON.parse(line).body)
  );
  readonly replies: Body[] = [];
  /** The text that `console` has written to stdout. */
  printed = "";
  logged = "";
  exitCode: number | undefined;
  /** The total time for which the process did not run, in ms. */
  pausedFor = 0;
  readonly listeners = new Map<string, (event: object) => void>();
  readonly #clock = new Clock();
  readonly #restorers: (() => void)[] = [];

  constructor(program: Program, args: string[] = []) {
    const { stdin, stdout } = this;
    const clock = this.#clock;
    const exit = (code: number): void => void (this.exitCode ??= code);
    const setInterval = (task: () => void, ms: number): unknown =>
      clock.setTimer(() => {
        task();
        setInterval(task, ms);
      }, ms);
    this.#stub(Deno, { args, stdin, stdout, exit });
    this.#stub(globalThis, {
      console: {
        log: (text: string) => this.printed += text,
        error: (text: string) => this.logged += `${text}\n`,
      },
      performance: { now: () => clock.now + this.pausedFor },
      // Like the real function, this one fires at once if the delay overflows.
      setTimeout: (task: () => void, ms: number) =>
        clock.setTimer(task, ms < 2 ** 31 ? ms : 0),
      clearTimeout: (timer: { cancel(): void }) => timer.cancel(),
      setInterval,
      addEventListener: this.listeners.set.bind(this.listeners),
    });
    run(program).catch((error) => clock.fail(error));
  }

  #stub(owner: object, members: Record<string, unknown>): void {
    for (const [name, value] of Object.entries(members)) {
      const real = Object.getOwnPropertyDescriptor(owner, name);
      Object.defineProperty(owner, name, { value, configurable: true });
      this.#restorers.push(() =>
        real
          ? Object.defineProperty(owner, name, real)
          : Reflect.deleteProperty(owner, name)
      );
    }
  }

  async pass(ms: number): Promise<void> {
    await this.#clock.advance(ms);
  }

  /** Writes a line to stdin, and returns the types of the immediate replies. */
  async input(line: string): Promise<string[]> {
    this.stdin.write(new TextEncoder().encode(`${line}\n`));
    await this.pass(0);
    return this.replies.splice(0).map(({ type }) => type);
  }

  [Symbol.dispose](): void {
    for (const restore of this.#restorers) restore();
  }
}

const request = (type: string, src = "c1"): string =>
  JSON.stringify({ src, dest: "n0", body: { type, msg_id: 2, echo: 1 } });

/** Returns a program that runs `task` and then answers a `work` request. */
const working = (task: (node: Node) => unknown): Program => (node) =>
  node.on(message("work", {}, {}), async () => {
    await task(node);
    return { type: "work_ok" as const };
  });

Deno.test("run: a node answers stdin on stdout, and exits with 0 at the end of input", async () => {
  using process = new StubbedProcess(echo);
  assert.deepEqual(await process.input(INIT), ["init_ok"]);
  assert.deepEqual(await process.input(request("echo")), ["echo_ok"]);
  process.stdin.write(null);
  await process.pass(0);
  assert.deepEqual([process.exitCode, process.logged], [0, ""]);
});

Deno.test("run: handlers have five seconds to finish after the end of input", async () => {
  for (const [duration, replies] of [[4000, 1], [Infinity, 0]]) {
    using process = new StubbedProcess(working((node) => node.sleep(duration)));
    await process.input(`${INIT}\n${request("work")}`);
    process.stdin.write(null);
    await process.pass(3999);
    assert.equal(process.exitCode, undefined);
    await process.pass(1002);
    assert.deepEqual([process.exitCode, process.replies.length], [0, replies]);
  }
});

Deno.test("run: timers follow the process's clock, and can be canceled", async () => {
  using process = new StubbedProcess((node) => {
    node.after(10, () => node.log("canceled")).cancel();
    node.after(20, () => node.log(`${node.now()}`));
  });
  await process.pass(30);
  assert.equal(process.logged, "20\n");
});

Deno.test("run: --help goes to stdout, and an unknown flag ends the process with 1", () => {
  for (
    const [flag, code, stream] of [["--help", 0, "printed"], [
      "--unknown",
      1,
      "logged",
    ]] as const
  ) {
    using process = new StubbedProcess(echo, [flag]);
    assert.equal(process.exitCode, code);
    assert.match(process[stream], /--client-timeout/);
  }
});

Deno.test("run: a closed stdout is logged, and an unreadable stdin ends the process", async () => {
  using process = new StubbedProcess(echo);
  process.stdout.writeSync = () => assert.fail("broken pipe");
  await process.input(INIT);
  assert.match(process.logged, /stdout.*broken pipe/);
  assert.equal(process.exitCode, undefined);
  process.stdin.read = () => assert.fail("is a directory");
  await process.input("");
  assert.match(process.logged, /stdin.*is a directory/);
  assert.equal(process.exitCode, 1);
});

Deno.test("run: a disk error ends the process and names the folder, but a bug does not", async () => {
  const errors = [new Error("a bug"), new DiskError("no space")];
  using process = new StubbedProcess((node) => {
    node.disk();
    working(() => Promise.reject(errors.shift()))(node);
  }, ["--data-dir=somewhere"]);
  await process.input(`${INIT}\n${request("work")}`);
  assert.equal(process.exitCode, undefined);
  await process.input(request("work"));
  assert.match(process.logged, /n0.*somewhere.*no space/);
  assert.equal(process.exitCode, 1);
});

Deno.test("run: stray errors are logged with their stacks, and do not end the process", () => {
  using process = new StubbedProcess(echo);
  const error = new Error("stray");
  for (
    const [type, fields, text] of [
      ["unhandledrejection", { reason: error }, error.stack!],
      ["unhandledrejection", { reason: null }, "null"],
      ["error", { error }, error.stack!],
      ["error", { message: "only a message" }, "only a message"],
    ] as const
  ) {
    process.logged = "";
    const event = Object.assign(new Event(type, { cancelable: true }), fields);
    process.listeners.get(type)!(event);
    assert.ok(event.defaultPrevented && process.logged.includes(text), text);
  }
});

Deno.test("run: a request that the program prints for debugging goes to stderr", async () => {
  using process = new StubbedProcess(echo);
  await process.input(INIT);
  console.log(request("echo"));
  assert.deepEqual([process.printed, process.logged], [
    "",
    `${request("echo")}\n`,
  ]);
});

Deno.test("run: requests are dropped just after a long pause, but not after a long silence", async () => {
  using process = new StubbedProcess(echo);
  await process.input(INIT);
  await process.pass(6000);
  assert.deepEqual(await process.input(request("echo")), ["echo_ok"]);
  process.pausedFor = 6000;
  assert.deepEqual(await process.input(request("echo")), []);
  await process.pass(250);
  assert.deepEqual(await process.input(request("echo")), ["echo_ok"]);
});

Deno.test("run: fresh requests are answered after handlers that block", async () => {
  let duration = 1000;
  using process = new StubbedProcess((node) =>
    node.on(message("block", {}, {}), () => {
      process.pausedFor += duration;
      return { type: "block_ok" };
    })
  );
  await process.input(INIT);
  for (let i = 0; i < 8; i++) {
    assert.deepEqual(await process.input(request("block", `c${i}`)), [
      "block_ok",
    ]);
  }
  duration = 4800;
  await process.input(request("block"));
  assert.deepEqual(await process.input(request("block")), ["block_ok"]);
});

Deno.test("run: the wait for init is not a pause", async () => {
  using process = new StubbedProcess(echo);
  await process.pass(6000);
  const replies = await process.input(`${INIT}\n${request("echo")}`);
  assert.deepEqual(replies, ["init_ok", "echo_ok"]);
});
