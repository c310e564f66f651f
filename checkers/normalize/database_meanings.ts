/**
 * Settles the meanings on which databases differ. The README lists them under
 * "Where databases differ", with the vendors' documentation.
 *
 * @module
 */
// cspell:ignore checkread primarykey
import {
  asFlags,
  type Database,
  type Mapping,
  type Meaning,
  UnmappedError,
} from "./mapping.ts";

/** The effect of an SQL error. */
export interface ErrorMeaning {
  /** The outcome of the statement. */
  readonly type: "fail" | "info";
  /** The work that the error undoes by default, if its code determines that. */
  readonly undoes?: "statement" | "transaction";
  /** Whether a setting or a driver can change what the error undoes. */
  readonly varies?: boolean;
  /** Whether that can differ from one occurrence to the next. */
  readonly isErratic?: boolean;
}

const STATEMENT: ErrorMeaning = { type: "fail", undoes: "statement" };
const TRANSACTION: ErrorMeaning = { type: "fail", undoes: "transaction" };
const USUALLY_STATEMENT: ErrorMeaning = { ...STATEMENT, varies: true };
const USUALLY_TRANSACTION: ErrorMeaning = { ...TRANSACTION, varies: true };

/** The recognized errors, in order of precedence. */
export const SQL_ERRORS: readonly [RegExp, ErrorMeaning][] = [
  // Lost connections and unknown completions: PostgreSQL's errcodes.txt, and
  // MySQL's CR_SERVER_GONE_ERROR and CR_SERVER_LOST.
  [/^(08\w{3}|40003|57P0[12]|2006|2013)\b|result is ambiguous/, {
    type: "info",
  }],
  [/^rollback$/i, TRANSACTION],
  // Oracle, "Statement-Level Rollback".
  [/\bORA-(00001|00060|08177)/, STATEMENT],
  // MySQL, "InnoDB Error Handling".
  [/^1062\b|ER_DUP_ENTRY|Duplicate entry/, STATEMENT],
  [/lock.wait.timeout/i, USUALLY_STATEMENT],
  [/^1213\b|Deadlock found|ER_LOCK_DEADLOCK/i, TRANSACTION],
  // MariaDB with innodb_snapshot_isolation treats this error as a deadlock.
  [/^1020\b|ER_CHECKREAD|Record has changed since last read/i, TRANSACTION],
  // SQL Server, "SET XACT_ABORT" and "MSSQLSERVER_1205".
  [/^(1222|2601|2627)\b/, USUALLY_STATEMENT],
  [/^3960\b|deadlock victim|was deadlocked/i, TRANSACTION],
  // MySQL's lock timeout or SQL Server's deadlock. Both may come with 40001.
  [/^1205\b/, { type: "fail", varies: true }],
  // PostgreSQL's errcodes.txt. A client that sets a savepoint before each
  // statement survives an error of class 40, and never receives 25P02.
  [/^25P02\b|transaction is aborted/i, TRANSACTION],
  [/^(4000[012]|40P01)\b/i, USUALLY_TRANSACTION],
  [/could not serialize|serialization.?failure/i, USUALLY_TRANSACTION],
  [/^deadlock|deadlock(.?detected|$)/i, USUALLY_TRANSACTION],
  // CockroachDB, "Transaction Retry Error Reference".
  [/restart transaction/i, USUALLY_TRANSACTION],
  [/\bRETRY_(WRITE_TOO_OLD|SERIALIZABLE)\b/i, USUALLY_TRANSACTION],
  // SQLite, "Test For Auto-Commit Mode" and "The ON CONFLICT Clause".
  [/SQLITE_BUSY|database is locked/i, {
    ...USUALLY_STATEMENT,
    isErratic: true,
  }],
  [/SQLITE_LOCKED/i, STATEMENT],
  [/SQLITE_CONSTRAINT|UNIQUE constraint failed/i, USUALLY_STATEMENT],
  // Violated constraints and unavailable locks, in any database.
  [/^(23\d{3}|55P03)\b/, { type: "fail" }],
];

/** The codes, the names and the messages of a duplicate key. */
const DUPLICATE_KEY: readonly RegExp[] = [
  /^(23505|1062|2601|2627)\b|\bORA-00001/,
  /ER_DUP_ENTRY|SQLITE_CONSTRAINT_(PRIMARYKEY|UNIQUE)|unique_?violation/i,
  /duplicate (entry|key value)|UNIQUE constraint failed/i,
];

export function isDuplicateKey(error: unknown): boolean {
  return DUPLICATE_KEY.some((pattern) => pattern.test(`${error}`));
}

/** Narrows the meaning of an error to that in a database with default settings. */
export function meaningIn(
  database: Database | undefined,
  meaning: ErrorMeaning,
): ErrorMeaning {
  // In PostgreSQL, the effect depends on the savepoints and not on the code.
  if (
    database === undefined || database === "postgres" || meaning.type === "info"
  ) return meaning;
  return meaning.undoes === "transaction" ? TRANSACTION : STATEMENT;
}

/**
 * Returns the meaning that the entry `SCOPE.WORD=MEANING` states, if any.
 *
 * @throws {UnmappedError} if the meaning is not among the possible ones
 */
export function statedMeaning<Possible extends Meaning>(
  mapping: Mapping,
  scope: string,
  word: string,
  possible: readonly Possible[],
): Possible | undefined {
  const stated = mapping.meaningOf(word, scope);
  if (stated === undefined) return undefined;
  const meaning = possible.find((meaning) => meaning === stated);
  if (meaning !== undefined) return meaning;
  const flag = asFlags(`${scope}.${word}=${stated}`);
  throw new UnmappedError(
    `${flag} cannot be applied. Replace ${stated} with ${
      possible.join(" or ")
    }`,
  );
}
