/**
 * The limit on the linear memory of all WebAssembly nodes of a run.
 *
 * WebAssembly engines do not notify the host of `memory.grow`, so a module's
 * memory is measured at each of its WASI calls and when it exits. The measured
 * sizes depend only on the seed, not on the machine or its garbage collector.
 *
 * @module
 */

const MIB = 1 << 20;
/** Size of a WebAssembly page, in bytes. */
const PAGE = 1 << 16;

/** The maximum total memory of all running nodes, in bytes. */
const MAX_TOTAL = 2048 * MIB;

/**
 * The size, in pages, beyond which the engine should refuse to grow one
 * module's memory. This cap stops a module that allocates without making any
 * WASI call. It is 25% above `MAX_TOTAL`, so that such a module has normally
 * exceeded the total limit by the time an allocation fails.
 */
export const MAX_PAGES_PER_MODULE: number = 1.25 * MAX_TOTAL / PAGE;

/**
 * The text that a finding uses to explain the memory limit and how to stay
 * within it.
 */
export const MEMORY_LIMIT: string =
  `The combined memory limit for all WebAssembly nodes in a run is ` +
  `${MAX_TOTAL / MIB} MiB. Look for a leak, or run fewer nodes.`;

/**
 * The error thrown when the nodes exceed the memory limit. Its message is
 * reported to the user.
 */
export class MemoryLimitError extends Error {}

/** Tracks the memory of the running nodes of one run. */
export class MemoryBudget {
  readonly #bytesByNode = new Map<string, number>();
  #total = 0;

  /**
   * Records the current size of a node's memory.
   *
   * @throws {MemoryLimitError}
   */
  update(id: string, bytes: number): void {
    const growth = bytes - (this.#bytesByNode.get(id) ?? 0);
    if (growth === 0) return;
    this.#bytesByNode.set(id, bytes);
    this.#total += growth;
    if (this.#total <= MAX_TOTAL) return;
    const [[largest, size]] = [...this.#bytesByNode]
      .sort(([, a], [, b]) => b - a);
    throw new MemoryLimitError(
      `The nodes exceeded the memory limit. Node ${largest} uses the most memory, ` +
        `${Math.round(size / MIB)} MiB. ${MEMORY_LIMIT}`,
    );
  }

  /**
   * Removes a node's memory from the total after the node was killed or has
   * exited.
   */
  release(id: string): void {
    this.#total -= this.#bytesByNode.get(id) ?? 0;
    this.#bytesByNode.delete(id);
  }
}
