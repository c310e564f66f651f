/**
 * The standard streams of a traced node, and the classification of its other
 * open files.
 *
 * @module
 */
import {
  FILE_TYPE,
  type FileStatus,
  linkTarget,
  statusOf,
} from "./linux/file_status.ts";
import { Pipe } from "./linux/pipe.ts";
import { type StandardStreams } from "./linux/spawn.ts";
import { type FileKind, type Thread } from "./thread.ts";

/** The device numbers of `/dev/random` and `/dev/urandom`. */
const RANDOM_DEVICES = [0x108, 0x109];

const encoder = new TextEncoder();

/**
 * Input goes through a real pipe, so that the program can poll it. Writes never
 * enter the output pipes, because the tracer copies them from memory.
 */
export class Streams implements StandardStreams {
  readonly stdin = new Pipe();
  readonly stdout = new Pipe();
  readonly stderr = new Pipe();
  /** The names in `/proc` of the sockets that `socketpair` has created. */
  readonly socketPairs = new Set<string>();
  /** The input that has not fit into the pipe yet. */
  readonly #backlog: Uint8Array<ArrayBuffer>[] = [];
  /** The storage for the backlog's first entry, which saves an allocation. */
  readonly #buffer = new Uint8Array(4096);
  #bytesFed = 0;

  constructor() {
    this.stdin.makeWriteNonblocking();
  }

  /** Whether the program has read any of its input. */
  get hasBeenRead(): boolean {
    return this.#bytesFed > this.stdin.available;
  }

  enqueue(text: string): void {
    if (this.#backlog.length === 0) {
      const { read, written } = encoder.encodeInto(text, this.#buffer);
      if (read === text.length) {
        return void this.#backlog.push(this.#buffer.subarray(0, written));
      }
    }
    this.#backlog.push(encoder.encode(text));
  }

  /** Moves queued input into the pipe, and returns whether any has moved. */
  feed(): boolean {
    let hasMoved = false;
    while (this.#backlog.length > 0) {
      const [bytes] = this.#backlog;
      const written = this.stdin.write(bytes);
      this.#bytesFed += written;
      hasMoved ||= written > 0;
      if (written < bytes.length) {
        this.#backlog[0] = bytes.subarray(written);
        break;
      }
      this.#backlog.shift();
    }
    return hasMoved;
  }

  /** Classifies a descriptor of a thread. An invalid descriptor is `plain`. */
  kindOf({ tid, process }: Thread, fd: number): FileKind {
    let kind = process.files.get(fd);
    if (kind === undefined) {
      const path = `/proc/${tid}/fd/${fd}`;
      const status = statusOf(path);
      if (status === undefined) return "plain";
      kind = this.#classify(status, path);
      process.files.set(fd, kind);
    }
    return kind;
  }

  #classify({ type, inode, device }: FileStatus, path: string): FileKind {
    switch (type) {
      case FILE_TYPE.PIPE:
        return (["stdin", "stdout", "stderr"] as const)
          .find((name) => this[name].inode === inode) ?? "pipe";
      case FILE_TYPE.SOCKET:
        return "socket";
      case FILE_TYPE.ANONYMOUS:
        return linkTarget(path) === "anon_inode:[signalfd]"
          ? "signalfd"
          : "event";
      case FILE_TYPE.CHARACTER_DEVICE:
        return RANDOM_DEVICES.includes(device) ? "random" : "plain";
      default:
        return "plain";
    }
  }

  close(): void {
    this.stdin.close();
    this.stdout.close();
    this.stderr.close();
  }
}
