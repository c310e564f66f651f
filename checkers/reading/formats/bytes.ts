/**
 * Helpers for streams of bytes.
 *
 * @module
 */

export function concatBytes(chunks: readonly Uint8Array[]): Uint8Array {
  const length = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  const bytes = new Uint8Array(length);
  let at = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, at);
    at += chunk.length;
  }
  return bytes;
}

/**
 * Returns an iterator over a stream's chunks, even in Safari, whose streams are
 * not iterable.
 */
export function iteratorOf(
  chunks: AsyncIterable<Uint8Array> | ReadableStream<Uint8Array>,
): AsyncIterator<Uint8Array> {
  if (Symbol.asyncIterator in chunks) return chunks[Symbol.asyncIterator]();
  return chunksOf(chunks);
}

async function* chunksOf(
  stream: Pick<ReadableStream<Uint8Array>, "getReader">,
): AsyncGenerator<Uint8Array> {
  const reader = stream.getReader();
  try {
    for (;;) {
      const { done, value } = await reader.read();
      if (done) return;
      yield value;
    }
  } finally {
    await reader.cancel(); // Matches what a native iterator does on early exit.
  }
}
