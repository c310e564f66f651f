/**
 * Requires the same result from the command, the library and the columnar path.
 * The library always applies the general rules, whereas the command keeps a
 * register history in columns if it is in the standard form.
 */
import assert from "node:assert/strict";
import { pathToFileURL } from "node:url";
import {
  check,
  type CheckResult,
  type ReadHistory,
  readHistory,
} from "@glomers/checkers";
import {
  history,
  jsonLines,
  op,
  transactionHistory,
} from "@glomers/test-support/histories";
import { historyCases } from "./cases.ts";
import { type HistoryCase, historyCase } from "./history_case.ts";
import { needs, triedOf } from "@glomers/test-support";

function read({ content }: HistoryCase): Promise<ReadHistory> {
  return readHistory(new Blob([content().slice()]).stream());
}

/** Asserts that the worst requested row of the table is the verdict. */
function assertTableAgrees(
  { valid, isolation }: CheckResult,
  name: string,
): void {
  if (isolation === undefined) return;
  const statuses = isolation.levels.filter(({ requested }) => requested)
    .map(({ status }) => status);
  assert.equal(statuses.includes("violated"), valid === false, name);
  assert.equal(
    statuses.every((status) => status === "not violated"),
    valid === true,
    name,
  );
}

Deno.test(
  "the command, the library and the columnar path agree on the corpus",
  needs("slow"),
  async () => {
    const columnarVerdicts = new Set<CheckResult["valid"]>();
    // Every sample needs histories that are checked in columns.
    const registers = historyCases.filter(({ name }) =>
      /^models\/cas.register/.test(name)
    );
    for (const member of new Set([...triedOf(historyCases), ...registers])) {
      const { name, model } = member;
      const { result, options, json, isColumnar } = await member.run();
      const library = check(await read(member), model, options);
      // The library receives the fallback level, so it has no fallback to report.
      const notes = result.notes?.filter((note) =>
        !note.startsWith("The history has no real-time order")
      );
      assert.deepEqual(
        { name, ...library, notes: library.notes ?? [] },
        { name, ...result, notes: notes ?? [] },
      );
      assert.equal(json.valid, library.valid, name);
      assert.deepEqual(json.findings, library.explanation ?? [], name);
      assertTableAgrees(library, name);
      if (isColumnar) columnarVerdicts.add(result.valid);
    }
    assert.ok(columnarVerdicts.has(true) && columnarVerdicts.has(false));
  },
);

Deno.test("the command and the library agree on a model with its own partition", async () => {
  const path = Deno.makeTempFileSync({ suffix: ".mjs" });
  try {
    Deno.writeTextFileSync(
      path,
      `export default {
        name: "maximum",
        init: 0,
        partition: ({ input }) => input?.[0],
        step(state, { f, input, output }) {
          if (f === "raise") return Math.max(state, input[1] ?? 0);
          return (output?.[1] ?? state) === state ? state : undefined;
        },
      };`,
    );
    const { default: model } = await import(pathToFileURL(path).href);
    for (const seen of [3, 5]) {
      const events = history(
        ...op(0, "raise", ["a", 5]),
        ...op(0, "raise", ["b", 9]),
        ...op(1, "read", ["a", null], ["a", seen]),
      );
      const member = historyCase("maximum", path, () => jsonLines(events));
      const { result } = await member.run();
      assert.equal(result.valid, seen === 5);
      assert.deepEqual(check(await read(member), model), result);
    }
  } finally {
    Deno.removeSync(path);
  }
});

Deno.test("the table agrees with the verdict on independent transactions", () => {
  const events = transactionHistory("0: r x _\n\n1: r y _");
  const levels = [
    "read-committed",
    "snapshot-isolation",
    "repeatable-read",
    "strict-serializable",
  ];
  for (const first of levels) {
    for (const second of levels) {
      for (const allLevels of [false, true]) {
        const options = { consistencyModels: [first, second], allLevels };
        const result = check(events, "rw-register", options);
        assert.ok(result.isolation);
        assertTableAgrees(result, JSON.stringify(options));
      }
    }
  }
});
