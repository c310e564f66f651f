/**
 * Reads and writes the memory of a traced process. It uses `/proc/PID/mem`,
 * because older Docker profiles refuse `process_vm_readv`.
 *
 * @module
 */
import { Block, check, cString, libc, OPEN } from "./libc.ts";
import { PATH_MAX } from "./path_bytes.ts";

/** The program passed an unmapped address, so its call fails with `EFAULT`. */
export class BadAddress extends Error {
  override readonly name = "BadAddress";
}

/** The buffer for small structures, which every access reuses. */
const buffer = new Block(128);
const stringBuffer = new Block(PATH_MAX);
/** The buffer for output, which saves an allocation for each message. */
const outputBuffer = new Block(1 << 16);
const writeBuffer = new Block(128);
/** The size of a first read, which suffices for most strings. */
const SHORT_STRING = 256;

/** Throws unless a transfer of `size` bytes has copied all of them. */
function requireAll(count: number, size: number, address: number): void {
  if (size === 0 || count === size) return;
  throw new BadAddress(`cannot access ${size} bytes at ${address}`);
}

/**
 * The address space of a process. It becomes invalid when the process execs.
 */
export class Memory {
  readonly #fd: number;

  constructor(pid: number) {
    const path = `/proc/${pid}/mem`;
    this.#fd = check(
      libc.open(cString(path), OPEN.RDWR | OPEN.CLOEXEC),
      `open ${path}`,
    );
  }

  /** Reads up to 128 bytes. The result is valid until the next access. */
  peek(address: number, size: number): Block {
    this.#load(buffer, size, address);
    return buffer;
  }

  read(address: number, size: number): Uint8Array<ArrayBuffer> {
    const bytes = new Uint8Array(size);
    const count = libc.pread(this.#fd, bytes, BigInt(size), BigInt(address));
    requireAll(count, size, address);
    return bytes;
  }

  /** Reads bytes that stay valid only until the next such read. */
  borrow(address: number, size: number): Uint8Array<ArrayBuffer> {
    if (size > outputBuffer.bytes.length) return this.read(address, size);
    this.#load(outputBuffer, size, address);
    return outputBuffer.bytes.subarray(0, size);
  }

  /**
   * Reads a C string of at most `PATH_MAX` bytes, without its terminator. The
   * result is valid until the next such read.
   */
  readString(address: number): Uint8Array<ArrayBuffer> {
    const { bytes, pointer } = stringBuffer;
    for (const limit of [SHORT_STRING, PATH_MAX]) {
      // The read ends early at an unmapped page.
      const size = libc.preadBlock(
        this.#fd,
        pointer,
        BigInt(limit),
        BigInt(address),
      );
      if (size <= 0) throw new BadAddress(`cannot read a string at ${address}`);
      const end = bytes.indexOf(0);
      if (end >= 0 && end < size) return bytes.subarray(0, end);
    }
    return bytes;
  }

  write(address: number, bytes: Uint8Array<ArrayBuffer>): void {
    const size = bytes.length;
    if (size <= writeBuffer.bytes.length) {
      writeBuffer.bytes.set(bytes);
      return this.#store(writeBuffer, size, address);
    }
    const count = libc.pwrite(this.#fd, bytes, BigInt(size), BigInt(address));
    requireAll(count, size, address);
  }

  /** Writes consecutive 64-bit words. */
  writeWords(address: number, ...words: readonly number[]): void {
    for (let i = 0; i < words.length; i++) buffer.setWord(i, words[i]);
    this.#store(buffer, 8 * words.length, address);
  }

  #load({ pointer }: Block, size: number, address: number): void {
    const count = libc.preadBlock(
      this.#fd,
      pointer,
      BigInt(size),
      BigInt(address),
    );
    requireAll(count, size, address);
  }

  #store({ pointer }: Block, size: number, address: number): void {
    const count = libc.pwriteBlock(
      this.#fd,
      pointer,
      BigInt(size),
      BigInt(address),
    );
    requireAll(count, size, address);
  }

  close(): void {
    libc.close(this.#fd);
  }
}
