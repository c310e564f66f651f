/** Checks that a JSON number either keeps its decimal value or is rejected. */
import fc from "@glomers/test-support/fast-check";
import assert from "node:assert/strict";
import echo from "../../../echo.ts";
import { parse, stringify } from "@glomers/maelstrom/basics";
import { ErrorCode, json } from "@glomers/maelstrom";
import { TestCluster } from "@glomers/cluster/testing";
import { accepted, receive, refused } from "../../support/numbers.ts";
import { tries } from "@glomers/test-support";

/**
 * Compares two JSON numbers by integer arithmetic, as an independent oracle.
 */
function isEqual(a: string, b: string): boolean {
  const SCALE = 1000;
  const scaled = (number: string): bigint => {
    const [mantissa, exponent = "0"] = number.toLowerCase().split("e");
    const decimals = mantissa.split(".")[1]?.length ?? 0;
    const power = BigInt(SCALE + Number(exponent) - decimals);
    return BigInt(mantissa.replace(".", "")) * 10n ** power;
  };
  return scaled(a) === scaled(b);
}

const digits = fc.stringMatching(/^[0-9]{1,12}0{0,8}$/);
const exponent = fc.tuple(
  fc.constantFrom("e", "E", "e+", "e-", "E-", "e-0"),
  fc.oneof(fc.nat(30), fc.integer({ min: 290, max: 340 })),
).map((parts) => parts.join(""));
const decimal = fc.tuple(
  fc.constantFrom("", "-"),
  digits.map((whole) => `${BigInt(whole)}`),
  fc.oneof(fc.constant(""), digits.map((fraction) => `.${fraction}`)),
  fc.oneof(fc.constant(""), exponent),
).map((parts) => parts.join(""));
const double = fc.double({ noNaN: true, noDefaultInfinity: true });
const spelling = fc.oneof(
  decimal,
  double.map((value) => `${value}`),
  fc.tuple(double, fc.integer({ min: 14, max: 18 }))
    .map(([value, precision]) => value.toPrecision(precision)),
);

Deno.test("json: a number is refused exactly if its decimal value would change", async () => {
  await fc.assert(
    fc.property(spelling, fc.nat(16), (number, padding) => {
      const isPreserved = /^-?\d+$/.test(number) ||
        (Number.isFinite(Number(number)) &&
          isEqual(number, `${Number(number)}`));
      const value = receive(number, padding);
      assert.equal(json.test(value), isPreserved);
      if (isPreserved) assert.ok(isEqual(stringify(value), number));
    }),
    { numRuns: tries(5000) },
  );
});

Deno.test("json: a simulated node refuses inexact numbers with error 12", async () => {
  for (const isObserved of [false, true]) {
    const cluster = new TestCluster(echo, {
      nodes: 1,
      // An observer makes the packet cache a body with rounded numbers.
      sink: ({ packet }) => void (isObserved && packet.body),
    });
    await cluster.ready();
    const send = (number: string) =>
      cluster.request("n0", `{"type":"echo","echo":{"a":[${number}]}}`).first();
    for (const number of accepted) {
      const reply = await send(number);
      assert.equal(stringify(reply?.echo), stringify({ a: [parse(number)] }));
    }
    for (const number of refused) {
      const reply = await send(number);
      assert.equal(reply?.code, ErrorCode.malformedRequest, number);
    }
  }
});
