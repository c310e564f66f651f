/** Only Go's waiting for signals is taken out of a module, whatever the file is. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { withoutGoSignals } from "../../../../workbench/cluster/wasi/go_signals.ts";
import { trials } from "../../../support/tries.ts";

const number = (n: number): number[] =>
  n < 128 ? [n] : [n & 127 | 128, ...number(n >> 7)];
const sized = (bytes: number[]) => [...number(bytes.length), ...bytes];
const text = (it: string) => sized([...new TextEncoder().encode(it)]);
const section = (
  id: number,
  items: number[][],
) => [id, ...sized([...number(items.length), ...items.flat()])];

/** Functions with a name and some padding. Each returns 1, and is exported by its place. */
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

Deno.test("Go's signals: their loop returns at once, and other functions stay", () =>
  fc.assert(
    fc.property(functions, (all) => {
      const module = new WebAssembly.Module(withoutGoSignals(moduleOf(all)));
      const { exports } = new WebAssembly.Instance(module, {
        host: { f() {} },
      });
      assert.deepEqual(
        Object.values(exports).map((it) => (it as () => number)()),
        all.map(([name]) => name === LOOP ? 0 : 1),
      );
    }),
    trials(500),
  ));

Deno.test("Go's signals: a damaged file is left for the engine to refuse", () =>
  fc.assert(
    fc.property(functions, fc.nat(), fc.uint8Array(), (all, cut, rest) => {
      const whole = moduleOf(all.filter(([name]) => name !== LOOP));
      const bytes = new Uint8Array([
        ...whole.slice(0, cut % whole.length),
        ...rest,
      ]);
      assert.deepEqual(withoutGoSignals(bytes), bytes);
    }),
    trials(500),
  ));
