/**
 * Records the host's built-ins on import, so that they can be restored after
 * the polyfills have loaded.
 *
 * @module
 */

const iteratorPrototype: object = Object.getPrototypeOf(
  Object.getPrototypeOf([].values()),
);

/** The classes that the polyfills extend. An older browser has no `Iterator`. */
const classes = [
  Array,
  Function,
  globalThis.Iterator,
  Map,
  Object,
  Promise,
  RegExp,
  Set,
  String,
  Uint8Array,
  WeakMap,
].filter((type) => type !== undefined);

const owners: readonly object[] = [
  JSON,
  iteratorPrototype,
  ...classes.flatMap((type) => [type, type.prototype]),
];

const originals = new Map(
  owners.map((owner) => [owner, Object.getOwnPropertyDescriptors(owner)]),
);

const hasIterator = "Iterator" in globalThis;
const hasRawJson = "rawJSON" in JSON;

/** Restores each built-in that was replaced, and keeps the added methods. */
export function restoreBuiltIns(): void {
  for (const [owner, descriptors] of originals) {
    for (const key of Reflect.ownKeys(descriptors)) {
      const original: PropertyDescriptor = Reflect.get(descriptors, key);
      const current = Object.getOwnPropertyDescriptor(owner, key);
      // Redefining an unchanged property could disable the engine's fast paths.
      if (current?.value === original.value) continue;
      Object.defineProperty(owner, key, original);
    }
  }
  // jsdom expects each standard global to exist in a new context too.
  if (!hasIterator) Reflect.deleteProperty(globalThis, "Iterator");
  if (hasRawJson) return;
  // The host's `stringify` does not support the values of these functions.
  Reflect.deleteProperty(JSON, "rawJSON");
  Reflect.deleteProperty(JSON, "isRawJSON");
}
