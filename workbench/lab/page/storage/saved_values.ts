/**
 * Saves the user's work in the browser's storage.
 *
 * Each value has its own key, is written as soon as it changes, and is never
 * cached. A tab therefore cannot overwrite another tab's work with old data. A
 * rejected write is retried only if no other tab has changed its key since.
 *
 * @module
 */
import { Values } from "./values.ts";

/** The part of the Web Storage API that holds the values. */
export type Backend = Pick<Storage, "getItem" | "setItem" | "removeItem">;

/** The reason that a value could not be saved. */
export type SaveProblem = "full" | "unavailable" | "conflict";

/** The beginning of the lab's keys in the browser's storage. */
export const PREFIX = "gossip-glomers.";

/** Strings by key. A value that cannot be saved is kept in memory instead. */
export class SavedValues extends Values {
  /** The values that the backend rejected. `undefined` is a removal. */
  readonly #unsaved = new Map<string, string | undefined>();
  /** The stored value that each rejected write was meant to replace. */
  readonly #expected = new Map<string, string | undefined>();
  #problem: SaveProblem | undefined;

  /** @param open returns the backend, or throws if the browser blocks it */
  constructor(private readonly open: () => Backend) {
    super();
  }

  /** The reason that values are not being saved, if there is one. */
  get problem(): SaveProblem | undefined {
    return this.#problem;
  }

  /** Whether closing the page would lose a value. */
  get hasUnsaved(): boolean {
    return this.#unsaved.size > 0;
  }

  get isFailing(): boolean {
    return this.#problem !== undefined;
  }

  get(key: string): string | undefined {
    if (this.#unsaved.has(key)) return this.#unsaved.get(key);
    return this.#read(key);
  }

  #read(key: string): string | undefined {
    try {
      return this.open().getItem(PREFIX + key) ?? undefined;
    } catch (error) {
      this.#problem = problemOf(error);
      return undefined;
    }
  }

  /**
   * Saves a value, or removes it if it is `undefined`. Values that could not be
   * saved earlier are tried again.
   */
  set(key: string, value: string | undefined): void {
    this.#unsaved.set(key, value);
    this.#flush();
  }

  /** Saves the unsaved values even if another tab has changed them. */
  overwrite(): void {
    this.#expected.clear();
    this.#flush();
  }

  #flush(): void {
    this.#problem = undefined;
    for (const [key, value] of this.#unsaved) {
      const stored = this.#read(key);
      if (!this.#expected.has(key)) this.#expected.set(key, stored);
      if (![undefined, value, this.#expected.get(key)].includes(stored)) {
        this.#problem ??= "conflict";
        continue;
      }
      try {
        if (value === undefined) this.open().removeItem(PREFIX + key);
        else this.open().setItem(PREFIX + key, value);
        this.#unsaved.delete(key);
        this.#expected.delete(key);
      } catch (error) {
        this.#problem = problemOf(error);
      }
    }
    this.notify();
  }
}

const problemOf = (error: unknown): SaveProblem =>
  error instanceof DOMException && error.name === "QuotaExceededError"
    ? "full"
    : "unavailable";
