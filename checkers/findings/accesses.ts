/**
 * Describes selected reads and writes of a transaction, each of them once and
 * in the order in which the transaction made them.
 *
 * @module
 */
import { type Op, type Pair } from "../history/history.ts";
import { canonicalJson, sameJson } from "@glomers/common";
import { type Fact } from "./facts.ts";
import {
  type Clause,
  hasRead,
  microOperationsOf,
  readFact,
  shows,
  writeClause,
} from "./micro_operations.ts";
import { list, say, token } from "./sentence.ts";
import { keepRelevant, nameOf } from "./words.ts";
import { displayAgainst } from "./differences.ts";

/** A read, write or poll, with its position in its transaction. */
interface Access {
  readonly kind: "read" | "write" | "poll";
  readonly key: unknown;
  readonly value: unknown;
  readonly position: number;
}

/** The maximum number of read results that are listed for one key. */
const MAX_RESULTS = 3;

/** The accesses of one transaction that a finding mentions. */
export class Accesses {
  readonly #selected = new Map<string, Access>();
  /** The value that the reads of a key missed, by the key's canonical JSON. */
  readonly #missed = new Map<string, unknown>();
  /** The values or elements that the selected reads must show. */
  readonly #subjects: unknown[] = [];
  readonly #invoke: Op;
  readonly #end: Op;

  constructor({ invoke, complete }: Pair) {
    this.#invoke = invoke;
    this.#end = complete ?? invoke;
  }

  /** Selects the reads of a key, except those that repeat the last result. */
  addReads(key: unknown, ...subjects: readonly unknown[]): void {
    if (this.#end.type !== "ok") return;
    this.#subjects.push(...subjects);
    const reads = microOperationsOf(this.#end)
      .map((part, position) => ({ ...part, position }))
      .filter((part) => part.f === "r" && sameJson(part.key, key))
      .filter(({ value }, i, all) =>
        i === 0 || !sameJson(value, all[i - 1].value)
      );
    keepRelevant(
      reads,
      MAX_RESULTS,
      ({ value }) => subjects.some((subject) => shows(value, subject)),
    )
      .forEach(({ value, position }) =>
        this.#add({ kind: "read", key, value, position })
      );
  }

  /** Selects the reads of a key that missed another transaction's write. */
  addMiss(key: unknown, value: unknown): void {
    this.addReads(key, value);
    if (hasRead(this.#end, key, value)) return;
    this.#missed.set(canonicalJson(key), value);
  }

  /** Selects the poll that returned a message. */
  addPoll(key: unknown, value: unknown): void {
    // The second element of a poll maps keys to `[offset, message]` pairs.
    const position = microOperationsOf(this.#end).findIndex((part) =>
      part.f === "poll" &&
      Object.entries(part.key ?? {}).some(([name, log]) =>
        name === String(key) && Array.isArray(log) &&
        log.some((entry) => sameJson(entry?.[1], value))
      )
    );
    this.#add({ kind: "poll", key, value, position });
  }

  /** Selects the write, append or send of a value. */
  addWrite(key: unknown, value: unknown): void {
    const position = microOperationsOf(this.#invoke).findIndex((part) =>
      part.f !== "r" && sameJson(part.key, key) && sameJson(part.value, value)
    );
    this.#add({ kind: "write", key, value, position });
  }

  /** Selects all writes, and all reads if the transaction succeeded. */
  addAll(): void {
    microOperationsOf(this.#invoke).forEach(({ f, key, value }, position) => {
      if (f === "r") this.addReads(key);
      else this.#add({ kind: "write", key, value, position });
    });
  }

  #add(access: Access): void {
    const { position, key, value = null } = access;
    this.#selected.set(canonicalJson([position, key, value]), access);
  }

  /** Returns a clause for each run of accesses of one kind to one key. */
  clauses(): Clause[] {
    const isDelete = ({ kind, value }: Access): boolean =>
      kind === "write" && value === null;
    const runs: Access[][] = [];
    const accesses = [...this.#selected.values()]
      .sort((a, b) => a.position - b.position);
    for (const access of accesses) {
      const run = runs.at(-1);
      if (
        run?.[0].kind === access.kind && sameJson(run[0].key, access.key) &&
        !isDelete(run[0]) && !isDelete(access)
      ) {
        run.push(access);
      } else runs.push([access]);
    }
    const missed = new Map(this.#missed);
    return runs.map((run) => {
      const [{ kind, key }] = run;
      const values = run.map(({ value }) => value);
      if (kind === "poll") return pollClause(this.#end, key, values);
      if (kind === "write") {
        const written = list(values.map(token));
        return writeClause(this.#invoke, this.#end, key, written);
      }
      const read = readClause(this.#end, key, values, this.#subjects);
      const id = canonicalJson(key);
      const value = missed.get(id);
      // Only the first read of a key mentions the missed value.
      if (!missed.delete(id)) return read;
      return {
        text: say`${read.text} (missing ${
          value === null && !values.some(Array.isArray)
            ? "the delete"
            : token(value)
        })`,
        facts: [...read.facts ?? [], readFact(this.#end, key, value)],
      };
    });
  }
}

/** Describes consecutive reads of a key: `read 1 and then 2 from x`. */
function readClause(
  event: Op,
  key: unknown,
  results: readonly unknown[],
  subjects: readonly unknown[],
): Clause {
  const values = results.flatMap((result, i) =>
    i === 0
      ? [displayAgainst(result, results, subjects)]
      : [" and then ", displayAgainst(result, [results[i - 1]], subjects)]
  );
  return {
    text: say`read ${values} from ${nameOf(key)}`,
    facts: results.filter((result) => result !== null)
      .map((result) => readFact(event, key, result)),
  };
}

function pollClause(
  { type, index: operation }: Op,
  key: unknown,
  values: readonly unknown[],
): Clause {
  const facts: Fact[] = type === "ok"
    ? values.map((value) => ({ kind: "observed", operation, key, value }))
    : [];
  const text = say`polled ${list(values.map(token))} from ${nameOf(key)}`;
  return { text, facts };
}
