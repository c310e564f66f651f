/**
 * Jepsen's bank: money moves between accounts, and every read of all accounts
 * shows the same total. Snapshot isolation promises as much.
 *
 * https://github.com/jepsen-io/jepsen/blob/main/jepsen/src/jepsen/tests/bank.clj
 *
 * @module
 */
import {
  Anomalies,
  nothingRead,
  uncheckable,
  verdictOf,
} from "../findings/anomalies.ts";
import { type CheckResult } from "../result.ts";
import { integerOf, isInteger } from "../util/integers.ts";
import { isTransfer } from "../findings/operation_words.ts";
import { type Description } from "../findings/finding.ts";
import { say } from "../findings/sentence.ts";
import { stepsOf } from "../findings/build.ts";
import { actor, capital, tell } from "../findings/words.ts";
import { stringifyJson } from "../util/json.ts";
import { type History, type Op, pairs } from "../history.ts";

/** What the bank holds. */
export interface BankOptions {
  /**
   * Names of all accounts.
   *
   * @default {those of the first read, and of all transfers}
   */
  readonly accounts?: readonly (string | number)[];
  /**
   * The sum of all balances.
   *
   * @default {that of the first read}
   */
  readonly totalAmount?: number | bigint;
  /**
   * Whether a balance may be below 0.
   *
   * @default {false}
   */
  readonly allowNegativeBalances?: boolean;
}

/** The index in the history from which each account is known to exist. */
type Accounts = ReadonlyMap<string, number>;

/** A read: balances by account; null where there is none. */
interface BankRead {
  readonly op: Op;
  readonly balances: Balances;
  /** Undefined if some balance is missing. */
  readonly total: bigint | undefined;
}

type Balances = readonly (readonly [account: string, balance: unknown])[];

/**
 * Each read shows known accounts only (else `unexpected-key`), a balance of
 * each (`nil-balance`), the same total (`wrong-total`), and nothing below 0
 * (`negative-value`). The first of these that is wrong with a read is told.
 * An account that a read does not show counts as empty.
 *
 * What is not given is taken from the history, and a note says so. Which of
 * several totals is the right one is then a guess; that one is wrong is not.
 *
 * Time: m for m balances.
 *
 * @example
 *
 * ```ts
 * import { checkBank } from "./bank.ts";
 *
 * const op = (index: number, type: "invoke" | "ok", value: unknown) =>
 *   ({ index, time: index, process: 0, type, f: "read", value });
 * const { valid } = checkBank([
 *   op(0, "invoke", null),
 *   op(1, "ok", { a: 60, b: 39 }),
 * ], { totalAmount: 100 });
 * console.assert(valid === false);
 * ```
 */
export function checkBank(
  history: History,
  options: BankOptions = {},
): CheckResult {
  const { allowNegativeBalances = false } = options;
  const reads: BankRead[] = [];
  let unreadable: Op | undefined;
  for (const op of history) {
    if (op.f !== "read" || op.type !== "ok") continue;
    const balances = balancesOf(op.value);
    if (balances === undefined) {
      unreadable ??= op;
      continue;
    }
    const odd = balances.find(([, it]) => !isMissing(it) && !isInteger(it));
    if (odd !== undefined) {
      return uncheckable(
        new Error(
          `${tell(op)} read a balance of ${stringifyJson(odd[1])} on account ` +
            `${odd[0]}, which is no integer`,
        ),
      );
    }
    reads.push({ op, balances, total: sum(balances) });
  }
  if (reads.length === 0) {
    return nothingRead(
      'bank: no read shows balances, as {"account": balance} or a list of them',
    );
  }
  const notes: string[] = [];
  const total = options.totalAmount === undefined
    ? inferTotal(reads, notes)
    : BigInt(options.totalAmount);
  const accounts = options.accounts === undefined
    ? inferAccounts(history, reads[0], notes)
    : new Map(options.accounts.map((name) => [String(name), 0]));
  const anomalies = new Anomalies(history);
  const errors = new Map<string, BankRead[]>();
  let firstError: BankRead | undefined;
  let lastRight: Op | undefined;
  let errorCount = 0;
  for (const read of reads) {
    const error = errorOf(read, accounts, total, allowNegativeBalances);
    if (error === undefined) {
      lastRight = read.op;
      continue;
    }
    const [type, why] = error;
    const right = lastRight;
    const isFirst = type === "wrong-total" && !errors.has(type);
    firstError ??= read;
    errorCount++;
    errors.getOrInsert(type, []).push(read);
    anomalies.add(type, () => ({
      op: read.op.index,
      key: "bank",
      explanation: `bank: the read that ended at ${tell(read.op)} ${why()}` +
        (isFirst ? suspectsOf(history, right, read.op) : ""),
      tell: () =>
        type === "wrong-total"
          ? tellWrongTotal(history, right, read, total)
          : { headline: say`A read ${why()}` },
    }));
  }
  if (unreadable !== undefined && errorCount === 0) {
    return uncheckable(
      new Error(
        `${tell(unreadable)} read ${
          stringifyJson(unreadable.value ?? null)
        }, ` +
          'but balances look like {"account": balance}',
      ),
    );
  }
  return {
    ...verdictOf(anomalies),
    details: {
      readCount: reads.length,
      errorCount,
      ...(total !== undefined && { totalAmount: integerOf(total) }),
      ...(firstError && { firstError: brief(firstError) }),
      errors: Object.fromEntries(
        [...errors].map(([type, reads]) => [type, tally(type, reads)]),
      ),
    },
    forms: { value: "by-value" },
    notes,
  };
}

const isMissing = (balance: unknown) =>
  balance === null || balance === undefined;

/**
 * Of `{account: balance}`, of a list of such pairs or of rows with a `balance`, or
 * of balances alone: then accounts are counted from 0.
 */
function balancesOf(value: unknown): Balances | undefined {
  if (typeof value !== "object" || value === null) return undefined;
  if (!Array.isArray(value)) return Object.entries(value);
  if (value.every((it) => isMissing(it) || isInteger(it))) {
    return value.map((balance, i) => [`${i}`, balance]);
  }
  const rows = value.map(rowIn);
  if (rows.every((it) => it !== undefined)) return rows;
  const isPairs = value.every((it) => Array.isArray(it) && it.length === 2);
  return isPairs
    ? value.map(([account, balance]) => [String(account), balance])
    : undefined;
}

/** A row of a table of accounts: its balance, and the one other field. */
function rowIn(row: unknown): Balances[number] | undefined {
  if (typeof row !== "object" || row === null || !("balance" in row)) {
    return undefined;
  }
  const { balance, ...others } = row;
  const [account, ...more] = Object.values(others);
  return account === undefined || more.length > 0
    ? undefined
    : [String(account), balance];
}

/** Exact; of numbers, which are most, as long as they are. */
function sum(balances: Balances): bigint | undefined {
  let exact = 0n;
  let total = 0;
  for (const [, balance] of balances) {
    if (typeof balance === "number") {
      if (Number.isSafeInteger(total + balance)) total += balance;
      else exact += BigInt(balance);
    } else if (typeof balance === "bigint") exact += balance;
    else return undefined;
  }
  return exact + BigInt(total);
}

function inferTotal(
  reads: readonly BankRead[],
  notes: string[],
): bigint | undefined {
  const read = reads.find(({ total }) => total !== undefined);
  if (read === undefined) return undefined;
  notes.push(
    `bank: the total is taken to be ${read.total}, as ${tell(read.op)} read ` +
      "it. If it is another, give it as --total-amount (in code: `totalAmount`).",
  );
  return read.total;
}

/** Whether a transfer tells whose money it moves as Jepsen's do. */
const isNamed = (value: unknown): value is { from: unknown; to: unknown } =>
  typeof value === "object" && value !== null && "from" in value &&
  "to" in value;

/** Undefined if transfers name accounts in another way than Jepsen's. */
function inferAccounts(
  history: History,
  { op, balances }: BankRead,
  notes: string[],
): Accounts | undefined {
  const accounts = new Map(balances.map(([account]) => [account, 0]));
  for (const { invoke: { f, value, index } } of pairs(history)) {
    if (f !== "transfer") continue;
    if (!isNamed(value)) {
      notes.push(
        "bank: transfers are no {from, to, amount}, so which accounts there " +
          "are is not known, and not judged.",
      );
      return undefined;
    }
    accounts.getOrInsert(String(value.from), index);
    accounts.getOrInsert(String(value.to), index);
  }
  notes.push(
    `bank: the accounts are taken to be the ${accounts.size} that ${tell(op)}` +
      " read and that transfers name. If there are others, give them all as " +
      "--accounts (in code: `accounts`).",
  );
  return accounts;
}

/** What is wrong with a read. */
function errorOf(
  { op, balances, total: found }: BankRead,
  accounts: Accounts | undefined,
  total: bigint | undefined,
  allowNegative: boolean,
): readonly [type: string, why: () => string] | undefined {
  const names = (some: Balances) => some.map(([account]) => account).join(", ");
  const foreign = balances.filter(([account]) =>
    accounts !== undefined && (accounts.get(account) ?? Infinity) > op.index
  );
  if (foreign.length > 0) {
    return [
      "unexpected-key",
      () => `shows accounts that there are not: ${names(foreign)}`,
    ];
  }
  const missing = balances.filter(([, balance]) => isMissing(balance));
  if (missing.length > 0) {
    return ["nil-balance", () => `shows no balance of ${names(missing)}`];
  }
  if (found !== total) {
    return ["wrong-total", () => `shows ${found} in all, not ${total}`];
  }
  const negative = balances.filter(([, it]) => isInteger(it) && it < 0);
  if (negative.length === 0 || allowNegative) return undefined;
  const [[account, balance]] = negative;
  return ["negative-value", () => `shows ${balance} on account ${account}`];
}

/** So many transfers are named. */
const NAMED = 5;

/** The transfers that may have made a total wrong that was right before. */
function suspectsOf(
  history: History,
  right: Op | undefined,
  wrong: Op,
): string {
  if (right === undefined) return "";
  const ended = pairs(history).filter(({ invoke, complete }) =>
    invoke.f === "transfer" && complete !== undefined &&
    complete.index > right.index && complete.index < wrong.index
  );
  if (ended.length === 0) return "";
  const named = ended.slice(-NAMED).map(({ invoke: { value }, complete }) => {
    const what = isNamed(value) && "amount" in value
      ? `${value.amount} from ${value.from} to ${value.to}`
      : stringifyJson(value ?? null);
    const fate = { info: ", of unknown outcome", fail: ", which failed" };
    return `op ${complete?.index}, ${what}` +
      (complete?.type === "info" || complete?.type === "fail"
        ? fate[complete.type]
        : "");
  });
  const rest = ended.length - named.length;
  return `. Since the last right total, op ${right.index}, these transfers ` +
    `ended: ${rest > 0 ? `${rest} others; ` : ""}${named.join("; ")}`;
}

/**
 * The transfers of which one half explains a wrong total; if there are none, all
 * that can have made it.
 *
 * @param right the last read whose total was right
 */
function tellWrongTotal(
  history: History,
  right: Op | undefined,
  { op, total: found = 0n }: BankRead,
  total = 0n,
): Description {
  const difference = found > total ? found - total : total - found;
  const possible = pairs(history).filter(({ invoke, complete }) =>
    invoke.f === "transfer" && invoke.index < op.index &&
    (complete === undefined || complete.index > (right?.index ?? -1))
  );
  const exact = possible.filter(({ invoke: { value } }) =>
    isTransfer(value) && isInteger(value.amount) &&
    BigInt(value.amount) === difference
  );
  const shown = (exact.length > 0 ? exact : possible).slice(-NAMED);
  const read = say`${capital(actor(op))} read ${`${found}`} in all.`;
  const end = { at: op.time / 1e6, text: read, operation: op.index };
  const it = exact.length === 1 ? "This transfer" : "One of these transfers";
  return {
    headline: say`The total was ${`${found}`} instead of ${`${total}`}`,
    steps: [...stepsOf(history, shown.map(({ invoke }) => invoke.index)), end]
      .toSorted((a, b) => a.at - b.at),
    ...(exact.length > 0 && {
      cause: {
        type: "half-seen-transfer",
        text: say`${it} explains it, if only one half of it was seen.`,
      },
    }),
  };
}

const brief = ({ op, total }: BankRead) => ({
  index: op.index,
  process: op.process,
  value: op.value,
  ...(total !== undefined && { total: integerOf(total) }),
});

/** Errors of a type, as Jepsen counts them. */
function tally(type: string, reads: readonly BankRead[]) {
  const of = (better: (a: bigint, b: bigint) => boolean) =>
    brief(reads.reduce((a, b) => better(b.total ?? 0n, a.total ?? 0n) ? b : a));
  return {
    count: reads.length,
    first: brief(reads[0]),
    last: brief(reads[reads.length - 1]),
    ...(type === "wrong-total" && {
      lowest: of((a, b) => a < b),
      highest: of((a, b) => a > b),
    }),
  };
}
