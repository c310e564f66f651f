/**
 * The pipes that serve as a traced program's standard streams.
 *
 * @module
 */
import { statusOf } from "./file_status.ts";
import { Block, check, libc, OPEN, retryInterrupted } from "./libc.ts";

const FCNTL = { GETFL: 3, SETFL: 4 } as const;
const FIONREAD = 0x541bn;

const count = new Block(4);

/** A pipe of which the tracer keeps both ends open. */
export class Pipe {
  readonly readEnd: number;
  readonly writeEnd: number;
  /** The number that identifies this pipe among a program's descriptors. */
  readonly inode: number;

  constructor() {
    const ends = new Int32Array(2);
    check(libc.pipe2(ends, OPEN.CLOEXEC), "pipe2");
    [this.readEnd, this.writeEnd] = ends;
    this.inode = statusOf(`/proc/self/fd/${this.readEnd}`)?.inode ?? 0;
  }

  /** The number of bytes that are waiting to be read. */
  get available(): number {
    libc.ioctl(this.readEnd, FIONREAD, count.pointer);
    return count.ints[0];
  }

  /** Whether the program has made the read end non-blocking. */
  get isReadNonblocking(): boolean {
    return (libc.fcntl(this.readEnd, FCNTL.GETFL, 0) & OPEN.NONBLOCK) !== 0;
  }

  /** Makes {@link write} return a short count when the pipe is full. */
  makeWriteNonblocking(): void {
    libc.fcntl(this.writeEnd, FCNTL.SETFL, OPEN.NONBLOCK);
  }

  /** Writes as many bytes as fit, and returns their number. */
  write(bytes: Uint8Array<ArrayBuffer>): number {
    return Math.max(0, libc.write(this.writeEnd, bytes, BigInt(bytes.length)));
  }

  /** Blocks until one byte arrives, and discards it. */
  awaitByte(): void {
    retryInterrupted("read", () => libc.read(this.readEnd, count.bytes, 1n));
  }

  /** Reads the available bytes. */
  readBytes(): Uint8Array {
    const bytes = new Uint8Array(this.available);
    if (bytes.length > 0) libc.read(this.readEnd, bytes, BigInt(bytes.length));
    return bytes;
  }

  /** Reads the available bytes as text. */
  readText(): string {
    return new TextDecoder().decode(this.readBytes());
  }

  close(): void {
    libc.close(this.readEnd);
    libc.close(this.writeEnd);
  }
}
