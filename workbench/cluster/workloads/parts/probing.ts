/**
 * The parts of the probing request mix that all workloads share. A fault often
 * causes damage that Maelstrom's requests never look at, or that they overwrite
 * first. Probing requests are chosen to make such damage visible.
 *
 * @module
 */
import { type Op } from "@glomers/checkers/history";
import { answersRead } from "@glomers/checkers/run";
import { type Random } from "@glomers/common/random";
import {
  type Context,
  type Generator,
  type Invocation,
  mix,
  type WorkloadOptions,
} from "../workload.ts";

/** The shares of writes among which each run chooses. */
const WRITE_SHARES = [0.2, 0.4, 0.6, 0.8];
/** The share of the runs in which a read follows each fault. */
const READ_AFTER_FAULT_CHANCE = 0.5;

/**
 * The first value that probing requests write. It is far from small numbers such
 * as indices, so that a value can be recognized in any message.
 */
export const FIRST_PROBE_VALUE = 7001;

/** Returns whether a run uses the probing request mix. */
export const isProbing = (
  { requestMix }: Pick<WorkloadOptions<unknown>, "requestMix">,
): boolean => requestMix === "probing";

/**
 * Returns a function that decides whether the next probing request is a write.
 * The share of writes differs between runs, because frequent writes cause more
 * damage but also hide it.
 */
export function writeChooser(random: Random): (context: Context) => boolean {
  const share = random.pick(WRITE_SHARES);
  const readsAfterFaults = random.chance(READ_AFTER_FAULT_CHANCE);
  return ({ followsFault }) =>
    random.chance(share) && !(readsAfterFaults && followsFault);
}

/**
 * Generates writes and reads in the proportions of the run's request mix.
 *
 * @param readsPerWrite the proportion in Maelstrom's mix
 */
export function writesAndReads(
  options: WorkloadOptions<unknown>,
  write: () => Invocation,
  readsPerWrite: number = 1,
): Generator {
  const read = () => ({ f: "read" });
  if (!isProbing(options)) {
    return mix(options.random, write, ...Array(readsPerWrite).fill(read));
  }
  const isWrite = writeChooser(options.random);
  return { next: (context) => isWrite(context) ? write() : read() };
}

/** The range of the mean interval between two final reads, in ms. */
const MIN_GAP = 1;
const MAX_GAP = 500;

/**
 * Performs each of some reads until a node answers it. The reads slow down
 * while they fail, so they need no knowledge of the nodes' recovery time.
 */
export class RepeatedReads implements Generator {
  readonly #waiting: Invocation[];
  readonly #byThread = new Map<number, Invocation>();
  #gap = MIN_GAP;

  constructor(reads: readonly Invocation[]) {
    this.#waiting = [...reads];
  }

  /** The reads that are neither answered nor in flight. */
  get unanswered(): readonly Invocation[] {
    return this.#waiting;
  }

  /** Returns the mean interval until the next read, in ms. */
  readonly gap = (): number => this.#gap;

  next({ thread }: Context): Invocation | undefined {
    const read = this.#waiting.pop();
    if (read !== undefined) this.#byThread.set(thread, read);
    return read;
  }

  update(op: Op, thread: number): void {
    const read = this.#byThread.get(thread);
    const isAnswered = answersRead(op);
    if (!isAnswered && read !== undefined) this.#waiting.push(read);
    this.#gap = isAnswered
      ? Math.max(this.#gap / 2, MIN_GAP)
      : Math.min(4 * this.#gap, MAX_GAP);
  }
}
