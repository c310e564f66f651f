/**
 * Lists of numbers that grow one page at a time. An ordinary array is copied
 * whenever it grows, and its discarded copies take twice as much memory as the
 * array itself until they are collected.
 *
 * @module
 */
import { type Integer } from "@glomers/common";

const PAGE_BITS = 10;
const PAGE_SIZE = 1 << PAGE_BITS;
const IN_PAGE = PAGE_SIZE - 1;

/** A list of 32-bit integers. */
export class IdColumn {
  readonly #pages: Int32Array[] = [];
  length = 0;

  push(id: number): void {
    const i = this.length++;
    if ((i & IN_PAGE) === 0) this.#pages.push(new Int32Array(PAGE_SIZE));
    this.#pages[i >> PAGE_BITS][i & IN_PAGE] = id;
  }

  /** Returns an element, which must exist. */
  at(i: number): number {
    return this.#pages[i >> PAGE_BITS][i & IN_PAGE];
  }
}

/** A list of offsets, which may be any numbers or bigints. */
export class OffsetColumn {
  /** The pages, each of which has 32-bit cells until an offset does not fit. */
  readonly #pages: (Int32Array | Float64Array)[] = [];
  /** The bigints by position. Their cells in the pages are unused. */
  #large: Map<number, bigint> | undefined;
  length = 0;

  push(offset: Integer): void {
    const i = this.length++;
    if ((i & IN_PAGE) === 0) this.#pages.push(new Int32Array(PAGE_SIZE));
    if (typeof offset === "number") {
      const page = i >> PAGE_BITS;
      const isTooNarrow = !Object.is(offset | 0, offset) &&
        this.#pages[page] instanceof Int32Array;
      if (isTooNarrow) this.#pages[page] = new Float64Array(this.#pages[page]);
      this.#pages[page][i & IN_PAGE] = offset;
    } else {
      this.#large ??= new Map();
      this.#large.set(i, offset);
    }
  }

  /** Returns an element, which must exist. */
  at(i: number): Integer {
    return this.#large?.get(i) ?? this.#pages[i >> PAGE_BITS][i & IN_PAGE];
  }
}
