/**
 * Lets a thread write output, wake another thread and read the wall clock without
 * stopping, while it is certain that the tracer would only complete those calls.
 * The tracer accounts for them at the next stop, so the run is the same as
 * without this buffer.
 *
 * @module
 */
import { type Block } from "./linux/libc.ts";
import { RECORD, WORD } from "./linux/machine_code.ts";
import { type System } from "./system.ts";
import { type Thread } from "./thread.ts";

const STDOUT = 1;
const STDERR = 2;

export class CallBuffer {
  /** The number of wake-ups in the latest flush. */
  wakes = 0;
  #allowance = 0;
  readonly #view: DataView;

  constructor(
    private readonly page: Block,
    private readonly output: System["output"],
  ) {
    this.#view = new DataView(page.bytes.buffer);
  }

  /**
   * Prepares for a thread that is about to run.
   *
   * @param calls the number of calls that need no stop
   * @param until the time from which every call must stop, in ns
   */
  open(thread: Thread, calls: number, until: number): void {
    const { page } = this;
    const { files, goCalls } = thread.process;
    if (calls > 0) goCalls?.redirect(thread.call, thread.callAddress);
    // A call that changes a descriptor stops, so these stay true until then.
    const descriptors = (files.get(STDOUT) === "stdout" ? 1 << STDOUT : 0) |
      (files.get(STDERR) === "stderr" ? 1 << STDERR : 0);
    this.#allowance = calls;
    page.setWord(WORD.ALLOWANCE, calls);
    page.setWord(WORD.UNTIL, until);
    page.setWord(WORD.DESCRIPTORS, descriptors);
    page.setWord(WORD.END, RECORD.START);
  }

  /** The number of calls that the thread has made without stopping. */
  get calls(): number {
    return this.#allowance - this.page.word(WORD.ALLOWANCE);
  }

  /** Performs the buffered calls of a thread that has stopped. */
  flush({ process }: Thread): void {
    const view = this.#view;
    const end = this.page.word(WORD.END);
    this.wakes = 0;
    for (let offset = RECORD.START; offset < end;) {
      const kind = view.getUint16(offset, true);
      const data = offset + RECORD.HEADER_SIZE;
      offset = data + view.getUint16(offset + 2, true);
      if (kind === RECORD.WAKE) {
        const address = Number(view.getBigUint64(data, true));
        process.threads.find(({ wait }) => wait?.futex?.address === address)
          ?.wake(0);
        this.wakes++;
      } else {
        this.output(
          kind === STDOUT ? "stdout" : "stderr",
          this.page.bytes.subarray(data, offset),
        );
      }
    }
  }
}
