import assert from "node:assert/strict";
import { Random } from "@glomers/common/random";
import { needs, searchSeeds, sized } from "@glomers/test-support";
import {
  canonical,
  consistencyModelNames,
  weakerThan,
} from "../../checks/dependencies/consistency_models.ts";
import { type History } from "../../history/history.ts";
import { checkRwRegisterFromInitial } from "../../reading/models/transaction_initial_values.ts";
import { anomalyTypes } from "../../findings/result.ts";
import { hasNoDependencies } from "../../checks/txn/each_model.ts";
import { checkLevels } from "../../checks/txn/levels/check_levels.ts";
import { checkListAppend } from "../../checks/txn/list/list_append.ts";
import { runDatabase } from "../oracles/txn_database.ts";
import {
  randomTransactions,
  withUnusualValues,
  type Write,
} from "../oracles/txn_histories.ts";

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

for (const write of ["w", "append"] as const) {
  Deno.test(
    `${write}: each row agrees with a separate check of its level`,
    needs("slow"),
    () => {
      const check = checkers[write];
      const derived = new Set<string>();
      const disagreements: string[] = [];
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
        const { isolation, ...result } = checkLevels(history, options, check);
        assert.deepEqual(result, check(history, { consistencyModels }), seed);
        for (const { level, status, requested } of isolation?.levels ?? []) {
          const separate = check(history, { consistencyModels: [level] });
          // A level without dependencies to check follows from a stronger row,
          // unless the verdict itself is unknown for that reason.
          const isImplied = !(requested && hasNoDependencies(result)) &&
            hasNoDependencies(separate) &&
            isolation?.levels.some((row) =>
              row.status === "not violated" &&
              weakerThan([row.level]).has(canonical(level)) &&
              check(history, { consistencyModels: [row.level] }).valid === true
            );
          // Such a level also passes along with another requested one.
          const isPassed = requested && result.valid === true &&
            hasNoDependencies(separate);
          const valid = isImplied || isPassed ? true : separate.valid;
          const dependsOnStart = valid === true ||
            anomalyTypes(separate).filter((type) => type !== "undecided")
                .join() === "garbage-read";
          const agrees = {
            "not violated": valid === true,
            "violated": valid === false,
            // If another model fails, the initial values are not verified.
            "unknown": valid === "unknown" ||
              dependsOnStart && consistencyModels.length > 1 &&
                result.valid !== true,
            "not checked": !options.allLevels,
          }[status];
          if (!agrees) {
            disagreements.push(
              `${seed}, ${consistencyModels}: ${level} is ${status}, not ${valid}`,
            );
          }
          if (!requested && !options.allLevels) {
            derived.add(
              `${level} ${status}`,
            );
          }
        }
      }
      assert.deepEqual(disagreements, []);
      for (const level of common) {
        assert.ok(derived.has(`${level} violated`), level);
        assert.ok(derived.has(`${level} not violated`), level);
      }
    },
  );
}
