/**
 * A node that is a process: any executable that reads and writes JSON lines.
 *
 * @module
 */
import { existsSync, realpathSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { truncate } from "../../../checkers/util/truncate.ts";
import { messageOf } from "../../../lib/errors.ts";
import { quoted } from "../../../checkers/util/flags.ts";
import { faultOfFirstLine, startOf } from "./executable.ts";
import { type Packet } from "../network/journal.ts";
import {
  type NodeEvents,
  type NodeHost,
  RunError,
  UnusableError,
} from "./node_host.ts";
import { MAX_QUOTED_LINE, NodeStdout } from "./node_stdout.ts";
import { signalGroup, type Watchdog } from "./watchdog.ts";
import { type LogBudget } from "./log_limit.ts";
import { LogLines } from "./log_lines.ts";
import { print } from "../terminal.ts";

/** A file of what a node says on stderr. */
export interface LogFile {
  /** Undefined: nothing is kept. */
  readonly path: string | undefined;
  writeBytes(bytes: Uint8Array): void;
  close(): void;
}

export interface ProcessOptions {
  /** Absolute path of the executable. */
  readonly bin: string;
  readonly args: readonly string[];
  /** Where it is started. @default the machine's folder for temporary files */
  readonly folder?: string;
  /** A folder that it loses when it is killed. @default none */
  readonly wiped?: string;
  /** Where its stderr goes. */
  readonly log: LogFile;
  /** The log budget that it shares with the other nodes. @default no limit */
  readonly logBudget?: LogBudget;
  /** Whether to show its stderr as well. */
  readonly logStderr: boolean;
  /** Ends what is left of the node if the workbench is killed. */
  readonly watchdog: Watchdog;
}

/** A node that leaves so much unread, in characters, reads no more: 256 Mi. */
const MAX_UNREAD = 256 << 20;
/** How long the streams of a process that ended may stay open, in ms. */
const STREAMS_TIMEOUT = 1000;
/** Lines of stderr that are shown when the node fails. */
const TAIL = 12;

export class ProcessNode implements NodeHost {
  #child: Deno.ChildProcess | undefined;
  #toWrite: string[] = [];
  #writing = false;
  /** Length of what the pipe did not take yet. */
  #unread = 0;
  #wasKilled = false;
  #tail: string[] = [];
  /** What its last start has printed. */
  #output: NodeStdout;
  #streams: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly id: string,
    private readonly options: ProcessOptions,
    private readonly events: NodeEvents,
  ) {
    this.#output = this.#stdout();
  }

  #stdout(): NodeStdout {
    const { id, events } = this;
    const output: NodeStdout = new NodeStdout(
      id,
      (...message) => {
        if (this.#output === output) events.sent(...message);
      },
      (what, line) => {
        if (this.#output === output) this.#fail(what, line);
      },
      () => performance.now(),
    );
    return output;
  }

  start(): void {
    const { bin, args, watchdog, wiped, folder = tmpdir() } = this.options;
    if (this.#wasKilled && wiped !== undefined) {
      rmSync(wiped, { recursive: true, force: true });
    }
    if (!existsSync(folder)) {
      throw new UnusableError(
        `Nodes can't start in ${folder}: there is no such folder` +
          (this.options.folder === undefined
            ? ". It is the one for temporary files: make it, or change TMPDIR."
            : "."),
      );
    }
    let child: Deno.ChildProcess;
    try {
      // As Maelstrom does: a script behind a link finds what lies beside it.
      const [command, ...first] = startOf(realpathSync(bin));
      child = new Deno.Command(command, {
        args: [...first, ...args],
        cwd: folder,
        stdin: "piped",
        stdout: "piped",
        stderr: "piped",
        detached: true, // a process group of its own, killed as one
      }).spawn();
    } catch (error) {
      throw new RunError(
        `Node ${this.id}: can't start ${bin}: ${whyNot(bin, error)}`,
      );
    }
    watchdog.watch(child.pid);
    this.#child = child;
    this.#toWrite = [];
    this.#writing = false;
    this.#unread = 0;
    this.#output = this.#stdout();
    const streams = Promise.all([
      this.#readMessages(child),
      this.#readLog(child),
    ]);
    this.#streams = streams;
    child.status.then(async ({ code, signal }) => {
      signalGroup(child.pid, "SIGKILL"); // what it started and left behind
      watchdog.forget(child.pid);
      await closed(streams); // so that the tail of the log is complete
      if (this.#child !== child) return; // we ended it
      this.#child = undefined;
      const how = signal ? `signal ${signal}` : `exit status ${code}`;
      const when = this.#output.hasPrinted
        ? ", while the run went on"
        : " before it had printed anything to stdout";
      const { failed, exited = failed } = this.events;
      exited(
        `Node ${this.id} ended by itself with ${how}${when}.${this.evidence}`,
      );
    });
  }

  deliver(packet: Packet): void {
    if (this.#child === undefined) return;
    const { line } = packet;
    this.#unread += line.length + 1;
    if (this.#unread > MAX_UNREAD) {
      return this.#fail(
        `does not read its stdin: ${this.#unread} characters wait for it`,
      );
    }
    this.#toWrite.push(line, "\n");
    if (!this.#writing) this.#write(this.#child);
  }

  async #write(child: Deno.ChildProcess): Promise<void> {
    this.#writing = true;
    const writer = child.stdin.getWriter();
    try {
      // What is delivered in one go is written in one go.
      await Promise.resolve();
      while (this.#child === child && this.#toWrite.length > 0) {
        const text = this.#toWrite.join("");
        this.#toWrite = [];
        await writer.write(new TextEncoder().encode(text));
        if (this.#child === child) this.#unread -= text.length;
      }
    } catch {
      // The process is gone; its exit status will be reported.
    } finally {
      writer.releaseLock();
      if (this.#child === child) this.#writing = false;
    }
  }

  async #readMessages(child: Deno.ChildProcess): Promise<void> {
    const output = this.#output;
    for await (const chunk of child.stdout) {
      // What a killed node still says is read, and not heard.
      if (this.#child === child) output.add(chunk);
    }
    if (this.#child === child) output.end();
  }

  async #readLog(child: Deno.ChildProcess): Promise<void> {
    const { log, logBudget, logStderr } = this.options;
    const fail = (finding: string) =>
      this.events.failed(finding + this.evidence);
    const decoder = new TextDecoder();
    const wholeLines = new LogLines();
    // Chunks are not joined into lines, so that a prompt appears immediately.
    for await (const chunk of child.stderr) {
      if (logBudget?.admit(this.id, chunk.length, fail) === false) continue;
      log.writeBytes(chunk);
      for (const line of wholeLines.add(chunk)) this.events.logged?.(line);
      const text = decoder.decode(chunk, { stream: true });
      if (logStderr) {
        const prefix = `${this.id}: `;
        print(
          "stderr",
          prefix + text.trimEnd().replaceAll("\n", `\n${prefix}`),
        );
      }
      const lines = text.split("\n").filter((line) => line !== "");
      this.#tail = [...this.#tail, ...lines.slice(-TAIL)].slice(-TAIL);
    }
    for (const line of wholeLines.flush()) this.events.logged?.(line);
  }

  #fail(what: string, line?: string): void {
    this.events.failed(
      `Node ${this.id} ${what}.` +
        (line ? `\n  The line: ${truncate(line, MAX_QUOTED_LINE)}` : "") +
        this.evidence,
    );
  }

  get unheard(): string | undefined {
    return this.#child === undefined && !this.#output.hasPrinted
      ? undefined
      : this.#output.unheard;
  }

  get evidence(): string {
    const tail = this.#tail.map((text) =>
      `    ${truncate(text, MAX_QUOTED_LINE)}`
    ).join("\n");
    const { unheard } = this;
    const fault = faultOfFirstLine(this.options.bin);
    return (fault ? `\n  ${fault}.` : "") +
      (unheard ? `\n  ${unheard}` : "") +
      (tail ? `\n  The end of its stderr:\n${tail}` : "") +
      (tail ? `\n  Its whole stderr: ${this.options.log.path}` : "") +
      (this.#output.hasPrinted ? "" : `\n  Try it by hand: ${this.#byHand()}`);
  }

  /** A command that should print `init_ok`. */
  #byHand(): string {
    const { bin, args } = this.options;
    const body = { type: "init", msg_id: 1, node_id: "n0", node_ids: ["n0"] };
    const line = JSON.stringify({ src: "c0", dest: "n0", body });
    return `echo '${line}' | ${quoted([bin, ...args])}`;
  }

  kill(): void {
    const child = this.#child;
    this.#child = undefined;
    this.#wasKilled = true;
    if (child) signalGroup(child.pid, "SIGKILL");
  }

  pause(): void {
    if (this.#child) signalGroup(this.#child.pid, "SIGSTOP");
  }

  resume(): void {
    if (this.#child) signalGroup(this.#child.pid, "SIGCONT");
  }

  async stop(): Promise<void> {
    const child = this.#child;
    this.kill();
    await child?.status;
    await closed(this.#streams);
    this.options.log.close();
  }
}

/** Why a program can't be started, and what to do. */
function whyNot(bin: string, error: unknown): string {
  let isFile: boolean;
  try {
    isFile = statSync(bin).isFile();
  } catch {
    return "there is no such file";
  }
  if (!isFile) return "it is not a file";
  if (error instanceof Deno.errors.PermissionDenied) {
    return `it is not executable: chmod +x ${bin}`;
  }
  if (error instanceof Deno.errors.NotFound) {
    return faultOfFirstLine(bin) ??
      "the interpreter that its first line names was not found";
  }
  return messageOf(error);
}

/** Waits for streams, unless somebody outside of the process group has them. */
async function closed(streams: Promise<unknown>): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const patience = new Promise((resolve) =>
    timer = setTimeout(resolve, STREAMS_TIMEOUT)
  );
  await Promise.race([streams, patience]);
  clearTimeout(timer);
}
