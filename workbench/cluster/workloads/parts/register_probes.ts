/**
 * Generates the probing requests of `lin-kv`.
 *
 * @module
 */
import { type Op } from "@glomers/checkers/history";
import { type Random } from "@glomers/common/random";
import { type Context, type Generator, type Invocation } from "../workload.ts";
import { FIRST_PROBE_VALUE, writeChooser } from "./probing.ts";

/**
 * The number of writes after which the clients move on to new keys, which keeps
 * the linearizability check cheap.
 */
const WRITES_PER_ROUND = 100;
/** The number of recent writes among whose keys a read chooses. */
const RECENT_WRITES = 4;

/**
 * Writes unique values, and reads the keys that were written last. A
 * compare-and-set expects the last value that a client saw, so it usually
 * succeeds, and a replica that has missed one rejects all later ones. In some
 * runs, no key is ever overwritten.
 */
export class RegisterProbes implements Generator {
  /** The key of each write so far. */
  readonly #written: number[] = [];
  readonly #lastSeen = new Map<number, unknown>();
  readonly #isWrite: (context: Context) => boolean;
  /** The number of keys in a round, or undefined for a new key per write. */
  readonly #keyCount: number | undefined;
  readonly #casShare: number;
  #requests = 0;

  constructor(private readonly random: Random) {
    this.#isWrite = writeChooser(random);
    this.#keyCount = random.pick([1, 1, 2, undefined]);
    this.#casShare = random.pick([0.5, 1, 1]);
  }

  next(context: Context): Invocation {
    const { random } = this;
    const written = this.#written;
    // Every request draws the same amount of randomness, so that removing one
    // request from a failing run leaves the others unchanged.
    const value = FIRST_PROBE_VALUE + this.#requests++;
    const isWrite = this.#isWrite(context) || written.length === 0;
    const position = random.float();
    const prefersCas = random.float() < this.#casShare;
    if (!isWrite) {
      const recent = written.slice(-RECENT_WRITES);
      const key = recent[Math.floor(position * recent.length)];
      return { f: "read", value: [key, null] };
    }
    const count = this.#keyCount;
    const round = Math.floor(written.length / WRITES_PER_ROUND);
    const key = count === undefined
      ? written.length
      : round * count + Math.floor(position * count);
    written.push(key);
    return prefersCas && this.#lastSeen.has(key)
      ? { f: "cas", value: [key, [this.#lastSeen.get(key), value]] }
      : { f: "write", value: [key, value] };
  }

  update({ type, f, value }: Op): void {
    if (type !== "ok" || !Array.isArray(value)) return;
    const [key, argument] = value;
    const seen = f === "cas" ? argument[1] : argument;
    if (Number.isInteger(seen)) this.#lastSeen.set(key, seen);
  }
}
