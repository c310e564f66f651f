/**
 * Measures the node library in real processes: throughput, latency, startup
 * time and memory.
 *
 * @module
 */
import { fileURLToPath } from "node:url";
import { median } from "@glomers/checkers/history";
import { atMost, noTarget, type Row } from "./row.ts";

const area = "library";
const path = (file: string) => fileURLToPath(new URL(file, import.meta.url));

const DENO = [Deno.execPath(), "run", "--no-config", "--cached-only"];
const LIBRARY = [path("../../echo.ts")];
const BARE = [...DENO, path("nodes/bare_echo.ts")];
const HELLO = [...DENO, path("nodes/hello.ts")];

const ECHOES = 200_000;
export const INIT =
  '{"id":0,"src":"c0","dest":"n0","body":{"type":"init","msg_id":0,' +
  '"node_id":"n0","node_ids":["n0"]}}\n';

/** Returns a request like those of Maelstrom's echo workload. */
function request(id: number): string {
  return `{"id":${id},"src":"c${id % 10}","dest":"n0","body":` +
    `{"echo":"Please echo ${id % 128}","type":"echo","msg_id":${id}}}\n`;
}

function requests(count: number): Uint8Array {
  let text = "";
  for (let id = 1; id <= count; id++) text += request(id);
  return new TextEncoder().encode(text);
}

function spawn([command, ...args]: readonly string[]): Deno.ChildProcess {
  return new Deno.Command(command, {
    args,
    stdin: "piped",
    stdout: "piped",
    stderr: "null",
  }).spawn();
}

/** Pipes input through a node and returns the seconds from start to exit. */
async function pipe(
  command: readonly string[],
  input: Uint8Array,
  inOrder: boolean,
): Promise<number> {
  const start = performance.now();
  const node = spawn(command);
  const writer = node.stdin.getWriter();
  const [output] = await Promise.all([
    new Response(node.stdout).text(),
    writer.write(input).then(() => writer.close()),
  ]);
  const { code } = await node.status;
  const seconds = (performance.now() - start) / 1000;
  if (code !== 0) throw new Error(`${command.join(" ")}: exit status ${code}`);
  checkReplies(output, inOrder);
  return seconds;
}

/** Throws unless every request received exactly one correct reply. */
function checkReplies(output: string, inOrder: boolean): void {
  const replies = output.split("\n").slice(0, -1)
    .map((line) => JSON.parse(line))
    .filter(({ body }) => body.type === "echo_ok");
  if (!inOrder) replies.sort((a, b) => a.body.in_reply_to - b.body.in_reply_to);
  if (replies.length !== ECHOES) {
    throw new Error(`expected ${ECHOES} replies, but got ${replies.length}`);
  }
  replies.forEach(({ dest, body }, i) => {
    const id = i + 1;
    if (
      body.in_reply_to !== id || body.echo !== `Please echo ${id % 128}` ||
      dest !== `c${id % 10}`
    ) {
      throw new Error(
        `request ${id} received an incorrect reply: ${
          JSON.stringify({ dest, body })
        }`,
      );
    }
  });
}

/**
 * Builds an echo node with Maelstrom's Go library. The library comes from the
 * checkout at `$MAELSTROM_SOURCE` if that is set, and is otherwise the version
 * that the exercises use.
 */
function buildGoEcho(): string[] | undefined {
  const folder = Deno.makeTempDirSync();
  const go = (...args: string[]) => {
    const command = new Deno.Command("go", {
      args,
      cwd: folder,
      stdout: "null",
      stderr: "inherit",
    });
    if (!command.outputSync().success) throw new Error(`go ${args[0]} failed`);
  };
  const library = "github.com/jepsen-io/maelstrom/demo/go";
  const source = Deno.env.get("MAELSTROM_SOURCE");
  try {
    Deno.copyFileSync(path("nodes/go_echo/main.go"), `${folder}/main.go`);
    for (const name of ["go.mod", "go.sum"]) {
      Deno.copyFileSync(
        path(`../../exercises/templates/go/${name}`),
        `${folder}/${name}`,
      );
    }
    if (source !== undefined) {
      go("mod", "edit", `-replace=${library}=${source}/demo/go`);
      go("mod", "tidy");
    }
    go("build", "-o", "echo", ".");
    return [`${folder}/echo`];
  } catch (error) {
    Deno.removeSync(folder, { recursive: true });
    console.error(`Skipping the comparison with the Go library. ${error}`);
    return undefined;
  }
}

/**
 * Repeats each measurement `runs` times and returns the lowest result for each,
 * to reduce the noise from other processes on the machine.
 */
export async function fastest(
  runs: number,
  ...measures: readonly (() => Promise<number>)[]
): Promise<number[]> {
  const best = measures.map(() => Infinity);
  for (let run = 0; run < runs; run++) {
    for (const [i, measure] of measures.entries()) {
      best[i] = Math.min(best[i], await measure());
    }
  }
  return best;
}

/**
 * A child process with which the benchmark exchanges one line at a time over
 * stdin and stdout.
 */
class Conversation {
  readonly #process: Deno.ChildProcess;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array>;
  readonly #reader: ReadableStreamDefaultReader<Uint8Array>;
  readonly #encoder = new TextEncoder();

  constructor(command: readonly string[]) {
    this.#process = spawn(command);
    this.#writer = this.#process.stdin.getWriter();
    this.#reader = this.#process.stdout.getReader();
  }

  /** Sends a line, if one is given, and waits for a line of output. */
  async turn(line?: string): Promise<void> {
    if (line !== undefined) this.#writer.write(this.#encoder.encode(line));
    for (;;) {
      const { value } = await this.#reader.read();
      if (value === undefined) {
        throw new Error("the process exited before it printed a line");
      }
      if (value.at(-1) === 10) return;
    }
  }

  async end(): Promise<void> {
    await this.#writer.close();
    await this.#reader.cancel();
    await this.#process.status;
  }
}

/** Returns the median time from request to reply, in microseconds. */
async function latency(command: readonly string[]): Promise<number> {
  const node = new Conversation(command);
  await node.turn(INIT);
  const times: number[] = [];
  for (let id = 1; id <= 5000; id++) {
    const start = performance.now();
    await node.turn(request(id));
    times.push(performance.now() - start);
  }
  await node.end();
  return median(times) * 1000;
}

/** Returns the time from starting a process to its first output line, in ms. */
export async function startUp(
  command: readonly string[],
  line?: string,
): Promise<number> {
  const start = performance.now();
  const process = new Conversation(command);
  await process.turn(line);
  const ms = performance.now() - start;
  await process.end();
  return ms;
}

/** Returns the resident memory of a node after five million messages, in MB. */
async function memory(command: readonly string[]): Promise<number> {
  const node = spawn(command);
  const block = requests(100_000);
  const writer = node.stdin.getWriter();
  const feed = (async () => {
    await writer.write(new TextEncoder().encode(INIT));
    for (let i = 0; i < 50; i++) await writer.write(block);
    await writer.close();
  })();
  let size = NaN;
  let replies = 0;
  for await (const chunk of node.stdout) {
    for (const byte of chunk) if (byte === 10) replies++;
    if (replies < 4_900_000) continue;
    const status = Deno.readTextFileSync(`/proc/${node.pid}/status`);
    const [, kilobytes] = /VmRSS:\s+(\d+)/.exec(status) ?? [];
    if (kilobytes !== undefined) size = Number(kilobytes) / 1000;
  }
  await feed;
  await node.status;
  return size;
}

export async function* rows(): AsyncGenerator<Row> {
  const encoder = new TextEncoder();
  const input = new Uint8Array([
    ...encoder.encode(INIT),
    ...requests(ECHOES),
  ]);
  const [library, bare] = await fastest(
    7,
    () => pipe(LIBRARY, input, true),
    () => pipe(BARE, input, true),
  );
  yield noTarget({
    area,
    figure: "200,000 echoes through a process",
    value: library,
    unit: "s",
    peer: `bare loop ${bare.toFixed(2)} s`,
  });
  yield atMost(1.5, {
    area,
    figure: "200,000 echoes, relative to the bare loop",
    value: library / bare,
    unit: "x",
    peer: "a Deno loop that reads, parses and prints without the library",
    sides: {
      ours: `${library.toFixed(2)} s`,
      theirs: `a bare loop: ${bare.toFixed(2)} s`,
    },
  });
  const go = buildGoEcho();
  if (go !== undefined) {
    const [seconds] = await fastest(2, () => pipe(go, input, false));
    yield atMost(0.1, {
      area,
      figure: "200,000 echoes, relative to the Go library",
      value: library / seconds,
      unit: "x",
      peer: `Maelstrom's Go library, ${seconds.toFixed(2)} s`,
      sides: {
        ours: `${library.toFixed(2)} s`,
        theirs: `the Go library: ${seconds.toFixed(2)} s`,
      },
    });
  }

  const [reply, bareReply] = await fastest(
    3,
    () => latency(LIBRARY),
    () => latency(BARE),
  );
  const goReply = go && (await fastest(3, () => latency(go)))[0];
  const replying = {
    area,
    figure: "request to reply, median latency of sequential requests",
    value: reply,
    unit: "us",
  };
  // Timings depend on the machine, so the target is the time that the Go node
  // took in this same benchmark run.
  yield goReply === undefined
    ? noTarget({ ...replying, peer: `bare loop ${bareReply.toFixed(0)} us` })
    : atMost(Math.round(goReply), {
      ...replying,
      peer: `the target is the Go library's latency; bare loop ${
        bareReply.toFixed(0)
      } us`,
    });

  const [start, hello] = await fastest(
    25,
    () => startUp(LIBRARY, INIT),
    () => startUp(HELLO),
  );
  yield atMost(25, {
    area,
    figure: "time from process start to init_ok",
    value: start,
    unit: "ms",
    peer: `a Deno program that prints one line takes ${hello.toFixed(1)} ms`,
  });

  if (Deno.build.os === "linux") {
    const size = await memory(LIBRARY);
    const bareSize = await memory(BARE);
    yield atMost(1.1, {
      area,
      figure: "memory after 5,000,000 messages, relative to the bare loop",
      value: size / bareSize,
      unit: "x",
      peer: `${size.toFixed()} MB and ${bareSize.toFixed()} MB`,
    });
  }

  if (go !== undefined) {
    Deno.removeSync(go[0].slice(0, -"/echo".length), { recursive: true });
  }
}
