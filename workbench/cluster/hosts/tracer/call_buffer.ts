/**
 * Lets a thread write output and read the wall clock without stopping, while it
 * is certain that the tracer would only complete those calls. The tracer
 * accounts for them at the next stop, so the run is the same as without this
 * buffer.
 *
 * @module
 */
import { redirectGoWrites } from "./linux/go_writes.ts";
import { type Block } from "./linux/libc.ts";
import { WORD, WRITES } from "./linux/machine_code.ts";
import { SYS } from "./linux/syscalls.ts";
import { type System } from "./system.ts";
import { type Thread } from "./thread.ts";

const STDOUT = 1;
const STDERR = 2;

export class CallBuffer {
  #allowance = 0;

  constructor(
    private readonly page: Block,
    private readonly output: System["output"],
  ) {}

  /**
   * Prepares for a thread that is about to run.
   *
   * @param calls the number of calls that need no stop
   * @param until the time from which every call must stop, in ns
   */
  open(thread: Thread, calls: number, until: number): void {
    const { page } = this;
    const { process, process: { files, spareCode } } = thread;
    if (spareCode && calls > 0 && thread.call === SYS.write) {
      process.spareCode = undefined;
      redirectGoWrites(thread.memory, thread.callAddress, spareCode);
    }
    // A call that changes a descriptor stops, so these stay true until then.
    const descriptors = (files.get(STDOUT) === "stdout" ? 1 << STDOUT : 0) |
      (files.get(STDERR) === "stderr" ? 1 << STDERR : 0);
    this.#allowance = calls;
    page.setWord(WORD.ALLOWANCE, calls);
    page.setWord(WORD.UNTIL, until);
    page.setWord(WORD.DESCRIPTORS, descriptors);
    page.setWord(WORD.END, WRITES.START);
  }

  /** The number of calls that the thread has made without stopping. */
  get calls(): number {
    return this.#allowance - this.page.word(WORD.ALLOWANCE);
  }

  /** Passes on the buffered output. */
  flush(): void {
    const { bytes } = this.page;
    const end = this.page.word(WORD.END);
    for (let header = WRITES.START; header < end;) {
      const stream = bytes[header] === STDOUT ? "stdout" : "stderr";
      const size = bytes[header + 2] | bytes[header + 3] << 8;
      const start = header + WRITES.HEADER_SIZE;
      this.output(stream, bytes.subarray(start, start + size));
      header = start + size;
    }
  }
}
