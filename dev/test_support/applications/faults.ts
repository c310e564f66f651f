/**
 * Adds the statements of a textbook fault to the log of a correct database.
 * They are only logged, with the replies that a broken database would give.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import {
  control,
  increment,
  insert,
  type Logged,
  type Plan,
  type Recorder,
  type Reply,
  select,
  startOf,
  type Statement,
  update,
} from "./applications.ts";

/** The row of a fault, and two values that it has never had. */
interface Site {
  readonly key: number;
  readonly current: number;
  readonly values: readonly [number, number];
}

type Step = readonly [session: 0 | 1, statement: Statement, reply?: Reply];

const NEW_KEY = 98;
const UNTOUCHED_KEY = 99;

const CHANGED: Reply = { count: 1 };
const found = (...rows: number[]): Reply => ({ rows, count: rows.length });

/** The steps of two transactions, after both have begun. */
export const FAULTS = {
  "dirty read": ({ key, values: [value] }: Site): Step[] => [
    [0, update(key, value), CHANGED],
    [1, select(key), found(value)],
    [1, control("COMMIT")],
    [0, control("ROLLBACK")],
  ],
  "lost update": ({ key, current, values }: Site): Step[] => [
    [0, select(key), found(current)],
    [1, select(key), found(current)],
    ...inTurn((session) => [update(key, values[session]), CHANGED]),
  ],
  "duplicate": ({ values }: Site): Step[] =>
    inTurn((session) => [insert(NEW_KEY, values[session]), CHANGED]),
  "lost increment": ({ key, current, values }: Site): Step[] =>
    inTurn((session) => [
      increment(key, values[session] - current, "RETURNING n"),
      found(values[session]),
    ]),
} as const;

export type Fault = keyof typeof FAULTS;

/** Lets each session run one statement and commit. */
function inTurn(stepOf: (session: 0 | 1) => [Statement, Reply]): Step[] {
  return ([0, 1] as const).flatMap((session): Step[] => [
    [session, ...stepOf(session)],
    [session, control("COMMIT")],
  ]);
}

/**
 * Returns the log with a fault at its end. The fault is in a row of the
 * application or in an untouched one, and its values may recur in other rows.
 *
 * @param mayShareRow whether the log can show the fault in the application's row
 */
export async function withFault(
  recorder: Recorder,
  plan: Plan,
  fault: Fault,
  mayShareRow: boolean,
  random: Random,
): Promise<Logged[]> {
  const log = [...recorder.log];
  const key = mayShareRow && random.chance(0.5) ? 1 : UNTOUCHED_KEY;
  const start = startOf(plan, key);
  const reply = await recorder.database.connections[0].execute(select(key).sql);
  const current = Number(("rows" in reply ? reply.rows?.[0] : null) ?? start);
  if (key === UNTOUCHED_KEY && plan.logsSetup) {
    const setup = { session: 0, transaction: undefined, reply: CHANGED };
    log.push({ ...insert(key, start), ...setup });
  }

  const valuesIn = (statements: readonly Logged[]): number[] =>
    statements.flatMap(({ value, isRelative, reply }) => [
      ...value === undefined || isRelative ? [] : [value],
      ..."rows" in reply ? reply.rows?.map(Number) ?? [] : [],
    ]);
  const own = valuesIn(log.filter((statement) => statement.key === key));
  const unused = new Set([...random.pick([[], valuesIn(log)]), 7001, 7002])
    .difference(new Set([...own, start, current]));
  const [first, second] = unused;

  const ids = [recorder.nextTransaction(), recorder.nextTransaction()];
  const steps: Step[] = [
    [0, control("BEGIN")],
    [1, control("BEGIN")],
    ...FAULTS[fault]({ key, current, values: [first, second] }),
  ];
  for (const [session, statement, reply = {}] of steps) {
    log.push({ ...statement, session, transaction: ids[session], reply });
  }
  return log;
}
