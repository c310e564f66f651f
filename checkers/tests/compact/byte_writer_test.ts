import assert from "node:assert/strict";
import { ByteWriter } from "../../history/compact/byte_writer.ts";

Deno.test("byte writer: numbers are written as in JSON", () => {
  const powers = Array.from({ length: 17 }, (_, exponent) => 10 ** exponent);
  const numbers = [...powers, 2 ** 31, 9_007_199e9, 2 ** 53]
    .flatMap((
      number,
    ) => [number - 1, number, number + 12, -number, 1 / number]);
  const writer = new ByteWriter();
  for (const number of numbers) {
    writer.number(number);
    assert.equal(new TextDecoder().decode(writer.take()), `${number}`);
  }
});
