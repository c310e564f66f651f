/**
 * A page of memory that the tracer shares with the programs that it traces.
 *
 * @module
 */
import { Block, check, cString, libc, OPEN, syscall } from "./libc.ts";
import { type Memory } from "./memory.ts";
import { SYS } from "./syscalls.ts";
import { type Tracee } from "./tracee.ts";

export const PAGE_SIZE = 4096;
const PROT_READ_WRITE = 3;
const MAP_SHARED = 1;
const MFD_CLOEXEC = 1;
const AT_FDCWD = -100;

export class SharedPage {
  /** The tracer's view of the page. */
  readonly block: Block;
  readonly #fd: number;

  constructor() {
    const name = new Block(16);
    name.bytes.set(cString("glomers"));
    const fd = check(
      syscall(SYS.memfd_create, name.address, MFD_CLOEXEC),
      "memfd_create",
    );
    check(syscall(SYS.ftruncate, fd, PAGE_SIZE), "ftruncate");
    const address = libc.mmap(
      null,
      BigInt(PAGE_SIZE),
      PROT_READ_WRITE,
      MAP_SHARED,
      fd,
      0n,
    );
    check(Math.sign(Number(address)), "mmap");
    const pointer = Deno.UnsafePointer.create(address)!;
    this.block = new Block(
      Deno.UnsafePointerView.getArrayBuffer(pointer, PAGE_SIZE),
    );
    this.#fd = fd;
  }

  /**
   * Maps the page into a thread that has just completed an exec.
   *
   * @returns the page's address in that thread, or undefined if it was refused
   */
  mapInto(tracee: Tracee, memory: Memory): number | undefined {
    const path = cString(`/proc/${syscall(SYS.getpid)}/fd/${this.#fd}`);
    const pathAddress = tracee.stackPointer - path.length;
    memory.write(pathAddress, path);
    const fd = tracee.inject(
      memory,
      SYS.openat,
      AT_FDCWD,
      pathAddress,
      OPEN.RDWR,
    );
    memory.write(pathAddress, new Uint8Array(path.length));
    if (fd < 0) return undefined;
    const address = tracee.inject(
      memory,
      SYS.mmap,
      0,
      PAGE_SIZE,
      PROT_READ_WRITE,
      MAP_SHARED,
      fd,
    );
    tracee.inject(memory, SYS.close, fd);
    return address < 0 ? undefined : address;
  }

  /** Releases the page. `block` must not be used afterward. */
  close(): void {
    syscall(SYS.munmap, this.block.address, PAGE_SIZE);
    libc.close(this.#fd);
  }
}
