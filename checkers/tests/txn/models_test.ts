import assert from "node:assert/strict";
import {
  canonical,
  consistencyModelNames,
  weakerThan,
} from "../../checks/dependencies/consistency_models.ts";
import { worst } from "../../findings/result.ts";
import { checkListAppend, checkRwRegister } from "../oracles/txn_checkers.ts";
import { history, transactionHistory } from "@glomers/test-support/histories";
import { triedOf } from "@glomers/test-support";

/**
 * The list and register checkers, each with a conversion from the list
 * notation.
 */
const kinds = {
  append: { check: checkListAppend, in: (text: string) => text },
  w: {
    check: checkRwRegister,
    in: (text: string) =>
      text.replaceAll("append", "w").replaceAll(/\[(?:\d+ )*(\d+)\]/g, "$1"),
  },
};
type Kind = keyof typeof kinds;

function verdictOn(kind: Kind, text: string, ...consistencyModels: string[]) {
  const history = transactionHistory(kinds[kind].in(text));
  return kinds[kind].check(history, { consistencyModels });
}

/** A history in which a session misses its own write. */
const missedOwnWrite = `
  0: append x 1
  0: r x _`;

for (const kind of ["append", "w"] as const) {
  Deno.test(`consistency models: every requested model must be satisfied (${kind})`, () => {
    const models = ["strong-session-serializable", "strong-read-uncommitted"];
    for (const both of [models, models.toReversed()]) {
      const result = verdictOn(kind, missedOwnWrite, ...both);
      assert.equal(result.valid, false);
      assert.deepEqual(
        result.anomalies?.map(({ type }) => type),
        ["G-single-item-process"],
      );
    }
    const { valid } = verdictOn(kind, missedOwnWrite, models[1]);
    assert.equal(valid, true);
  });

  Deno.test(`consistency models: session edges under one model are enough to avoid an unknown verdict (${kind})`, () => {
    const text = "0: append x 1\n0: append y 1";
    const models = ["causal-cerone", "strong-session-read-committed"];
    assert.equal(verdictOn(kind, text, models[0]).valid, "unknown");
    assert.equal(verdictOn(kind, text, ...models).valid, true);
  });

  Deno.test(`consistency models: an anomaly that violates several models is reported once (${kind})`, () => {
    const models = ["strong-session-serializable", "strong-snapshot-isolation"];
    const text = `
      0: append x 1, append y 1
      1: r x [1], r y _`;
    const { valid, anomalies, findings, details } = verdictOn(
      kind,
      text,
      ...models,
    );
    assert.equal(valid, false);
    assert.equal(anomalies?.length, 1);
    assert.deepEqual(details?.anomalyTypes, ["G-single-item"]);
    assert.deepEqual(findings?.map(({ type }) => type), ["G-single-item"]);
  });
}

/** A history and its expected verdicts. Model names are separated by spaces. */
interface Verdicts {
  readonly text: string;
  /** The weakest models that the history violates. */
  readonly broken: string;
  /** The models for which the verdict is unknown. */
  readonly open?: string;
  /** The verdicts for registers, if they differ from those for lists. */
  readonly registers?: { readonly broken?: string; readonly open: string };
}

const sessions = "PRAM monotonic-writes writes-follow-reads";
const views = "monotonic-view cursor-stability monotonic-snapshot-read";

const examples: Readonly<Record<string, Verdicts>> = {
  "a stale read": {
    text: `
      append x 1

      r x _, r y _`,
    broken: "linearizable strong-partition-serializable " +
      "strong-snapshot-isolation",
  },
  "a session misses its own write": {
    text: missedOwnWrite,
    broken: "read-your-writes strong-partition-serializable " +
      "strong-session-read-atomic",
    open: "monotonic-writes writes-follow-reads",
  },
  "a session's reads are not monotonic": {
    text: `
      0: append x 1
      1: r x [1]
      1: r x _`,
    broken: "monotonic-reads strong-partition-serializable",
    open: "monotonic-writes writes-follow-reads",
  },
  "a session's writes are seen in another order": {
    text: `
      0: append x 1
      0: append y 1
      1: r y [1], r x _`,
    broken: "causal strong-partition-serializable",
    open: sessions,
  },
  "two sessions miss each other's earlier writes": {
    text: `
      0: append x 1
      1: append y 1
      0: r y _
      1: r x _`,
    broken: "sequential strong-partition-serializable " +
      "strong-session-snapshot-isolation",
  },
  "write skew": {
    text: `
      r x _, append y 1
      r y _, append x 1`,
    broken: "repeatable-read",
    open: "update-serializable linearizable sequential",
  },
  "write skew with a key that both transactions write": {
    text: `
      r x _, append y 1
      r y _, append y 2, append x 1`,
    broken: "repeatable-read consistent-view",
    open: `${views} linearizable prefix sequential update-atomic`,
    registers: {
      broken: "repeatable-read snapshot-isolation",
      open: `${views} linearizable prefix sequential update-atomic ` +
        "consistent-view parallel-snapshot-isolation update-serializable",
    },
  },
  "two writes are seen in two orders": {
    text: `
      append x 1
      append y 1
      r x [1], r y _
      r x _, r y [1]`,
    broken: "repeatable-read snapshot-isolation",
    open: "update-serializable monotonic-snapshot-read linearizable prefix " +
      "sequential",
    registers: {
      open: `${views} update-serializable linearizable prefix sequential ` +
        "consistent-view parallel-snapshot-isolation update-atomic",
    },
  },
  "a lost update": {
    text: `
      r x _, append x 1
      r x _, append x 2`,
    broken: "cursor-stability linearizable update-atomic",
    open: "monotonic-view monotonic-snapshot-read prefix sequential",
  },
  "a partially observed transaction": {
    text: `
      append x 1, append y 1
      r x [1], r y _`,
    broken: "consistent-view monotonic-atomic-view",
    open: `${views} ${sessions}`,
  },
  "an effect without its cause": {
    text: `
      append x 1
      r x [1], append y 1
      r y [1], r x _`,
    broken: "consistent-view repeatable-read causal-cerone",
    open: `${views} ${sessions} update-atomic`,
  },
  "circular information flow": {
    text: `
      append x 1, r y [1]
      append y 1, r x [1]`,
    broken: "read-committed",
    open: `${sessions} monotonic-reads read-your-writes`,
  },
};

const distinct = [...new Set(consistencyModelNames.map(canonical))];

for (const kind of ["append", "w"] as const) {
  for (const [name, example] of Object.entries(examples)) {
    Deno.test(`consistency models: ${name}: single models and pairs get the expected verdicts (${kind})`, () => {
      const { text, broken, open = "" } = {
        ...example,
        ...(kind === "w" && example.registers),
      };
      const names = (list: string) => list.split(" ").map(canonical);
      const expected = (model: string) => {
        const implied = weakerThan([model]);
        if (names(broken).some((violated) => implied.has(violated))) {
          return false;
        }
        return names(open).includes(canonical(model)) ? "unknown" : true;
      };
      for (const model of consistencyModelNames) {
        const { valid, findings } = verdictOn(kind, text, model);
        assert.equal(valid, expected(model), model);
        if (valid === "unknown") {
          assert.ok(findings?.some(({ type }) => type === "undecided"));
        }
      }
      for (const [i, model] of distinct.entries()) {
        for (const other of triedOf(distinct.slice(i + 1))) {
          const verdicts = [model, other].map(expected);
          if (verdicts[0] === verdicts[1]) continue;
          const { valid } = verdictOn(kind, text, model, other);
          assert.equal(valid, worst(verdicts), `${model} and ${other}`);
        }
      }
    });
  }

  Deno.test(`consistency models: strong partition serializability applies real time only within a key (${kind})`, () => {
    const txn = (process: number, type: "invoke" | "ok", value: unknown) => ({
      process,
      type,
      f: "txn",
      value,
    });
    const seen = kind === "w" ? 2 : [2];
    const [x, y] = [[[kind, "x", 1]], [[kind, "y", 2]]];
    const reversed = history(
      txn(0, "invoke", [["r", "x", null], ["r", "y", null]]),
      txn(1, "invoke", x),
      txn(1, "ok", x),
      txn(2, "invoke", y),
      txn(2, "ok", y),
      txn(0, "ok", [["r", "x", null], ["r", "y", seen]]),
    );
    const verdict = (model: string) =>
      kinds[kind].check(reversed, { consistencyModels: [model] }).valid;
    assert.equal(verdict("serializable"), true);
    assert.equal(verdict("strong-partition-serializable"), true);
    assert.equal(verdict("strict-serializable"), false);
  });
}
