/**
 * A file on a simulated disk. It remembers how it was before each change that was
 * not synced, since a power cut may take these back.
 *
 * @module
 */
import { type Random } from "../clock/random.ts";

/** So many changes wait at most; then the older half is on the disk. */
const MAX_UNSYNCED = 1000;

/** Bytes that were written, or one step that changed the file's length. */
interface Change {
  readonly at: number;
  /** How many steps it has: a power cut may come between any two. */
  readonly steps: number;
  /** What stood there. */
  readonly before: Uint8Array;
  /** How long the file was. */
  readonly length: number;
}

export class SimulatedFile {
  /** Zeros from the file's end on. */
  #room = new Uint8Array(256);
  #length = 0;
  /** In their order. */
  #changes: Change[] = [];
  /** Steps of all changes that there ever were. */
  #steps = 0;

  get bytes(): Uint8Array {
    return this.#room.subarray(0, this.#length);
  }

  get length(): number {
    return this.#length;
  }

  /** So much has happened to it: what {@linkcode sync} takes. */
  get steps(): number {
    return this.#steps;
  }

  /** How many steps a power cut may take back. */
  get unsynced(): number {
    return this.#changes.reduce((sum, { steps }) => sum + steps, 0);
  }

  write(at: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    const before = this.bytes.slice(at, at + bytes.length);
    this.#remember({ at, steps: bytes.length, before, length: this.#length });
    this.#put(at, bytes);
  }

  /** Cuts its end off, or adds zeros. */
  resize(length: number): void {
    if (length === this.#length) return;
    const before = this.bytes.slice(length);
    const at = Math.min(length, this.#length);
    this.#remember({ at, steps: 1, before, length: this.#length });
    this.#resize(length);
  }

  /** Makes changes last: all, or those until so many steps had happened. */
  sync(until: number = this.#steps): void {
    let rest = until - (this.#steps - this.unsynced);
    const first = this.#changes.findIndex(({ steps }) => {
      if (steps > rest) return true;
      rest -= steps;
      return false;
    });
    this.#changes.splice(0, first < 0 ? this.#changes.length : first);
    if (rest <= 0 || first < 0) return;
    const [{ at, steps, before, length }] = this.#changes;
    this.#changes[0] = {
      at: at + rest,
      steps: steps - rest,
      before: before.subarray(rest),
      length: Math.max(length, at + rest),
    };
  }

  /** A power cut: of what was not synced, any beginning stays. */
  tear(random: Random): void {
    const { unsynced } = this;
    let lost = unsynced - random.integer(unsynced + 1);
    for (const change of this.#changes.toReversed()) {
      if (lost === 0) break;
      const undone = Math.min(lost, change.steps);
      this.#undo(change, change.steps - undone);
      lost -= undone;
    }
    this.#changes = [];
  }

  #undo({ at, before, length }: Change, kept: number): void {
    this.#resize(kept > 0 ? Math.max(length, at + kept) : length);
    this.#put(at + kept, before.subarray(kept));
  }

  #remember(change: Change): void {
    this.#steps += change.steps;
    const last = this.#changes.at(-1);
    const isAppended = last !== undefined && last.before.length === 0 &&
      change.at === change.length && last.at + last.steps === change.at;
    if (isAppended) {
      const steps = last.steps + change.steps;
      this.#changes[this.#changes.length - 1] = { ...last, steps };
    } else if (this.#changes.push(change) > MAX_UNSYNCED) {
      this.#changes.splice(0, MAX_UNSYNCED / 2);
    }
  }

  #resize(length: number): void {
    if (length < this.#length) this.#room.fill(0, length, this.#length);
    else this.#reserve(length);
    this.#length = length;
  }

  #put(at: number, bytes: Uint8Array): void {
    if (bytes.length === 0) return;
    this.#reserve(at + bytes.length);
    this.#room.set(bytes, at);
    this.#length = Math.max(this.#length, at + bytes.length);
  }

  #reserve(length: number): void {
    if (length <= this.#room.length) return;
    const old = this.bytes;
    this.#room = new Uint8Array(2 * length);
    this.#room.set(old);
  }
}

export const sizeOf = (files: Iterable<SimulatedFile>): number =>
  [...files].reduce((size, { length }) => size + length, 0);

/** Flips one bit somewhere in files that are not all empty. */
export function rot(files: readonly SimulatedFile[], random: Random): void {
  let at = random.integer(sizeOf(files));
  for (const { bytes, length } of files) {
    if (at < length) {
      bytes[at] ^= 1 << random.integer(8);
      return;
    }
    at -= length;
  }
}
