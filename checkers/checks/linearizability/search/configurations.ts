/**
 * Caches the configurations (partial linearizations) that a search has visited,
 * as in Lowe ("Testing for Linearizability", 2017) and Porcupine. Each
 * configuration is stored as a record of a few tens of bytes. Records with
 * equal hashes are compared field by field, so hash collisions cannot change
 * the verdict.
 *
 * @module
 */

/** The ID that represents no record. */
export const NONE = -1;

/** The base-2 logarithm of the number of records in a chunk. */
const CHUNK_BITS = 12;
const CHUNK_MASK = (1 << CHUNK_BITS) - 1;

/**
 * The field offsets in a record. The `placed` and `used` bit sets begin at
 * `SETS`.
 */
const LEVEL = 0;
const STATE = 1;
const PARENT = 2;
const CHOICE = 3;
const DEPTH = 4;
const NEXT_ALIKE = 5;
const NEXT_OPEN = 6;
const VISITS = 7;
const SETS = 8;

/** A configuration in a mutable buffer that the search reuses. */
export interface DraftConfiguration {
  level: number;
  state: number;
  /**
   * A bit set of the operations in progress that are already linearized. Each
   * operation occupies one bit position, called its slot, while it is in
   * progress.
   */
  readonly placed: Int32Array;
  /** A bit set of the indeterminate operations that are already linearized. */
  readonly used: Int32Array;
  /** The number of linearized operations. */
  depth: number;
}

/**
 * A set of configurations (partial linearizations), numbered in insertion
 * order. Two configurations are *alike* if they differ only in their `used`
 * sets. A new configuration is not added if it is alike to an existing
 * configuration whose `used` set is a subset of its own. The existing
 * configuration *subsumes* the new one, because it still has all of the same
 * indeterminate operations available and can therefore reach everything that
 * the new one can.
 */
export class Configurations {
  readonly #placedWords: number;
  readonly #usedWords: number;
  readonly #width: number;
  readonly #chunks: Int32Array[] = [];
  /**
   * The hash table. Each slot holds 1 + the ID of the newest record in a group
   * of alike records, or 0 if it is empty.
   */
  #table = new Int32Array(1 << 10);
  #groupCount = 0;
  #size = 0;

  /**
   * @param placed the maximum number of operations in progress at the same
   * time, not counting indeterminate operations
   * @param used the number of indeterminate operations
   */
  constructor(placed: number, used: number) {
    this.#placedWords = (placed + 31) >> 5;
    this.#usedWords = (used + 31) >> 5;
    this.#width = SETS + this.#placedWords + this.#usedWords;
  }

  get size(): number {
    return this.#size;
  }

  /** The memory in use, in bytes. */
  get bytes(): number {
    return 4 * (this.#size * this.#width + this.#table.length);
  }

  draft(): DraftConfiguration {
    return {
      level: 0,
      state: 0,
      placed: new Int32Array(this.#placedWords),
      used: new Int32Array(this.#usedWords),
      depth: 0,
    };
  }

  /**
   * Adds a configuration unless an existing one subsumes it.
   *
   * @param choice the operation that leads from the parent to this
   * configuration
   * @returns the new ID, or {@linkcode NONE} if the configuration was not added
   */
  add(draft: DraftConfiguration, parent: number, choice: number): number {
    const at = this.#slotOf(draft);
    const alike = this.#table[at] - 1; // `NONE` if there is none
    for (
      let other = alike;
      other !== NONE;
      other = this.#get(other, NEXT_ALIKE)
    ) {
      if (this.#usesSubsetOf(other, draft.used)) return NONE;
    }
    const id = this.#size++;
    const chunk = this.#chunks[id >> CHUNK_BITS] ??= new Int32Array(
      this.#width << CHUNK_BITS,
    );
    const start = (id & CHUNK_MASK) * this.#width;
    chunk[start + LEVEL] = draft.level;
    chunk[start + STATE] = draft.state;
    chunk[start + PARENT] = parent;
    chunk[start + CHOICE] = choice;
    chunk[start + DEPTH] = draft.depth;
    chunk[start + NEXT_ALIKE] = alike;
    chunk[start + NEXT_OPEN] = NONE;
    chunk.set(draft.placed, start + SETS);
    chunk.set(draft.used, start + SETS + this.#placedWords);
    this.#table[at] = id + 1;
    if (alike === NONE && 2 * ++this.#groupCount > this.#table.length) {
      this.#rehash();
    }
    return id;
  }

  /**
   * Checks whether the configuration `id` is subsumed by a configuration that
   * was added later.
   */
  isSubsumed(id: number): boolean {
    if (this.#usedWords === 0) return false;
    const draft = this.#scratch ??= this.draft();
    this.read(id, draft);
    let other = this.#table[this.#slotOf(draft)] - 1;
    for (; other > id; other = this.#get(other, NEXT_ALIKE)) {
      if (this.#usesSubsetOf(other, draft.used)) return true;
    }
    return false;
  }
  #scratch: DraftConfiguration | undefined;

  read(id: number, draft: DraftConfiguration): void {
    const chunk = this.#chunks[id >> CHUNK_BITS];
    const start = (id & CHUNK_MASK) * this.#width;
    draft.level = chunk[start + LEVEL];
    draft.state = chunk[start + STATE];
    draft.depth = chunk[start + DEPTH];
    const { placed, used } = draft;
    const from = start + SETS;
    for (let i = 0; i < placed.length; i++) placed[i] = chunk[from + i];
    for (let i = 0; i < used.length; i++) {
      used[i] = chunk[from + placed.length + i];
    }
  }

  level(id: number): number {
    return this.#get(id, LEVEL);
  }

  state(id: number): number {
    return this.#get(id, STATE);
  }

  parent(id: number): number {
    return this.#get(id, PARENT);
  }

  choice(id: number): number {
    return this.#get(id, CHOICE);
  }

  nextOpen(id: number): number {
    return this.#get(id, NEXT_OPEN);
  }

  /**
   * Returns the number of times that the search has visited a configuration.
   */
  visits(id: number): number {
    return this.#get(id, VISITS);
  }

  setOpen(id: number, visits: number, next: number): void {
    const chunk = this.#chunks[id >> CHUNK_BITS];
    const start = (id & CHUNK_MASK) * this.#width;
    chunk[start + VISITS] = visits;
    chunk[start + NEXT_OPEN] = next;
  }

  /**
   * Checks whether two configurations have the same level and the same `placed`
   * set.
   */
  placedTheSame(a: number, b: number): boolean {
    if (this.#get(a, LEVEL) !== this.#get(b, LEVEL)) return false;
    for (let i = 0; i < this.#placedWords; i++) {
      if (this.#get(a, SETS + i) !== this.#get(b, SETS + i)) return false;
    }
    return true;
  }

  #get(id: number, field: number): number {
    const chunk = this.#chunks[id >> CHUNK_BITS];
    return chunk[(id & CHUNK_MASK) * this.#width + field];
  }

  /**
   * Returns the table slot of the records that are alike to `draft`, or the
   * empty slot where such records belong.
   */
  #slotOf(draft: DraftConfiguration): number {
    const table = this.#table;
    const mask = table.length - 1;
    let at = this.#hash(draft) & mask;
    while (table[at] !== 0 && !this.#isAlike(table[at] - 1, draft)) {
      at = at + 1 & mask;
    }
    return at;
  }

  #isAlike(id: number, { level, state, placed }: DraftConfiguration): boolean {
    const chunk = this.#chunks[id >> CHUNK_BITS];
    const start = (id & CHUNK_MASK) * this.#width;
    if (chunk[start + LEVEL] !== level) return false;
    if (chunk[start + STATE] !== state) return false;
    for (let i = 0; i < placed.length; i++) {
      if (chunk[start + SETS + i] !== placed[i]) return false;
    }
    return true;
  }

  /** Checks whether a record's `used` set is a subset of the given set. */
  #usesSubsetOf(id: number, used: Int32Array): boolean {
    const chunk = this.#chunks[id >> CHUNK_BITS];
    const start = (id & CHUNK_MASK) * this.#width + SETS + this.#placedWords;
    for (let i = 0; i < used.length; i++) {
      if ((chunk[start + i] & ~used[i]) !== 0) return false;
    }
    return true;
  }

  #hash({ level, state, placed }: DraftConfiguration): number {
    let hash = mix(mix(0, level), state);
    for (let i = 0; i < placed.length; i++) hash = mix(hash, placed[i]);
    hash ^= hash >>> 16;
    return Math.imul(hash, 0xc2b2ae35) >>> 7;
  }

  #rehash(): void {
    const old = this.#table;
    this.#table = new Int32Array(2 * old.length);
    const draft = this.draft();
    for (const entry of old) {
      if (entry === 0) continue;
      this.read(entry - 1, draft);
      this.#table[this.#slotOf(draft)] = entry;
    }
  }
}

/** Adds a 32-bit word to a hash. */
export function mix(hash: number, word: number): number {
  const mixed = Math.imul(hash ^ Math.imul(word, 0xcc9e2d51), 0x1b873593);
  return mixed ^ (mixed >>> 15);
}
