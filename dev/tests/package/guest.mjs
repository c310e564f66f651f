/**
 * Imports the module that the argument names, and prints the built-ins that it
 * replaced and the globals that it added.
 */
import process from "node:process";

/** Returns the globals, their members and their prototypes' members by name. */
function listBuiltIns() {
  const found = new Map();
  function visit(path, owner, depth) {
    if (depth === 0 || Object(owner) !== owner || owner === process) return;
    for (const key of Reflect.ownKeys(owner)) {
      const { value, get } = Object.getOwnPropertyDescriptor(owner, key);
      const name = `${path}${String(key)}`;
      found.set(name, value ?? get);
      if (value !== globalThis) visit(`${name}.`, value, depth - 1);
    }
  }
  visit("", globalThis, 3);
  return found;
}

// Node.js defines some globals on first access.
for (const name of Object.getOwnPropertyNames(globalThis)) globalThis[name];

const before = listBuiltIns();
await import(process.argv[2]);
const after = listBuiltIns();
const replaced = [...before.keys()].filter((name) =>
  typeof before.get(name) === "function" && before.get(name) !== after.get(name)
);
const added = [...after.keys()].filter((name) => !before.has(name));
console.log(JSON.stringify({ replaced, added }));
