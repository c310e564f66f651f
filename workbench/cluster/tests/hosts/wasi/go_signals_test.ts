/** Tests that the patch removes Go's signal loop and changes nothing else. */
import assert from "node:assert/strict";
import fc from "@glomers/test-support/fast-check";
import { withoutGoSignals } from "../../../hosts/wasi/go_signals.ts";
import { trials } from "@glomers/test-support";

const number = (n: number): number[] =>
  n < 128 ? [n] : [n & 127 | 128, ...number(n >> 7)];
const sized = (bytes: number[]) => [...number(bytes.length), ...bytes];
const text = (value: string) => sized([...new TextEncoder().encode(value)]);
const section = (
  id: number,
  items: number[][],
) => [id, ...sized([...number(items.length), ...items.flat()])];

/**
 * Builds a module from function names and padding sizes. Each function returns
 * 1 and is exported under its index.
 */
const moduleOf = (functions: readonly [string, number][]) =>
  new Uint8Array([
    0,
    0x61,
    0x73,
    0x6d,
    1,
    0,
    0,
    0,
    ...section(1, [[0x60, 0, 1, 0x7f]]), // types
    ...section(2, [[...text("host"), ...text("f"), 0, 0]]), // imports
    ...section(3, functions.map(() => [0])),
    ...section(6, [[0x7f, 1, 0x41, 0, 0x0b]]), // Go's stack pointer
    ...section(7, functions.map((_, i) => [...text(`${i}`), 0, i + 1])),
    ...section(
      10,
      functions.map(([, size]) =>
        sized([0, ...Array(size).fill(1), 0x41, 1, 0x0b])
      ),
    ),
    0,
    ...sized([
      ...text("name"),
      ...section(1, functions.map(([name], i) => [i + 1, ...text(name)])),
    ]),
  ]);

const LOOP = "os_signal.loop";
const functions = fc.array(
  fc.tuple(
    fc.oneof(fc.constant(LOOP), fc.string()),
    fc.integer({ min: 10, max: 300 }),
  ),
);

Deno.test("Go signals: the signal loop returns immediately, and other functions are unchanged", () =>
  fc.assert(
    fc.property(functions, (specs) => {
      const module = new WebAssembly.Module(withoutGoSignals(moduleOf(specs)));
      const { exports } = new WebAssembly.Instance(module, {
        host: { f() {} },
      });
      assert.deepEqual(
        Object.values(exports).map((exported) => (exported as () => number)()),
        specs.map(([name]) => name === LOOP ? 0 : 1),
      );
    }),
    trials(500),
  ));

Deno.test("Go signals: a damaged module is left unchanged for the engine to reject", () =>
  fc.assert(
    fc.property(functions, fc.nat(), fc.uint8Array(), (specs, cut, rest) => {
      const whole = moduleOf(specs.filter(([name]) => name !== LOOP));
      const bytes = new Uint8Array([
        ...whole.slice(0, cut % whole.length),
        ...rest,
      ]);
      assert.deepEqual(withoutGoSignals(bytes), bytes);
    }),
    trials(500),
  ));
