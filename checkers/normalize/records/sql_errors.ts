/**
 * Decides what the errors of statements did to their transactions.
 *
 * @module
 */
import { type Assumptions } from "../assumptions.ts";
import { ANY_WORD, asFlags, UnmappedError } from "../mapping.ts";
import { isAbort, isCertainAbort } from "./sessions.ts";
import { isSuccessfulAccess, type Statement } from "./sql_words.ts";

/** An error whose effect on a transaction had to be assumed. */
interface Doubt {
  readonly error: Statement;
  readonly assumed: "ok" | "fail";
}

/** Reads the successful COMMITs of one log, and collects the doubts about them. */
export class Commits {
  /** The first doubt about each error code. */
  readonly #doubts = new Map<string, Doubt>();
  /** Whether statements succeeded after an error that may have undone their transaction. */
  mayHaveRemainder = false;

  /** Returns the outcome of a transaction if an error overrides its COMMIT. */
  outcomeOf(rows: readonly Statement[]): "fail" | "info" | undefined {
    const errors = rows.filter(({ outcome, kind }) =>
      outcome !== "ok" && kind !== "begin"
    );
    const isSettled = (error: Statement): boolean =>
      error.stated ? error.stated === "fail" : isCertainAbort(error);
    if (errors.some(isSettled)) return "fail";
    const outcomes = errors.map((error) =>
      error.stated ?? this.#assume(error, rows)
    );
    if (outcomes.includes("fail")) return "fail";
    return outcomes.includes("info") ? "info" : undefined;
  }

  #assume(error: Statement, rows: readonly Statement[]): "ok" | "fail" {
    const { code = ANY_WORD, varies } = error.response?.sqlError ?? {};
    if (!varies && isSurvived(error, rows)) return "ok";
    const assumed = isAbort(error) && !isContinued(error, rows) ? "fail" : "ok";
    if (varies && isContinued(error, rows)) this.mayHaveRemainder = true;
    this.#doubts.getOrInsert(code, { error, assumed });
    return assumed;
  }

  /** Records the questions to ask if a violation depends on the doubts. */
  reportDoubts(log: Assumptions): void {
    for (const [code, { error, assumed }] of this.#doubts) {
      const entry = (outcome: string): string =>
        `transaction.${code}=${outcome}`;
      // A single setting has one alternative. Otherwise, only an indeterminate
      // outcome covers every combination.
      const isOneSetting = this.#doubts.size === 1 && !isAbort(error) &&
        error.response?.sqlError?.varies;
      const reading = assumed === "ok"
        ? "its statement. It may instead have rolled back the transaction" +
          (error.outcome === "fail"
            ? "."
            : ", or the statement may have taken effect.")
        : "its transaction, despite the COMMIT. It may instead have undone only the statement.";
      const text =
        `The error on line ${error.responseLine} is read as undoing ${reading}`;
      if (isOneSetting) log.alternative(text, entry("fail"), entry(assumed));
      else log.ambiguous(text, entry("info"), entry(assumed));
    }
  }
}

/** Records the doubt about the statements that follow an undone transaction. */
export function reportRemainder(log: Assumptions): void {
  log.alternative(
    "The statements after an error that undid a transaction are read as a " +
      "new transaction. They may instead have run in autocommit mode.",
    "transaction.autocommit=ok",
    "transaction.autocommit=fail",
  );
}

/** Checks whether a transaction successfully accessed data after an error. */
function isContinued(error: Statement, rows: readonly Statement[]): boolean {
  return rows.indexOf(error) < rows.findLastIndex(isSuccessfulAccess);
}

/** Checks whether, with default settings, an error undid only its statement. */
export function isSurvived(
  error: Statement,
  rows: readonly Statement[],
): boolean {
  if (isAbort(error)) return false;
  return error.response?.sqlError?.undoes === "statement" ||
    error.outcome === "fail" && rows[0].kind === "begin" &&
      isContinued(error, rows);
}

/** Rejects an entry that would commit a transaction that was certainly undone. */
export function requirePossibleCommit(rows: readonly Statement[]): void {
  const error = rows.find((row) => row.stated === "ok" && isCertainAbort(row));
  if (error === undefined) return;
  throw new UnmappedError(
    `the error ${error.response?.sqlError?.code} always undoes its transaction, ` +
      "but a --map entry says that the transaction committed. Name only the " +
      `errors that undo a single statement, as in ${
        asFlags("transaction.1205=ok")
      }`,
    error.responseLine,
  );
}
