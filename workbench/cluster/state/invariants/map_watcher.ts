/**
 * Finds the entries of a revealed map that a node may have changed. Comparing
 * all entries after every event would take time that grows with the square of
 * the run's length, because a run keeps creating keys.
 *
 * @module
 */

/** The methods through which a program reaches the value of one key. */
const ACCESSORS = ["get", "set", "getOrInsert", "getOrInsertComputed"] as const;

type Accessor<K> = (key: K, value?: unknown) => unknown;

/**
 * Records the keys that a program passes to a map's methods. A read counts as a
 * possible change, because the program may modify the value that it has read.
 */
export class MapWatcher<K, V> {
  /** The position of each key in the map's order of insertion. */
  readonly #positions = new Map<K, number>();
  /** The keys that have been accessed since the last call of `take`. */
  #accessed = new Set<K>();

  /** Starts to watch a map. Its current keys count as accessed. */
  constructor(private readonly map: ReadonlyMap<K, V>) {
    for (const key of map.keys()) this.#note(key);
    for (const name of ACCESSORS) {
      const original: Accessor<K> = Reflect.get(map, name);
      const watched: Accessor<K> = (key, value) => {
        const result = original.call(map, key, value);
        this.#note(key);
        return result;
      };
      Object.defineProperty(map, name, { value: watched, configurable: true });
    }
  }

  #note(key: K): void {
    if (!this.#positions.has(key)) {
      if (!this.map.has(key)) return;
      this.#positions.set(key, this.#positions.size);
    }
    this.#accessed.add(key);
  }

  /**
   * Returns the entries that have been accessed since the previous call, in the
   * map's order.
   */
  take(): [key: K, value: V][] {
    if (this.#accessed.size === 0) return [];
    const entries: [K, V][] = [];
    for (const key of this.#accessed) {
      // Bypass the watched method, so that no watcher records this read.
      const value: V | undefined = Map.prototype.get.call(this.map, key);
      if (value !== undefined) entries.push([key, value]);
    }
    this.#accessed = new Set();
    if (entries.length === 1) return entries;
    return entries.sort(([a], [b]) =>
      this.#positionOf(a) - this.#positionOf(b)
    );
  }

  #positionOf(key: K): number {
    return this.#positions.get(key) ?? this.#positions.size;
  }
}
