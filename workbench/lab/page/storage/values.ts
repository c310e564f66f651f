/**
 * Strings by key that are saved in the browser or in a project.
 *
 * @module
 */
export abstract class Values {
  readonly #listeners = new Set<() => void>();

  /** Whether changes are not being saved. */
  abstract get isFailing(): boolean;

  abstract get(key: string): string | undefined;

  /** Saves a value, or removes it if it is `undefined`. */
  abstract set(key: string, value: string | undefined): void;

  /** Calls `listener` after each change, until the result is called. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Notifies the listeners that values may have changed. */
  notify(): void {
    for (const listener of this.#listeners) listener();
  }
}
