import assert from "node:assert/strict";
import { checkLinearizability } from "../../checks/linearizability/check.ts";
import { type Model } from "../../checks/linearizability/model.ts";
import { checkLinearizableRegisters } from "../../checks/linearizability/registers.ts";
import { formatFindings } from "../../findings/text.ts";
import { type Op } from "../../history/history.ts";
import { type Event, history, op } from "@glomers/test-support/histories";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

type Step = [
  process: number,
  type: Op["type"],
  f: "read" | "write" | "cas",
  value: unknown,
];

/** Builds a history of operations on key `x`. */
function register(...steps: readonly Step[]) {
  return history(
    ...steps.map(([process, type, f, value]) => ({
      process,
      type,
      f,
      value: ["x", value],
    })),
  );
}

const check = (...steps: readonly Step[]) =>
  checkLinearizableRegisters(register(...steps));

const valid: Readonly<Record<string, readonly Step[]>> = {
  "a read overlaps a write and may see either value": [
    [0, "invoke", "write", 1],
    [1, "invoke", "read", null],
    [1, "ok", "read", null],
    [1, "invoke", "read", null],
    [1, "ok", "read", 1],
    [0, "ok", "write", 1],
  ],
  "overlapping writes take effect in reverse order (like Herlihy and Wing's H1)":
    [
      [0, "invoke", "write", 1],
      [1, "invoke", "write", 2],
      [1, "ok", "write", 2],
      [0, "ok", "write", 1],
      [1, "invoke", "read", null],
      [1, "ok", "read", 1],
    ],
  "an indeterminate write takes effect much later": [
    [0, "invoke", "write", 1],
    [0, "info", "write", 1],
    [1, "invoke", "write", 2],
    [1, "ok", "write", 2],
    [1, "invoke", "read", null],
    [1, "ok", "read", 2],
    [1, "invoke", "read", null],
    [1, "ok", "read", 1],
  ],
  "an indeterminate write never takes effect": [
    [0, "invoke", "write", 1],
    [0, "info", "write", 1],
    [1, "invoke", "cas", [1, 2]],
    [1, "fail", "cas", [1, 2]],
    [1, "invoke", "read", null],
    [1, "ok", "read", null],
  ],
  "a failed write has no effect": [
    [0, "invoke", "write", 1],
    [0, "fail", "write", 1],
    [1, "invoke", "cas", [1, 2]],
    [1, "info", "cas", [1, 2]],
  ],
  "a write is still in flight when the history ends": [
    [0, "invoke", "write", 1],
    [1, "invoke", "read", null],
    [1, "ok", "read", 1],
  ],
};

const invalid: Readonly<Record<string, readonly Step[]>> = {
  "a stale read": [
    [0, "invoke", "write", 1],
    [0, "ok", "write", 1],
    [0, "invoke", "write", 2],
    [0, "ok", "write", 2],
    [1, "invoke", "read", null],
    [1, "ok", "read", 1],
  ],
  "reads of a new value and then the old value during a write": [
    [0, "invoke", "write", 1],
    [0, "ok", "write", 1],
    [0, "invoke", "write", 2],
    [1, "invoke", "read", null],
    [1, "ok", "read", 2],
    [2, "invoke", "read", null],
    [2, "ok", "read", 1],
    [0, "ok", "write", 2],
  ],
  "two successful compare-and-sets from the same value": [
    [0, "invoke", "write", 1],
    [0, "ok", "write", 1],
    [0, "invoke", "cas", [1, 2]],
    [1, "invoke", "cas", [1, 3]],
    [0, "ok", "cas", [1, 2]],
    [1, "ok", "cas", [1, 3]],
  ],
  "a read of a value that was never written": [
    [0, "invoke", "write", 1],
    [0, "ok", "write", 1],
    [1, "invoke", "read", null],
    [1, "ok", "read", 9],
  ],
  "a read of a failed write": [
    [0, "invoke", "write", 1],
    [0, "fail", "write", 1],
    [1, "invoke", "read", null],
    [1, "ok", "read", 1],
  ],
  "an indeterminate write takes effect twice": [
    [0, "invoke", "write", 1],
    [0, "info", "write", 1],
    [1, "invoke", "read", null],
    [1, "ok", "read", 1],
    [1, "invoke", "write", 2],
    [1, "ok", "write", 2],
    [1, "invoke", "read", null],
    [1, "ok", "read", 1],
  ],
};

for (const [name, steps] of Object.entries(valid)) {
  Deno.test(`linearizable: valid: ${name}`, () => {
    const result = check(...steps);
    assert.equal(result.valid, true, result.explanation?.join("\n"));
  });
}

for (const [name, steps] of Object.entries(invalid)) {
  Deno.test(`linearizable: invalid: ${name}`, () => {
    assert.equal(check(...steps).valid, false);
  });
}

/** Returns a read that failed with an error code. */
const failedRead = (code: number, process = 1) =>
  op(process, "read", ["x", null], ["x", null], "fail", {
    error: [code, "no such key"],
  });

for (
  const [answer, read] of [
    ["null", op(1, "read", ["x", null])],
    ["error 20", failedRead(20)],
  ] as const
) {
  Deno.test(`linearizable: an empty read, reported as ${answer}, must precede all writes`, () => {
    const write = op(0, "write", ["x", 1]);
    const forgot = checkLinearizableRegisters(history(...write, ...read));
    assert.equal(forgot.valid, false);
    assert.equal(forgot.asMaelstrom?.valid, true); // Knossos ignores empty reads.
    assert.equal(forgot.findings?.[0].type, "forgotten");

    const isValid = (...events: Event[]) =>
      checkLinearizableRegisters(history(...events)).valid;
    assert.equal(isValid(...read, ...write), true);
    const [begin, end] = write;
    assert.equal(isValid(begin, ...read, end), true, "during the write");
    assert.equal(isValid(begin, ...read), true, "after an indeterminate write");
    assert.equal(isValid(begin, { ...end, type: "fail" }, ...read), true);
    const cas = op(2, "cas", ["x", [1, 2]]);
    assert.equal(isValid(...write, ...cas, ...read), false);
  });
}

Deno.test("linearizable: other errors of a read do not constrain the order", () => {
  for (const code of [0, 11, 13, 22]) {
    const events = [...op(0, "write", ["x", 1]), ...failedRead(code)];
    assert.equal(checkLinearizableRegisters(history(...events)).valid, true);
  }
});

/** Returns a failed compare-and-set from 1 to 2. */
const failedCas = (error?: unknown) =>
  op(1, "cas", ["x", [1, 2]], ["x", [1, 2]], "fail", { error });

Deno.test("linearizable: a refused compare-and-set must have seen a different value", () => {
  const write = op(0, "write", ["x", 1]);
  for (const error of [[22, ""], ["precondition-failed", ""], [20, ""]]) {
    const result = checkLinearizableRegisters(
      history(...write, ...failedCas(error)),
    );
    assert.equal(result.valid, false);
    assert.equal(result.asMaelstrom?.valid, true); // Knossos ignores refusals.
    assert.deepEqual(result.details?.failures, ["x"]);
    assert.equal(result.findings?.[0].type, "refused");
    assert.deepEqual(result.findings[0].operations, [0, 2]);
  }
});

Deno.test("linearizable: a refused compare-and-set is linearized like a read", () => {
  const isValid = (...events: Event[]) =>
    checkLinearizableRegisters(history(...events)).valid;
  const other = op(0, "write", ["x", 3]);
  const [begin, end] = op(2, "write", ["x", 1]);
  for (const code of [20, 22]) {
    const cas = failedCas([code, ""]);
    assert.equal(isValid(...cas), true, "before any write");
    assert.equal(isValid(...cas, begin, end), true);
    assert.equal(isValid(begin, ...cas, end), true, "during the write");
    assert.equal(isValid(begin, end, ...other, ...cas), code === 22);
  }
});

Deno.test("linearizable: a compare-and-set that fails without a stated reason may do so spuriously", () => {
  const events = [undefined, [11, "busy"], ["timeout"], "no"].flatMap(
    failedCas,
  );
  const write = op(0, "write", ["x", 1]);
  const result = checkLinearizableRegisters(history(...write, ...events));
  assert.equal(result.valid, true);
});

Deno.test("linearizable: Maelstrom also rejects a violation that needs no empty read", () => {
  const result = checkLinearizableRegisters(history(
    ...op(0, "write", ["x", 1]),
    ...op(0, "write", ["x", 2]),
    ...failedRead(20),
    ...op(1, "read", ["x", null], ["x", 1]),
  ));
  assert.equal(result.asMaelstrom?.valid, false);
  assert.equal(result.explanation?.length, 2);
});

Deno.test("linearizable: keys of any JSON type are checked independently", () => {
  const result = checkLinearizableRegisters(history(
    ...op(0, "write", [1, "a"]),
    ...op(0, "write", ["1", "b"]),
    ...op(1, "read", [1, null], [1, "a"]),
    ...op(1, "read", ["1", null], ["1", "b"]),
    ...op(1, "read", [{ k: 1 }, null], [{ k: 1 }, "c"]),
  ));
  assert.equal(result.valid, false);
  assert.deepEqual(result.details?.failures, [{ k: 1 }]);
});

Deno.test("linearizable: the order of an object key's fields does not matter", () => {
  const result = checkLinearizableRegisters(history(
    ...op(0, "write", [{ a: 1, b: 2 }, 5]),
    ...op(1, "read", [{ b: 2, a: 1 }, null], [{ b: 2, a: 1 }, 5]),
  ));
  assert.equal(result.valid, true);
  assert.equal(result.details?.keyCount, 1);
});

Deno.test("linearizable: large integers are printed exactly for a model without descriptions", () => {
  const register: Model<unknown> = {
    name: "register",
    init: 0,
    step(state, { f, input, output }) {
      if (f === "write") return input;
      return output === state ? state : undefined;
    },
  };
  const { valid, explanation } = checkLinearizability(
    history(...op(0, "write", 2n ** 60n), ...op(1, "read", null, 2n ** 61n)),
    register,
  );
  assert.equal(valid, false);
  for (const value of [2n ** 60n, 2n ** 61n]) {
    assert.ok(explanation?.[0].includes(`${value}`));
  }
});

Deno.test("linearizable: the details show the longest order and what cannot follow it", async (t) => {
  const { explanation } = check(...invalid["a stale read"]);
  await wording.assert(t, explanation?.join("\n"));
});

Deno.test("linearizable: valid and invalid histories with 40 indeterminate writes are decided", () => {
  const crashed = Array.from({ length: 40 }, (_, i) => i + 1);
  const writes = crashed.flatMap((value) => [
    {
      process: value,
      type: "invoke",
      f: "write",
      value: ["x", value],
    } as const,
    { process: value, type: "info", f: "write", value: ["x", value] } as const,
  ]);
  const read = (value: number) => op(100, "read", ["x", null], ["x", value]);
  const reads = crashed.toReversed().flatMap(read);
  const [first] = crashed;
  const check = (...events: Event[]) =>
    checkLinearizableRegisters(history(...writes, ...events));
  assert.equal(check(...reads).valid, true);
  const result = check(...reads, ...op(0, "write", ["x", 99]), ...read(first));
  assert.equal(result.valid, false);
  const [evidence] = result.evidence ?? [];
  assert.ok(evidence.kind === "linearization");
  assert.equal(evidence.order.length, 81);
});

Deno.test("linearizable: a search that reaches its limit is undecided", async (t) => {
  // The repeated value makes a search necessary.
  const writes = [1, 2, 1].flatMap((value) => op(0, "write", ["x", value]));
  const result = checkLinearizableRegisters(history(...writes), {
    limits: { configurations: 1, bytes: 1e6 },
  });
  assert.equal(result.valid, "unknown");
  assert.deepEqual(result.details?.undecided, ["x"]);
  assert.deepEqual(result.findings?.map(({ type }) => type), ["undecided"]);
  await wording.assert(
    t,
    formatFindings(result.findings, { verbose: true })[0],
  );
  assert.equal(
    result.asMaelstrom,
    undefined,
    "Maelstrom checks the same operations",
  );
});
