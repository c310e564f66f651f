/**
 * Stores the checksum of a replicated state at each position of its log.
 *
 * @module
 */

/** The number of consecutive positions that share one array. */
const PAGE_POSITIONS = 128;

/** The checksum at a position, and the first node that reached the position. */
export interface FirstChecksum {
  readonly by: string;
  readonly sums: readonly number[];
}

/**
 * The checksums of a run. A long run has millions of positions, so they are
 * stored in arrays of numbers instead of one object each.
 */
export class Checksums {
  readonly #nodes: string[] = [];
  /** For each position, the index of a node or NaN, followed by the sums. */
  readonly #pages = new Map<number, number[]>();

  /**
   * Records a node's checksum, unless the position already has one.
   *
   * @param sums the parts of the checksum; every call must pass the same number
   * @returns the position's first checksum, if it differs from `sums`
   */
  findConflict(
    position: number,
    node: string,
    sums: readonly number[],
  ): FirstChecksum | undefined {
    const width = 1 + sums.length;
    const page = this.#pages.getOrInsertComputed(
      Math.floor(position / PAGE_POSITIONS),
      () => new Array<number>(width * PAGE_POSITIONS).fill(NaN),
    );
    const start = width * (position % PAGE_POSITIONS);
    if (Number.isNaN(page[start])) {
      if (!this.#nodes.includes(node)) this.#nodes.push(node);
      page[start] = this.#nodes.indexOf(node);
      for (let i = 0; i < sums.length; i++) page[start + 1 + i] = sums[i];
    }
    if (sums.every((sum, i) => sum === page[start + 1 + i])) return undefined;
    return {
      by: this.#nodes[page[start]],
      sums: page.slice(start + 1, start + width),
    };
  }
}
