/**
 * Measures what unknown columns, counted DELETEs and weaker isolation levels
 * add to the check of a SQL statement log.
 *
 * @module
 */
import { join } from "node:path";
import { type Row } from "../../row.ts";
import { check, EXIT } from "../commands.ts";
import { type LogShape, statementLog } from "../inputs/statements.ts";
import { type Invocation, measureInTurns } from "../measure.ts";
import { ratio } from "../ratios.ts";
import { inWorkspace, type Workspace } from "../workspace.ts";

/** The targets, as multiples of the time for the simpler check. */
const LIMITS = { columns: 1.5, deletes: 5, weakerLevel: 2 } as const;
const ROUNDS = 3;

const STRICT = "strict-serializable";
const WEAKER_LEVELS = ["serializable", "snapshot-isolation", "read-committed"];

const UPDATES: LogShape = {
  transactions: 2000,
  keys: 100,
  verbs: ["SELECT", "UPDATE", "UPSERT"],
};
const DELETES: LogShape = {
  transactions: 500,
  keys: 8,
  verbs: ["SELECT", "UPSERT", "DELETE"],
};

type Named = readonly [name: string, command: Invocation];

/** Returns the ratio of each command's time to that of the baseline. */
function ratios(limit: number, baseline: Named, ...commands: Named[]): Row[] {
  const [other] = baseline;
  const [theirs, ...costs] = measureInTurns(
    ROUNDS,
    [baseline, ...commands].map(([, command]) => command),
  );
  return commands.map(([work], i) =>
    ratio(
      "seconds",
      { area: "sql", work, ours: costs[i], other, theirs },
      limit,
    )
  );
}

function* compare({ folder }: Workspace): Generator<Row> {
  let files = 0;
  const checkLog = (shape: LogShape, level = STRICT): Invocation => {
    const path = join(folder, `log${files++}.csv`);
    Deno.writeTextFileSync(path, statementLog(shape));
    const flags = [
      "--map",
      "transaction=txn_id",
      "--consistency-models",
      level,
    ];
    const codes = [shape.isStale ? EXIT.invalid : EXIT.valid];
    return { ...check({ path, model: "rw-register", flags }), codes };
  };
  for (const isStale of [false, true]) {
    const shape = { ...UPDATES, isStale };
    yield* ratios(LIMITS.columns, ["none", checkLog(shape)], [
      `ten unknown columns, ${isStale ? "invalid" : "valid"} log`,
      checkLog({ ...shape, unknownColumns: 10 }),
    ]);
  }
  for (const transactions of [500, 5000]) {
    const shape = { ...DELETES, transactions };
    yield* ratios(
      LIMITS.deletes,
      ["no DELETEs", checkLog({ ...shape, verbs: ["SELECT", "UPSERT"] })],
      [`counted DELETEs, ${transactions} transactions`, checkLog(shape)],
    );
  }
  yield* ratios(
    LIMITS.weakerLevel,
    [STRICT, checkLog(DELETES)],
    ...WEAKER_LEVELS.map((level): Named => [level, checkLog(DELETES, level)]),
  );
}

export const rows = (): Iterable<Row> => inWorkspace(compare);
