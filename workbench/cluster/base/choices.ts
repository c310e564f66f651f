/**
 * A registry of choices, which are the values that a flag can select either by
 * a built-in name or by the path of a user's module. Workloads, models, faults
 * and latency distributions each have such a registry. Only `loadChoice` in
 * `user_module.ts` adds modules to a registry.
 *
 * @module
 */
import { type ExportRequirements } from "./user_file.ts";

/**
 * The rules for validating a user's module and converting its export to a
 * choice of type `T`.
 */
export interface FileRules<T, Export> extends ExportRequirements<Export> {
  /**
   * Converts the file's default export to a choice.
   *
   * @throws {RunError} if the export cannot be used
   */
  adopt(exported: Export, path: string): T;
}

/**
 * Holds the built-in choices by name and the loaded choices by absolute path.
 */
export class Choices<T, Export = T> {
  /** The names of the built-in choices. */
  readonly names: readonly string[];
  readonly #known: Map<string, T>;

  constructor(
    builtIn: Readonly<Record<string, T>>,
    readonly rules: FileRules<T, Export>,
  ) {
    this.names = Object.keys(builtIn);
    this.#known = new Map(Object.entries(builtIn));
  }

  /** Returns a choice if it is built in or has been loaded. */
  find(name: string): T | undefined {
    return this.#known.get(name);
  }

  /** @throws {RangeError} if the choice is neither built in nor loaded */
  get(name: string): T {
    const found = this.find(name);
    if (found !== undefined) return found;
    throw new RangeError(`--${this.rules.flag}: ${name} was not loaded`);
  }

  /** Registers the default export of the file at an absolute path. */
  add(path: string, exported: Export): void {
    this.#known.set(path, this.rules.adopt(exported, path));
  }
}
