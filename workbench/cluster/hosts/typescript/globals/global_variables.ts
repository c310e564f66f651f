/**
 * Keeps the variables that a program adds to the global object private to one
 * node.
 *
 * @module
 */

/** The properties that one node has added to `globalThis`. */
export class GlobalVariables {
  #builtIn: ReadonlySet<PropertyKey> = new Set(
    Reflect.ownKeys(globalThis),
  );
  #hidden: PropertyDescriptorMap = {};

  /** Removes the properties, before other code runs. */
  hide(): void {
    this.#hidden = {};
    for (const name of Reflect.ownKeys(globalThis)) {
      if (this.#builtIn.has(name)) continue;
      this.#hidden[name] = Object.getOwnPropertyDescriptor(globalThis, name)!;
      Reflect.deleteProperty(globalThis, name);
    }
  }

  /** Adds the properties again, before the node runs. */
  restore(): void {
    // A test may have added variables of its own since the node last ran.
    const names = Reflect.ownKeys(globalThis);
    if (!names.every((name) => this.#builtIn.has(name))) {
      this.#builtIn = new Set(names);
    }
    Object.defineProperties(globalThis, this.#hidden);
  }
}
