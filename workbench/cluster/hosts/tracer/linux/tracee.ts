/**
 * Controls one traced thread through ptrace.
 *
 * A thread that makes a trapped system call stops before the kernel executes
 * the call. The tracer may then {@link Tracee.perform} other calls on the
 * thread's behalf. It ends with either {@link Tracee.finish}, which supplies a
 * result, or {@link Tracee.pass}, which lets the kernel execute the call.
 *
 * @module
 */
import { Block, libc } from "./libc.ts";
import { type Memory } from "./memory.ts";
import { ERRNO, SYS } from "./syscalls.ts";
import { EVENT, eventOf, isStopped, waitFor, waitForExiting } from "./wait.ts";

export const PTRACE = {
  CONT: 7,
  GETREGS: 12,
  SETREGS: 13,
  SYSCALL: 24,
  GETEVENTMSG: 0x4201,
  GETSIGINFO: 0x4202,
  SETSIGINFO: 0x4203,
  SEIZE: 0x4206,
  GETSIGMASK: 0x420a,
  SETSIGMASK: 0x420b,
} as const;

/** Indices into `struct user_regs_struct`. */
const REG = { RAX: 10, ORIG_RAX: 15, RIP: 16, CS: 17, RSP: 19 } as const;
const SIZEOF_REGISTERS = 27 * 8;
/** The registers that hold a call's arguments: rdi, rsi, rdx, r10, r8, r9. */
const ARGUMENT_REGS = [14, 13, 12, 7, 9, 8];
const SYSCALL_INSTRUCTION = new Uint8Array([0x0f, 0x05]);
const CODE_SEGMENT_64 = 0x33;
const SIZEOF_SIGSET = 8n;

const modified = new Block(SIZEOF_REGISTERS);
const eventMessage = new Block(8);
const savedMask = new Block(8);
const fullMask = new Block(8);
fullMask.bytes.fill(0xff);

/** A signal killed the thread while the tracer was executing a call in it. */
export class TraceeKilled extends Error {
  override readonly name = "TraceeKilled";

  constructor(readonly tracee: Tracee) {
    super(`thread ${tracee.tid} was killed`);
  }
}

export class Tracee {
  /** The registers at the start of the current call. */
  readonly #registers = new Block(SIZEOF_REGISTERS);
  /** Whether the thread has left the stop that precedes the current call. */
  #hasLeftEntry = false;
  /** The wait status, once the thread has been reaped. */
  #exitStatus: number | undefined;

  constructor(readonly tid: number) {}

  /** The number of the current call. */
  get call(): number {
    return this.#registers.word(REG.ORIG_RAX);
  }

  /** The address of the instruction that made the current call. */
  get callAddress(): number {
    return this.#registers.word(REG.RIP) - SYSCALL_INSTRUCTION.length;
  }

  get stackPointer(): number {
    return this.#registers.word(REG.RSP);
  }

  get is64Bit(): boolean {
    return this.#registers.word(REG.CS) === CODE_SEGMENT_64;
  }

  /** Returns an argument of the current call that is a pointer or a size. */
  argument(index: number): number {
    return this.#registers.word(ARGUMENT_REGS[index]);
  }

  /** Returns an argument of the current call that is a C `int`. */
  intArgument(index: number): number {
    return this.#registers.ints[2 * ARGUMENT_REGS[index]];
  }

  /** Reads the registers after the thread has stopped. */
  loadRegisters(): void {
    this.#request(PTRACE.GETREGS, this.#registers.pointer);
    this.#hasLeftEntry = false;
  }

  /** Returns the ID of the thread or process that this thread just created. */
  childId(): number {
    this.#request(PTRACE.GETEVENTMSG, eventMessage.pointer);
    return eventMessage.word(0);
  }

  /**
   * Resumes the thread, optionally delivering a signal, until its next stop.
   */
  resume(signal = 0): number {
    this.#request(PTRACE.CONT, signal === 0 ? 0n : BigInt(signal));
    return this.#wait();
  }

  /** Resumes the thread without waiting for it. */
  release(request: number = PTRACE.CONT): void {
    if (this.#exitStatus === undefined) this.#request(request, 0n);
  }

  /** Waits for a dying thread to end, and returns its wait status. */
  reap(): number {
    while (this.#exitStatus === undefined) {
      this.release();
      const status = waitForExiting(this.tid);
      if (!isStopped(status)) this.#exitStatus = status;
    }
    return this.#exitStatus;
  }

  /** Skips the current call and makes it return `result`. */
  finish(result: number): void {
    modified.bytes.set(this.#registers.bytes);
    modified.setWord(REG.ORIG_RAX, -1);
    modified.setWord(REG.RAX, result);
    this.#request(PTRACE.SETREGS, modified.pointer);
  }

  /**
   * Ends the current call as a pending signal would. The kernel restarts the
   * call if the signal's handler asks for that, and otherwise returns `EINTR`.
   */
  interruptCall(): void {
    // The kernel decides on a restart at the exit from a call.
    if (!this.#hasLeftEntry) this.perform(SYS.getpid);
    modified.bytes.set(this.#registers.bytes);
    modified.setWord(REG.RAX, -ERRNO.RESTARTSYS);
    this.#request(PTRACE.SETREGS, modified.pointer);
  }

  /** Changes an argument of the current call, which is not restored later. */
  replaceArgument(index: number, value: number): void {
    this.#registers.setWord(ARGUMENT_REGS[index], value);
    this.#request(PTRACE.SETREGS, this.#registers.pointer);
  }

  /** Runs a thread that has reported a fork to the end of that call. */
  completeFork(result: number): void {
    this.#advance(PTRACE.SYSCALL);
    this.loadRegisters();
    this.finish(result);
  }

  /** Lets the kernel execute the current call when the thread resumes. */
  pass(): void {
    if (!this.#hasLeftEntry) return;
    this.#blockSignals();
    this.#reenter();
    this.#restoreSignals();
  }

  /**
   * Executes a system call in the thread and returns the result. The call must
   * not block. Arguments that are undefined keep their current values.
   */
  perform(call: number, ...args: readonly (number | undefined)[]): number {
    // A signal handler must not run while the registers are modified.
    this.#blockSignals();
    if (this.#hasLeftEntry) this.#reenter();
    modified.bytes.set(this.#registers.bytes);
    modified.setWord(REG.ORIG_RAX, call);
    setArguments(args);
    this.#request(PTRACE.SETREGS, modified.pointer);
    this.#advance(PTRACE.SYSCALL);
    this.#hasLeftEntry = true;
    this.#restoreSignals();
    return this.#result();
  }

  /** Runs a thread that has reported an exec to the end of that call. */
  completeExec(): void {
    this.#advance(PTRACE.SYSCALL);
    this.loadRegisters();
  }

  /**
   * Executes a system call after {@link completeExec}, before the first
   * instruction of the new program.
   */
  inject(memory: Memory, call: number, ...args: readonly number[]): number {
    const address = this.#registers.word(REG.RIP);
    const code = memory.read(address, SYSCALL_INSTRUCTION.length);
    memory.write(address, SYSCALL_INSTRUCTION);
    modified.bytes.set(this.#registers.bytes);
    modified.setWord(REG.RAX, call);
    setArguments(ARGUMENT_REGS.map((_, i) => args[i] ?? 0));
    this.#request(PTRACE.SETREGS, modified.pointer);
    this.#blockSignals();
    this.#advance(PTRACE.SYSCALL); // The thread enters the call.
    while (eventOf(this.#advance(PTRACE.SYSCALL)) === EVENT.SECCOMP) {
      // The filter has trapped the call, which continues to its end.
    }
    this.#restoreSignals();
    const result = this.#result();
    memory.write(address, code);
    this.#request(PTRACE.SETREGS, this.#registers.pointer);
    return result;
  }

  /**
   * Makes the thread repeat its syscall instruction, so that it traps again.
   */
  #reenter(): void {
    modified.bytes.set(this.#registers.bytes);
    modified.setWord(REG.RIP, this.callAddress);
    modified.setWord(REG.RAX, this.call);
    this.#request(PTRACE.SETREGS, modified.pointer);
    while (eventOf(this.#advance(PTRACE.CONT)) !== EVENT.SECCOMP) {
      // Only SIGSTOP cannot be blocked. Resuming the thread discards it.
    }
    this.#hasLeftEntry = false;
  }

  #advance(request: number): number {
    this.#request(request, 0n);
    const status = this.#wait();
    if (!isStopped(status) || eventOf(status) === EVENT.EXIT) {
      throw new TraceeKilled(this);
    }
    return status;
  }

  #wait(): number {
    const status = waitFor(this.tid);
    if (!isStopped(status)) this.#exitStatus = status;
    return status;
  }

  #result(): number {
    this.#request(PTRACE.GETREGS, modified.pointer);
    return modified.word(REG.RAX);
  }

  #blockSignals(): void {
    libc.ptrace(PTRACE.GETSIGMASK, this.tid, SIZEOF_SIGSET, savedMask.pointer);
    libc.ptrace(PTRACE.SETSIGMASK, this.tid, SIZEOF_SIGSET, fullMask.pointer);
  }

  #restoreSignals(): void {
    libc.ptrace(PTRACE.SETSIGMASK, this.tid, SIZEOF_SIGSET, savedMask.pointer);
  }

  /**
   * Sends a ptrace request. It fails only if the thread has been killed, which
   * the next wait reports.
   */
  #request(request: number, data: bigint): void {
    libc.ptrace(request, this.tid, 0n, data);
  }
}

function setArguments(args: readonly (number | undefined)[]): void {
  for (let i = 0; i < args.length; i++) {
    const value = args[i];
    if (value !== undefined) modified.setWord(ARGUMENT_REGS[i], value);
  }
}
