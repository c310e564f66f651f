/**
 * Reads a history file in chunks.
 *
 * @module
 */
import { pollActivity } from "@glomers/terminal/streams";

const CHUNK_SIZE = 1 << 16;

/**
 * Yields the bytes of a file. A regular file is read synchronously, which saves
 * loading the stream modules and handing every chunk to another thread. Other
 * files, such as pipes, may have to wait for their writer.
 */
export async function* fileChunks(path: string): AsyncGenerator<Uint8Array> {
  if (!Deno.statSync(path).isFile) {
    const { createReadStream } = await import("node:fs");
    return yield* createReadStream(path);
  }
  using file = Deno.openSync(path);
  for (;;) {
    const chunk = new Uint8Array(CHUNK_SIZE);
    const length = file.readSync(chunk);
    if (length === null) return;
    pollActivity();
    yield chunk.subarray(0, length);
  }
}
