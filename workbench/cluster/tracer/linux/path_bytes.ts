/**
 * Converts between the kernel's paths and strings. A path need not be valid
 * UTF-8, so each of its bytes becomes one character.
 *
 * @module
 */
import { Buffer } from "node:buffer";

/** The size of the longest path, including its terminating zero byte. */
export const PATH_MAX = 4096;

export const decodePath = (bytes: Uint8Array): string =>
  Buffer.from(bytes).toString("latin1");

/** Returns the bytes of a path, with a terminating zero byte. */
export function encodePath(path: string): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(path.length + 1);
  for (let i = 0; i < path.length; i++) bytes[i] = path.charCodeAt(i);
  return bytes;
}
