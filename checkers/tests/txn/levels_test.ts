import assert from "node:assert/strict";
import { Random } from "@glomers/common/random";
import { needs, searchSeeds, sized } from "@glomers/test-support";
import { transactionHistory } from "@glomers/test-support/histories";
import {
  consistencyModelNames,
  implies,
} from "../../checks/dependencies/consistency_models.ts";
import { type History } from "../../history/history.ts";
import { checkRwRegisterFromInitial } from "../../reading/models/transaction_initial_values.ts";
import { anomalyTypes } from "../../findings/result.ts";
import { hasNoDependencies } from "../../checks/txn/each_model.ts";
import {
  checkLevels,
  type LevelOptions,
} from "../../checks/txn/levels/check_levels.ts";
import { checkListAppend } from "../../checks/txn/list/list_append.ts";
import { runDatabase } from "../oracles/txn_database.ts";
import {
  randomTransactions,
  withUnusualValues,
  type Write,
} from "../oracles/txn_histories.ts";
import { isAllowed, oracleModels } from "../oracles/txn_oracle.ts";

const checkers = { w: checkRwRegisterFromInitial, append: checkListAppend };
const databases = [
  "read-committed",
  "snapshot-isolation",
  "serializable",
  "strict-serializable",
] as const;
const common = ["read-uncommitted", "repeatable-read", ...databases];

function randomHistory(seed: string, write: Write): History {
  const random = new Random(`history of ${seed}`);
  if (random.chance(0.1)) {
    const isolation = random.pick(databases);
    return runDatabase({
      isolation,
      seed,
      write,
      count: 40,
      failing: 0.05,
      unknown: 0.1,
    });
  }
  const history = randomTransactions(seed, write);
  return random.chance(0.3) ? withUnusualValues(history, random) : history;
}

/** Swaps 0 and `null`, because the oracle's registers start as `null`. */
function startingAtZero(history: History): History {
  return history.map((op) => ({
    ...op,
    value: (op.value as unknown[][]).map(([f, key, value]) => [
      f,
      key,
      value === 0 ? null : value === null ? 0 : value,
    ]),
  }));
}

/**
 * Checks whether the oracle allows a history at a level or a stronger one. It
 * lacks some levels, and only its serial models, which come last, support
 * deletes and repeated writes.
 */
function oracleProves(history: History, level: string): boolean {
  return oracleModels.toReversed().some((model) =>
    implies(model, level) && isAllowed(history, model)
  );
}

const oracleConfirmsPass = (history: History, level: string, write: Write) =>
  oracleProves(history, level) ||
  write === "w" && oracleProves(startingAtZero(history), level);

/**
 * The reasons why a row may differ from a separate check of its level, each
 * with what the oracle must confirm. The oracle's read uncommitted ignores
 * garbage in registers, so read committed shows that a start is impossible.
 */
const excuses = {
  "implied by a stronger row": oracleConfirmsPass,
  "passed with another model": oracleConfirmsPass,
  "unknown like the verdict": oracleConfirmsPass,
  "valid only from zero": (history: History, level: string) =>
    !isAllowed(history, "read-committed") &&
    oracleModels.filter((model) => implies(level, model))
      .every((model) => isAllowed(startingAtZero(history), model)),
  "invalid from either start": (history: History) =>
    !isAllowed(history, "read-committed") &&
    !isAllowed(startingAtZero(history), "read-committed"),
};
type Excuse = keyof typeof excuses;

/** The length of the longest history for the oracle: six transactions. */
const ORACLE_EVENTS = 12;

/**
 * Returns the rows of a table with the excuses that they need. Asserts that
 * each row agrees with a separate check, or else with the oracle.
 */
function verifiedRows(
  name: string,
  history: History,
  write: Write,
  options: LevelOptions & { readonly consistencyModels: readonly string[] },
) {
  const check = checkers[write];
  const { consistencyModels } = options;
  const { isolation, ...result } = checkLevels(history, options, check);
  assert.deepEqual(result, check(history, { consistencyModels }), name);
  const rows = isolation?.levels ?? [];
  return rows.map(({ level, status, requested }) => {
    const claim = `${name}, ${consistencyModels}: ${level} is ${status}`;
    const separate = check(history, { consistencyModels: [level] });
    // A level without dependencies to check follows from a stronger row,
    // unless the verdict itself is unknown for that reason.
    const isImplied = !(requested && hasNoDependencies(result)) &&
      hasNoDependencies(separate) &&
      rows.some((row) =>
        row.status === "not violated" && implies(row.level, level) &&
        check(history, { consistencyModels: [row.level] }).valid === true
      );
    // Such a level also passes along with another requested one.
    const isPassed = requested && result.valid === true &&
      hasNoDependencies(separate);
    const valid = isImplied || isPassed ? true : separate.valid;
    // If another model fails, the initial values are not verified.
    const isUnverified = status === "unknown" &&
      consistencyModels.length > 1 && result.valid !== true;
    const hasOnlyGarbage = valid === false &&
      anomalyTypes(separate).filter((type) => type !== "undecided").join() ===
        "garbage-read";
    const agrees = {
      "not violated": valid === true,
      "violated": valid === false,
      "unknown": valid === "unknown" ||
        isUnverified && (valid === true || hasOnlyGarbage),
      "not checked": !options.allLevels,
    }[status];
    assert.ok(agrees, `${claim}, not ${valid}`);

    const used: Excuse[] = [];
    if (isImplied) used.push("implied by a stronger row");
    else if (isPassed) used.push("passed with another model");
    if (isUnverified && valid === true) {
      // A verdict without dependencies also applies to each requested row.
      used.push(
        requested && hasNoDependencies(result)
          ? "unknown like the verdict"
          : "valid only from zero",
      );
    }
    if (isUnverified && hasOnlyGarbage) used.push("invalid from either start");
    for (const excuse of used) {
      assert.ok(
        history.length <= ORACLE_EVENTS,
        `${claim}, but the history is too long to confirm "${excuse}"`,
      );
      assert.ok(
        excuses[excuse](history, level, write),
        `${claim}, but the oracle denies "${excuse}"`,
      );
    }
    return { level, status, requested, used };
  });
}

/** Histories that need each excuse, which few random histories do. */
const examples: readonly {
  readonly excuse: Excuse;
  readonly write: Write;
  readonly text: string;
  readonly level: string;
  readonly other: string;
}[] = [
  ...(["w", "append"] as const).flatMap((write) => {
    const text = `0: ${write} x 1\n0: ${write} y 1`;
    const shared = { write, text, level: "read-committed" };
    return [
      {
        ...shared,
        excuse: "implied by a stronger row",
        other: "strict-serializable",
      },
      {
        ...shared,
        excuse: "passed with another model",
        other: "strong-session-read-uncommitted",
      },
    ] as const;
  }),
  {
    excuse: "unknown like the verdict",
    write: "w",
    text: "0: w x _, w x 2\n0: w x 3, w x 4, r x 3, w x 5",
    level: "read-committed",
    other: "consistent-view",
  },
  {
    excuse: "valid only from zero",
    write: "w",
    text: "0: w x 1\n0: r x 0\n1: r x 1",
    level: "serializable",
    other: "strong-session-read-atomic",
  },
  {
    excuse: "invalid from either start",
    write: "w",
    text: "0: w x 1\n0: r x 0\n1: r x _",
    level: "serializable",
    other: "strong-session-read-atomic",
  },
  // The separate check of this level is also undecided.
  {
    excuse: "invalid from either start",
    write: "w",
    text: "0: r x _\n0: w x 1\n0: r x 7",
    level: "monotonic-reads",
    other: "read-committed",
  },
];

for (const { excuse, write, text, level, other } of examples) {
  Deno.test(`${write}: the oracle confirms that ${level} is ${excuse}`, () => {
    const rows = verifiedRows(excuse, transactionHistory(text), write, {
      consistencyModels: [level, other],
    });
    assert.deepEqual(rows.find((row) => row.level === level)?.used, [excuse]);
  });
}

for (const write of ["w", "append"] as const) {
  Deno.test(
    `${write}: each row agrees with a separate check of its level`,
    needs("slow"),
    () => {
      const derived = new Set<string>();
      for (const i of searchSeeds(sized({ quick: 60, full: 3_000 }))) {
        const seed = `levels ${i}`;
        const random = new Random(seed);
        const history = randomHistory(seed, write);
        const consistencyModels = Array.from(
          { length: random.pick([1, 1, 1, 2]) },
          () =>
            random.pick(random.chance(0.7) ? common : consistencyModelNames),
        );
        const options = { consistencyModels, allLevels: random.chance(0.25) };
        const rows = verifiedRows(seed, history, write, options);
        for (const { level, status, requested } of rows) {
          if (!requested && !options.allLevels) {
            derived.add(`${level} ${status}`);
          }
        }
      }
      for (const level of common) {
        assert.ok(derived.has(`${level} violated`), level);
        assert.ok(derived.has(`${level} not violated`), level);
      }
    },
  );
}
