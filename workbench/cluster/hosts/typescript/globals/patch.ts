/**
 * Replaces properties of the global object and of built-in classes.
 *
 * @module
 */

/** Returns a global that exists only in some engines. */
export const optionalGlobal = (name: string): object | undefined =>
  Reflect.get(globalThis, name);

/** Returns the prototype of a class that exists only in some engines. */
export const prototypeOf = (name: string): object | undefined =>
  Reflect.get(optionalGlobal(name) ?? {}, "prototype");

/**
 * Finds the object in the prototype chain that defines a property. This is
 * needed because in a web worker, `globalThis` inherits many globals from its
 * prototypes.
 */
export function holderOf(
  owner: object | undefined,
  name: string,
): object | undefined {
  let holder: object | null = owner ?? null;
  while (holder !== null && !Object.hasOwn(holder, name)) {
    holder = Object.getPrototypeOf(holder);
  }
  return holder ?? undefined;
}

/**
 * Replaces a property. If the property is a class, also replaces its
 * `prototype.constructor`, so that a program cannot obtain the original class
 * from an instance.
 */
export function replace(
  owner: object,
  name: PropertyKey,
  value: unknown,
): void {
  const real: unknown = Reflect.get(owner, name);
  const descriptor = { configurable: true, writable: true, value };
  Object.defineProperty(owner, name, descriptor);
  const isClass = typeof real === "function" &&
    Object.hasOwn(real, "prototype") && /^[A-Z]/.test(String(name));
  if (!isClass) return;
  Object.defineProperty(real.prototype, "constructor", descriptor);
}

/**
 * Replaces a getter, if the engine has it.
 *
 * @param get receives a function that calls the original getter
 */
export function replaceGetter(
  owner: object | undefined,
  name: string,
  get: (real: () => unknown) => unknown,
): void {
  const holder = holderOf(owner, name);
  const real = Object.getOwnPropertyDescriptor(holder ?? {}, name)?.get;
  if (holder === undefined || real === undefined) return;
  Object.defineProperty(holder, name, {
    configurable: true,
    get() {
      return get(() => Reflect.apply(real, this, []));
    },
  });
}
