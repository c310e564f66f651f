/** Pipes bytes through a compression or decompression stream. @module */

/**
 * Returns the stream's output for the given bytes.
 *
 * @throws {TypeError} if the stream rejects the input
 */
export async function pipeBytes(
  stream: GenericTransform,
  bytes: Uint8Array<ArrayBuffer>,
): Promise<Uint8Array> {
  const reader = new Blob([bytes]).stream().pipeThrough(stream).getReader();
  const chunks: Uint8Array<ArrayBuffer>[] = [];
  // Reading through a Response would be shorter, but it would hide the stream's
  // error message.
  for (;;) {
    const { done, value } = await reader.read();
    if (done) break;
    chunks.push(value);
  }
  return new Uint8Array(await new Blob(chunks).arrayBuffer());
}

type GenericTransform = ReadableWritablePair<
  Uint8Array<ArrayBuffer>,
  Uint8Array<ArrayBuffer>
>;
