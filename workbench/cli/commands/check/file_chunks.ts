/**
 * Reads a history file in chunks.
 *
 * @module
 */
import {
  closeSync,
  createReadStream,
  openSync,
  readSync,
  statSync,
} from "node:fs";

const CHUNK_SIZE = 1 << 16;

/**
 * Yields the bytes of a file. A regular file is read synchronously, which saves
 * loading the stream modules and handing every chunk to another thread. Other
 * files, such as pipes, may have to wait for their writer.
 */
export async function* fileChunks(path: string): AsyncGenerator<Uint8Array> {
  if (!statSync(path, { throwIfNoEntry: false })?.isFile()) {
    return yield* createReadStream(path);
  }
  const descriptor = openSync(path, "r");
  try {
    for (;;) {
      const chunk = new Uint8Array(CHUNK_SIZE);
      const length = readSync(descriptor, chunk);
      if (length === 0) return;
      yield chunk.subarray(0, length);
    }
  } finally {
    closeSync(descriptor);
  }
}
