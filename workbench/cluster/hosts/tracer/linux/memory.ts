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
const sharedBytes = new Uint8Array(1 << 16);
/** The size of a first read, which suffices for most strings. */
const SHORT_STRING = 256;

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
    this.#transfer(libc.pread, buffer.bytes, size, address);
    return buffer;
  }

  read(address: number, size: number): Uint8Array<ArrayBuffer> {
    const bytes = new Uint8Array(size);
    this.#transfer(libc.pread, bytes, size, address);
    return bytes;
  }

  /** Reads bytes that stay valid only until the next such read. */
  borrow(address: number, size: number): Uint8Array<ArrayBuffer> {
    if (size > sharedBytes.length) return this.read(address, size);
    this.#transfer(libc.pread, sharedBytes, size, address);
    return sharedBytes.subarray(0, size);
  }

  /**
   * Reads a C string of at most `PATH_MAX` bytes, without its terminator. The
   * result is valid until the next such read.
   */
  readString(address: number): Uint8Array<ArrayBuffer> {
    const { bytes } = stringBuffer;
    for (const limit of [SHORT_STRING, PATH_MAX]) {
      // The read ends early at an unmapped page.
      const size = libc.pread(this.#fd, bytes, BigInt(limit), BigInt(address));
      if (size <= 0) throw new BadAddress(`cannot read a string at ${address}`);
      const end = bytes.indexOf(0);
      if (end >= 0 && end < size) return bytes.subarray(0, end);
    }
    return bytes;
  }

  write(address: number, bytes: Uint8Array<ArrayBuffer>): void {
    this.#transfer(libc.pwrite, bytes, bytes.length, address);
  }

  /** Writes consecutive 64-bit words. */
  writeWords(address: number, ...words: readonly number[]): void {
    for (let i = 0; i < words.length; i++) buffer.setWord(i, words[i]);
    this.#transfer(libc.pwrite, buffer.bytes, 8 * words.length, address);
  }

  #transfer(
    copy: typeof libc.pread,
    bytes: Uint8Array<ArrayBuffer>,
    size: number,
    address: number,
  ): void {
    if (size === 0) return;
    if (copy(this.#fd, bytes, BigInt(size), BigInt(address)) !== size) {
      throw new BadAddress(`cannot access ${size} bytes at ${address}`);
    }
  }

  close(): void {
    libc.close(this.#fd);
  }
}
