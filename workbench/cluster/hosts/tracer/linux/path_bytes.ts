/**
 * Converts between the kernel's paths and strings. A path need not be valid
 * UTF-8, so each of its bytes becomes one character.
 *
 * @module
 */

/** The size of the longest path, including its terminating zero byte. */
export const PATH_MAX = 4096;

export const decodePath = (bytes: Uint8Array): string =>
  Reflect.apply(String.fromCharCode, undefined, bytes);

/** Writes a path and a terminating zero byte to the start of a buffer. */
export function encodePathInto(path: string, bytes: Uint8Array): void {
  for (let i = 0; i < path.length; i++) bytes[i] = path.charCodeAt(i);
  bytes[path.length] = 0;
}

/** Returns the bytes of a path, with a terminating zero byte. */
export function encodePath(path: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(path.length + 1);
  encodePathInto(path, bytes);
  return bytes;
}
