import assert from "node:assert/strict";
import { HistoryError } from "../../reading/formats/format.ts";
import { decodeText } from "../../reading/formats/text.ts";

const PREFIX = "plain text\n";
const MIN_CHUNK_SIZE = 2;

const encode = (text: string): Uint8Array => new TextEncoder().encode(text);

async function decode(bytes: Uint8Array, size: number): Promise<string> {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    for (let first = 0; first < bytes.length; first += size) {
      yield bytes.subarray(first, first + size);
    }
  }
  return (await Array.fromAsync(decodeText(chunks()))).join("");
}

Deno.test("a character that follows ASCII chunks is decoded wherever it is split", async () => {
  for (const character of ["é", "😀", "\ufeff", "\ufffd"]) {
    const text = PREFIX + character + PREFIX;
    for (let size = MIN_CHUNK_SIZE; size < text.length; size++) {
      assert.equal(await decode(encode(text), size), text);
    }
  }
});

Deno.test("an invalid byte that follows ASCII chunks is rejected", async () => {
  const [continuation, lead, unused] = [0x80, 0xc3, 0xff];
  for (const byte of [continuation, lead, unused]) {
    const bytes = Uint8Array.of(...encode(PREFIX), byte, ...encode(PREFIX));
    for (let size = MIN_CHUNK_SIZE; size < bytes.length; size++) {
      await assert.rejects(decode(bytes, size), HistoryError);
    }
  }
});
