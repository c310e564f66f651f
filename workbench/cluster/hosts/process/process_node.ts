/**
 * Runs a node as a process. The node can be any executable that reads and
 * writes JSON lines.
 *
 * @module
 */
import { existsSync, realpathSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { messageOf } from "@glomers/maelstrom/basics";
import { quoted } from "@glomers/flags";
import {
  findShebangProblem,
  startCommand,
} from "../../executables/executable.ts";
import { usesLibrary } from "../../executables/script_kind.ts";
import { type Packet } from "../../network/journal.ts";
import { type NodeEvents, type NodeHost } from "../node_host.ts";
import { RunError } from "@glomers/common";
import { UnusableError } from "../../errors.ts";
import { NodeStdout } from "../../output/node_stdout.ts";
import { signalGroup, type Watchdog } from "./watchdog.ts";
import { type LogBudget } from "../../output/log_limit.ts";
import { NodeStderr } from "../../output/node_stderr.ts";
import { print } from "@glomers/terminal";

/** The file that stores a node's stderr. */
export interface LogFile {
  /** The file's path, or undefined if the log is discarded. */
  readonly path: string | undefined;
  writeBytes(bytes: Uint8Array): void;
  close(): void;
}

export interface ProcessOptions {
  /** Absolute path of the executable. */
  readonly bin: string;
  readonly args: readonly string[];
  /** Variables to add to the inherited environment. */
  readonly env?: Readonly<Record<string, string>>;
  /** The working directory. @default the system's temporary folder */
  readonly folder?: string;
  /** A folder to erase when the node restarts after a kill. @default none */
  readonly wiped?: string;
  /** The destination of the node's stderr. */
  readonly log: LogFile;
  /** The log budget that all nodes share. @default no limit */
  readonly logBudget?: LogBudget;
  /** Whether to print the node's stderr as well. */
  readonly logStderr: boolean;
  /** The helper that kills the node's processes if glomers itself is killed. */
  readonly watchdog: Watchdog;
}

/**
 * The number of unread characters at which a node is assumed to have stopped
 * reading.
 */
const MAX_UNREAD = 256 << 20;
/** The time to wait for an exited process's streams to close, in ms. */
const STREAMS_TIMEOUT = 1000;

export class ProcessNode implements NodeHost {
  #child: Deno.ChildProcess | undefined;
  #toWrite: string[] = [];
  #writing = false;
  /** The number of characters that have not been written to the pipe yet. */
  #unread = 0;
  #wasKilled = false;
  /** The stderr of the latest incarnation. */
  #stderr: NodeStderr | undefined;
  #usesLibrary: boolean | undefined;
  /** The stdout of the latest incarnation. */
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
      (message) => {
        if (this.#output === output) this.#fail(message);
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
        `Nodes can't start in ${folder} because the folder does not exist` +
          (this.options.folder === undefined
            ? ". It is the folder for temporary files. Create it or change TMPDIR."
            : "."),
      );
    }
    let child: Deno.ChildProcess;
    try {
      // Resolve symlinks, as Maelstrom does, so that a script can locate files
      // relative to its real path.
      const [command, ...first] = startCommand(realpathSync(bin));
      child = new Deno.Command(command, {
        args: [...first, ...args],
        cwd: folder,
        env: this.options.env,
        stdin: "piped",
        stdout: "piped",
        stderr: "piped",
        detached: true, // Use a new process group, so children can be killed too.
      }).spawn();
    } catch (error) {
      throw new RunError(
        `Node ${this.id}: can't start ${bin}: ${explainStartError(bin, error)}`,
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
      signalGroup(child.pid, "SIGKILL"); // Kill any orphaned children.
      watchdog.forget(child.pid);
      await closed(streams); // Wait for the last lines of the log.
      if (this.#child !== child) return; // The node was killed deliberately.
      this.#child = undefined;
      const how = signal ? `signal ${signal}` : `status ${code}`;
      const when = this.#output.hasPrinted
        ? " during the run"
        : " before it had printed anything to stdout";
      const { failed, exited = failed } = this.events;
      exited(
        `Node ${this.id} exited unexpectedly with ${how}${when}.${this.evidence}`,
      );
    });
  }

  deliver(packet: Packet): void {
    if (this.#child === undefined) return;
    const line = packet.lineFor(() =>
      this.#usesLibrary ??= usesLibrary(this.options.bin)
    );
    this.#unread += line.length + 1;
    if (this.#unread > MAX_UNREAD) {
      return this.#fail(
        `Node ${this.id} is not reading its stdin, where ${this.#unread} characters are queued.`,
      );
    }
    this.#toWrite.push(line, "\n");
    if (!this.#writing) this.#write(this.#child);
  }

  async #write(child: Deno.ChildProcess): Promise<void> {
    this.#writing = true;
    const writer = child.stdin.getWriter();
    try {
      // Batch the messages that are delivered in the same tick into one write.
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
      // Drain and discard the output of a killed node.
      if (this.#child === child) output.add(chunk);
    }
    if (this.#child === child) output.end();
  }

  async #readLog(child: Deno.ChildProcess): Promise<void> {
    const { log, logBudget, logStderr } = this.options;
    const fail = (finding: string) => this.#fail(finding);
    const decoder = new TextDecoder();
    const stderr = new NodeStderr((line) => this.events.logged?.(line));
    this.#stderr = stderr;
    // Forward each chunk without waiting for a newline, so that partial lines
    // such as prompts appear immediately.
    for await (const chunk of child.stderr) {
      if (logBudget?.admit(this.id, chunk.length, fail) === false) continue;
      log.writeBytes(chunk);
      stderr.add(chunk);
      if (logStderr) {
        const text = decoder.decode(chunk, { stream: true });
        const prefix = `${this.id}: `;
        print(
          "stderr",
          prefix + text.trimEnd().replaceAll("\n", `\n${prefix}`),
        );
      }
    }
    stderr.flush();
  }

  #fail(finding: string): void {
    this.events.failed(finding + this.evidence);
  }

  get outputAdvice(): string | undefined {
    return this.#child === undefined && !this.#output.hasPrinted
      ? undefined
      : this.#output.outputAdvice;
  }

  get evidence(): string {
    const tail = this.#stderr?.evidence;
    const { outputAdvice } = this;
    const fault = findShebangProblem(this.options.bin);
    return (fault ? `\n  ${fault}.` : "") +
      (outputAdvice ? `\n  ${outputAdvice}` : "") +
      (tail ? `${tail}\n  Its full stderr: ${this.options.log.path}` : "") +
      (this.#output.hasPrinted
        ? ""
        : `\n  To test it manually: ${this.#manualTestCommand()}`);
  }

  /** Returns a shell command that should make the node print `init_ok`. */
  #manualTestCommand(): string {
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

/** Explains why a program cannot be started and how to fix it. */
function explainStartError(bin: string, error: unknown): string {
  let isFile: boolean;
  try {
    isFile = statSync(bin).isFile();
  } catch {
    return "there is no such file";
  }
  if (!isFile) return "it is not a file";
  if (error instanceof Deno.errors.PermissionDenied) {
    return `it is not executable. Run chmod +x ${quoted([bin])}`;
  }
  if (error instanceof Deno.errors.NotFound) {
    return findShebangProblem(bin) ??
      "the interpreter in its shebang line was not found";
  }
  return messageOf(error);
}

/**
 * Waits for streams to close. The wait has a timeout, because a process outside
 * the node's process group may hold them open.
 */
async function closed(streams: Promise<unknown>): Promise<void> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise((resolve) =>
    timer = setTimeout(resolve, STREAMS_TIMEOUT)
  );
  await Promise.race([streams, timeout]);
  clearTimeout(timer);
}
