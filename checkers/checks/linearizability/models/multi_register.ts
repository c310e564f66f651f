/**
 * Models a set of registers that are read and written in atomic transactions,
 * like the `multi-register` model of Knossos.
 *
 * @module
 */
import { canonicalJson } from "@glomers/common";
import { type HistoryModel } from "../model.ts";

/**
 * One read or write within a transaction. The key is a string, and the value is
 * serialized as JSON.
 */
export type RegisterAccess = readonly [
  f: "read" | "write",
  key: string,
  value: string,
];

/**
 * The value of each key, serialized as JSON. A key that is absent from the
 * record still has its initial value.
 */
export type MultiRegisterState = Readonly<Record<string, string>>;

const names: ReadonlyMap<unknown, RegisterAccess[0]> = new Map([
  ["r", "read"],
  ["w", "write"],
  ["read", "read"],
  ["write", "write"],
]);

/**
 * Copies the registers to an object without a prototype, so that a key such as
 * "constructor" does not resolve to an inherited property.
 */
const copied = (registers: MultiRegisterState): Record<string, string> =>
  Object.assign(Object.create(null), registers);

/**
 * Returns a model of registers whose only operation is `txn`. The value of a
 * `txn` operation is a list of `[f, key, value]` triples, where `f` is `read`
 * (or `r`) or `write` (or `w`). A read that returns `null` means that the key
 * had no value.
 *
 * @param initial the initial values of particular keys
 * @param others the initial value of every other key. If it is undefined, the
 *   first read of a key determines its initial value.
 */
export function multiRegister(
  initial: Readonly<Record<string, unknown>> = {},
  others?: unknown,
): HistoryModel<MultiRegisterState, readonly RegisterAccess[]> {
  const start = others === undefined ? undefined : canonicalJson(others);
  const known = Object.entries(initial).map(([key, value]) =>
    [key, canonicalJson(value)] as const
  );
  return {
    name: "multi-register",
    init: copied(Object.fromEntries(known)),
    step(state, micros) {
      let next: Record<string, string> | undefined;
      for (const [f, key, value] of micros) {
        const now = (next ?? state)[key] ?? start;
        if (f === "read" && now !== undefined && now !== value) {
          return undefined;
        }
        if (now !== value) (next ??= copied(state))[key] = value;
      }
      return next ?? state;
    },
    isRead: (micros) =>
      micros.every(([f, key]) =>
        f === "read" && (start !== undefined || Object.hasOwn(initial, key))
      ),
    operation({ f, input, output, type }) {
      if (f !== "txn") {
        throw new TypeError(`a multi-register supports txn, but not ${f}`);
      }
      if (type === "fail") return undefined;
      const micros = (asList(output) ?? asList(input) ?? []).flatMap(
        (micro) => {
          const [name, key, value = null] = asList(micro) ?? [];
          const f = names.get(name);
          if (f === undefined) {
            throw new TypeError(
              `expected a read or write, but got ${canonicalJson(micro)}`,
            );
          }
          return f === "read" && type !== "ok"
            ? []
            : [[f, keyText(key), canonicalJson(value)] as const];
        },
      );
      return micros.length === 0 ? undefined : micros;
    },
    describe: (micros) =>
      micros.map(([f, key, value]) =>
        `${f === "read" ? "read" : "wrote"} ${key} ${value}`
      ).join(", "),
    describeState(state) {
      const registers = Object.entries(state)
        .map(([key, value]) => `${key} is ${value}`);
      return registers.length === 0
        ? "every key has its initial value"
        : registers.sort().join(", ");
    },
  };
}

const keyText = (key: unknown) =>
  typeof key === "string" ? key : canonicalJson(key ?? null);

function asList(value: unknown): readonly unknown[] | undefined {
  return Array.isArray(value) ? value : undefined;
}
