/**
 * Finds the messages that carried a value of a `broadcast` or `g-set` run.
 *
 * A number in a message may be a value or something else, such as a sequence
 * number. A field is assumed to hold values only if every number in it is a
 * value that the sender had already received.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import {
  type Operation,
  ROUNDING,
  type RunDocument,
} from "../../run/document.ts";
import { ANY_KEY, PathIndex } from "../../values/json_paths.ts";
import { type JournalMessage, JournalView } from "../journal_view.ts";

/** A value as text, so that `5`, `"5"` and the object key `5` are equal. */
type ValueText = string;

/** The time at which each node or service first received each value. */
type Arrivals = Map<string, Map<ValueText, number>>;

/** A successful read whose result is stored in the run document. */
export type Read = Operation & {
  readonly node: string;
  readonly end: number;
  readonly result: readonly unknown[];
};

export function isRead(operation: Operation): operation is Read {
  const { f, type, node, result } = operation;
  return f === "read" && type === "ok" && node !== undefined &&
    Array.isArray(result);
}

const indexes = new WeakMap<RunDocument, Carriers>();

/** An index of how a program's messages carry values. */
export class Carriers {
  /** For each value, the first client operation that submitted it to a node. */
  readonly origins: ReadonlyMap<ValueText, Operation>;
  /**
   * Whether values appear unencoded in messages. This is true only if the
   * journal is complete and every value in a node's read results appears in a
   * message that the node had already received.
   */
  readonly isLiteral: boolean;
  /**
   * Whether any node returned a value that a client had given to a different
   * node.
   */
  readonly keepsRemoteValues: boolean;
  /**
   * Whether any node sent a value that a client had given to a different node.
   */
  readonly forwards: boolean;
  readonly #journal: JournalView;
  readonly #carried = new Map<JournalMessage, readonly ValueText[]>();
  /** The results of `#valuesIn`, which depend on `#otherFields`. */
  readonly #scanned = new Map<JournalMessage, readonly ValueText[]>();
  readonly #paths = new PathIndex();
  readonly #messages: readonly JournalMessage[];
  /** The fields that hold something other than values. */
  readonly #otherFields = new Set<string>();

  static of(run: RunDocument): Carriers {
    return indexes.getOrInsertComputed(run, () => new Carriers(run));
  }

  private constructor(run: RunDocument) {
    this.#journal = JournalView.of(run);
    this.#messages = this.#journal.serverMessages()
      .filter(({ type }) => type !== "error");
    this.origins = originsOf(run);
    const candidates = this.#arrivals(run);
    for (const message of this.#messages) {
      const seen = new Set<string>();
      this.#scan(message, (value, field) => {
        // Values are unique, so a map in which a number occurs twice must hold
        // counters, as a version vector does.
        const entry = `${field} ${value}`;
        if (field.includes(ANY_KEY) && seen.has(entry)) {
          this.#otherFields.add(field);
        }
        seen.add(entry);
        const arrival = candidates.get(message.from)?.get(value) ?? Infinity;
        if (arrival > message.sent + ROUNDING) this.#otherFields.add(field);
      });
    }
    this.#scanned.clear();
    const arrivals = this.#arrivals(run);
    const reads = run.operations.filter(isRead);
    this.keepsRemoteValues = reads.some(({ node, result }) =>
      result.some((value) => this.#isRemote(`${value}`, node))
    );
    // The check below detects encoded values only if a node returns a value
    // from another node, which never happens if replication is broken.
    // Therefore, also require at least one message with a recognizable value,
    // unless there are no messages at all.
    const isDemonstrated = this.#messages.length === 0 ||
      this.#messages.some((message) => this.#valuesIn(message).length > 0);
    this.isLiteral = this.#journal.isComplete && isDemonstrated &&
      this.#messages.every(({ isReadable }) => isReadable) &&
      reads.every(({ node, end, result }) =>
        result.every((value) =>
          !this.origins.has(`${value}`) ||
          (arrivals.get(node)?.get(`${value}`) ?? Infinity) <= end + ROUNDING
        )
      );
    this.forwards = this.#messages.some((message) =>
      this.#valuesIn(message).some((value) =>
        this.#isRemote(value, message.from) && !this.#isEcho(message, value)
      )
    );
  }

  /** Returns the messages that carried a value, apart from acknowledgments. */
  carrying(value: string | number): JournalMessage[] {
    if (!this.#journal.isComplete) return [];
    const text = `${value}`;
    return this.#messages.filter((message) =>
      message.text.includes(text) && this.#valuesIn(message).includes(text) &&
      !this.#isEcho(message, text)
    );
  }

  /**
   * Returns the distinct values in a message, excluding values that it only
   * acknowledges.
   */
  valuesOf(message: JournalMessage): readonly ValueText[] {
    return this.#carried.getOrInsertComputed(message, () => {
      if (message.type === "error") return [];
      const request = this.#journal.requestOf(message);
      const echoed = new Set(request && this.#valuesIn(request));
      return [...new Set(this.#valuesIn(message))]
        .filter((value) => this.origins.has(value) && !echoed.has(value));
    });
  }

  #isRemote(value: ValueText, node: string): boolean {
    const origin = this.origins.get(value);
    return origin !== undefined && origin.node !== node;
  }

  /** Returns whether a reply only repeats a value from its request. */
  #isEcho(message: JournalMessage, value: ValueText): boolean {
    const request = this.#journal.requestOf(message);
    return request !== undefined && this.#valuesIn(request).includes(value);
  }

  #valuesIn(message: JournalMessage): readonly ValueText[] {
    return this.#scanned.getOrInsertComputed(message, () => {
      const values: ValueText[] = [];
      this.#scan(message, (value, field) => {
        if (!this.#otherFields.has(field)) values.push(value);
      });
      return values;
    });
  }

  /** Visits the scalars of a body. A truncated body proves nothing. */
  #scan(
    { type, text, isReadable }: JournalMessage,
    visit: (value: ValueText, field: string) => void,
  ): void {
    if (!isReadable) return;
    this.#paths.scan(type, text, (json, place) => {
      visit(`${JSON.parse(json)}`, this.#paths.fieldOf(place));
    });
  }

  /**
   * Computes when each node first received each value, ignoring the fields in
   * {@linkcode #otherFields}.
   */
  #arrivals({ operations }: RunDocument): Arrivals {
    const arrivals: Arrivals = new Map();
    const record = (node: string, value: ValueText, time: number): void => {
      const times = arrivals.getOrInsertComputed(node, () => new Map());
      times.set(value, Math.min(time, times.get(value) ?? Infinity));
    };
    for (const { node = "", value, start } of operations.filter(isInsertion)) {
      record(node, `${value}`, start);
    }
    for (const message of this.#messages) {
      if (!message.isDelivered || isClient(message.to)) continue;
      for (const value of this.#valuesIn(message)) {
        if (this.origins.has(value)) record(message.to, value, message.ended);
      }
    }
    return arrivals;
  }
}

function isInsertion({ f }: Operation): boolean {
  return f === "broadcast" || f === "add";
}

function originsOf({ operations }: RunDocument): Map<ValueText, Operation> {
  const origins = new Map<ValueText, Operation>();
  for (const operation of operations.filter(isInsertion)) {
    origins.getOrInsert(`${operation.value}`, operation);
  }
  return origins;
}
