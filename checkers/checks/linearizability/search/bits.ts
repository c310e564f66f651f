/**
 * Bit sets of small integers.
 *
 * @module
 */

export function has(set: Int32Array, bit: number): boolean {
  return (set[bit >> 5] & 1 << (bit & 31)) !== 0;
}

export function add(set: Int32Array, bit: number): void {
  set[bit >> 5] |= 1 << (bit & 31);
}

export function remove(set: Int32Array, bit: number): void {
  set[bit >> 5] &= ~(1 << (bit & 31));
}
