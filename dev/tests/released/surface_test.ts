/**
 * Checks that every export, signature, command and lab URL of a release
 * still exists. `surface.txt` lists each signature and command once, after the
 * first release that guarantees it.
 *
 * If a signature is widened, add it to {@linkcode wider}, and add a program
 * that uses the old form to `scripts_test.ts`.
 */
import assert from "node:assert/strict";
import { fileURLToPath } from "node:url";
import { planIn, runOf } from "@glomers/lab/site";
import { needs } from "@glomers/test-support";
import { outputOf } from "./flags.ts";

// cspell:ignore fcounter qiou qvmgaaaa ukqt vkoqyk

const root = fileURLToPath(new URL("../../..", import.meta.url));

/** The modules that the docs of any release list as import paths. */
const modules = [
  "lib/maelstrom.ts",
  "workbench/check/mod.ts",
  "workbench/testing.ts",
  "workbench/workloads/own.ts",
  "workbench/cluster/latencies/latency.ts",
  "workbench/cluster/nemeses/nemesis.ts",
].map((path) => root + path);

/** Returns the commands that the help lists. */
function listedCommands(): string[] {
  const names = outputOf("help", "--all").matchAll(/run\.sh [a-z]{2,}/g);
  return [...names].map(([name]) => `help: ${name}`);
}

/** The release that guarantees only its names, and not their signatures. */
const FIRST_RELEASE = "79bc596";

const released = Deno.readTextFileSync(`${root}tests/released/surface.txt`)
  .trim().split("\n")
  // The help omits this word. `command_lines.ts` checks that it works.
  .filter((entry) => !entry.endsWith(" help: run.sh workbench"))
  // An index signature declares this name. `subclass_test.ts` checks that it works.
  .filter((entry) => !entry.endsWith(".protected readonly parts: Parts"))
  // These two options were internal, and no manual has shown them.
  .filter((entry) => !/ (replyBytes|acceptsLateReply)\?/.test(entry))
  .map((entry) => {
    const [commit, ...words] = entry.split(" ");
    const line = words.join(" ").replace("help: workbench ", "help: run.sh ");
    return { commit, line };
  });

/** Extracts the name, such as `node.rpc`, from a signature. */
const nameOf = (line: string): string =>
  line.replace(/(: |\.)(readonly|get|function|type) /, "$1")
    .replace(/^(\S+: [^(<:?= ]+).*/, "$1");

/** Hides the names of positional parameters, which callers do not depend on. */
const withoutParameterNames = (line: string): string =>
  line.replace(/(?<=\(|, |\.\.\.)(\w+|\{[^{}]*\})(?=\??: )/g, "_");

async function readSurface(): Promise<string[]> {
  // The compiler takes seconds to load, so ignored tests must not import it.
  const { surfaceOf } = await import("./surface.ts");
  return [...surfaceOf(modules), ...listedCommands()];
}

let cached: Promise<string[]> | undefined;
const surface = (): Promise<string[]> => cached ??= readSurface();

/** The old forms of signatures that now accept more. */
const wider: ReadonlySet<string> = new Set([
  "maelstrom.ts: Node.after(ms: number, task: () => Awaitable<void>): Timer",
  "maelstrom.ts: Node.every(ms: number, task: () => Awaitable<void>): Timer",
  "maelstrom.ts: Node.flag(name: string): boolean",
  "maelstrom.ts: Node.on<B>(type: MessageType<string, B>, handle: (body: B, message: Message) => Awaitable<void>): void",
  "maelstrom.ts: Node.on<T extends string, B, R>(type: RequestType<T, B, R>, handle: (body: B, message: Message) => Awaitable<ReplyTo<NoInfer<T>, NoInfer<R>> | void>): void",
  "maelstrom.ts: Node.onInit(hook: () => Awaitable<void>): void",
  "maelstrom.ts: Node.retry(dest: string, body: Body, options?: RetryOptions): Promise<Body>",
  "maelstrom.ts: Node.retry<R extends Body>(dest: string, request: OutgoingRequest<R>, options?: RetryOptions): Promise<R>",
  "maelstrom.ts: Node.rpc(dest: string, body: Body, options?: RpcOptions): Promise<Body>",
  "maelstrom.ts: Node.rpc<R extends Body>(dest: string, request: OutgoingRequest<R>, options?: RpcOptions): Promise<R>",
  "maelstrom.ts: Node.send(dest: string, body: Body): void",
  "maelstrom.ts: Node.send(dest: string, message: Outgoing): void",
  "maelstrom.ts: Node.start(program: Program): void",
  "maelstrom.ts: ReplicatedLogOptions.readonly onIdle?: (length: number) => boolean",
  "maelstrom.ts: Runtime.inputAge?(): number",
  "maelstrom.ts: SlotLog.read(index: number): Promise<T | Other | undefined>",
  "maelstrom.ts: SlotLog.readMany(indices: readonly number[]): Promise<Map<number, T | Other>>",
  "maelstrom.ts: type Arguments<B> = Record<never, never> extends B ? [fields?: B] : [fields: B]",
  "maelstrom.ts: type Flat<T> = { [K in keyof T]: T[K] }",
  "maelstrom.ts: type Handlers<W extends Workload> = { readonly [T in keyof Workloads[W]]: (body: Request<W, T>, message: Message) => Awaitable<Reply<W, T> | void>; }",
  "maelstrom.ts: WriteAheadLog.constructor(node: Node, { kv, name, value, apply }: WriteAheadLogOptions<T>)",
  "mod.ts: async function readHistory(chunks: AsyncIterable<Uint8Array> | ReadableStream<Uint8Array>, { format?: name }: ReadOptions): Promise<ReadHistory>",
  'mod.ts: function check<State, Operation>(history: History | ReadHistory, model: HistoryModel<State, Operation>, options?: Pick<CheckOptions, "limits">): CheckResult',
  'mod.ts: function check<State>(history: History | ReadHistory, model: Model<State>, options?: Pick<CheckOptions, "limits">): CheckResult',
  'own.ts: function checkAvailability(history: History, asked: "total" | number | undefined): CheckResult',
  'own.ts: function checkAvailability(history: History, required: "total" | number | undefined): CheckResult',
  "own.ts: function checkRwRegister(history: History, options: TxnOptions): CheckResult",
  "own.ts: function checkRwRegister(history: History, options: TxnOptions, canBeInitial?: CanBeInitial): CheckResult",
  "own.ts: function checkRwRegister(history: History, options: TxnOptions, canBeInitial?: CanBeInitial, mayStartEmpty = true): CheckResult",
  "mod.ts: HistoryModel.shortcut?(intervals: readonly Interval<Operation>[]): Shortcut | undefined",
  "own.ts: HistoryModel.shortcut?(intervals: readonly Interval<Operation>[]): Shortcut | undefined",
  "own.ts: function quantiles(values: readonly number[]): Quantiles | undefined",
]);

Deno.test(
  "released: the API and commands keep their signatures",
  needs("slow"),
  async () => {
    const signatures = new Set((await surface()).map(withoutParameterNames));
    const gone = released.filter(({ commit, line }) =>
      commit !== FIRST_RELEASE &&
      !signatures.has(withoutParameterNames(line)) && !wider.has(line)
    );
    assert.deepEqual(gone, []);
  },
);

Deno.test(
  "released: every name that was exported still exists",
  needs("slow"),
  async () => {
    const names = new Set((await surface()).map(nameOf));
    const gone = released.filter(({ line }) => !names.has(nameOf(line)));
    assert.deepEqual(gone, []);
  },
);

Deno.test("released: old lab URLs open the same screens, faults and code", async () => {
  const withCode = await planIn(
    "#hunt/-w+broadcast+--program+broadcast.ts+--node-count+5+--latency+100+" +
      "--nemesis+partition+--seed+a%26b+--topology+line+--+--max-wait+300&" +
      "steps=eJyqVkosUbIyNDUw0FFKyVeyUsrOzMlR0lHKy09JVbJSyjNUquWqBqsxMjUw0DOF" +
      "qiouSSwqQVMGAAAA__8DAASqFF0&code=eJyqVkoqyk9MSU4sLtErKVayUkqtKMgvKlFIS" +
      "U1LLM0pUdDQVLC1U6iutY7JU6oFAAAA__8DAG8gD1M",
  );
  assert.ok(withCode);
  const { run, steps, edits, view } = withCode;
  assert.equal(view, "simulate");
  assert.equal(runOf(withCode).seed, "a&b");
  assert.deepEqual(
    [
      run.workload,
      run.nodeIds.length,
      run.latencyMs,
      run.own.topology,
      run.args,
    ],
    ["broadcast", 5, 100, "line", ["--max-wait", "300"]],
  );
  assert.deepEqual(steps, [
    { at: 1500, do: "kill", node: "n1" },
    { at: 2500.5, do: "start", node: "n1" },
  ]);
  assert.deepEqual(edits, { "broadcast.ts": "export default () => {};\n" });

  const ofLesson = await planIn(
    "#play/-w+g-counter+--program+lessons%2Fcounter%2F2_compare_and_set.ts+" +
      "--node-count+3+--seed+count%2F1&lesson=counter/2_compare_and_set",
  );
  assert.equal(ofLesson?.lesson, "counter/2_compare_and_set");
  assert.ok(Deno.statSync(`${root}lessons/${ofLesson.lesson}.ts`).isFile);
});
