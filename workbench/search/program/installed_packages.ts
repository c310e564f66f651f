/**
 * Resolves the imports of the packages in a user's `node_modules`. In a clone, a
 * worker takes its own packages from Deno's cache, and Deno then ignores such
 * folders.
 *
 * @module
 */
import { isBuiltin, registerHooks } from "node:module";
import { moduleResolve } from "import-meta-resolve";

const CONDITIONS = new Set(["deno", "node", "import"]);
/** Matches a path or a URL, as opposed to a name in a `package.json`. */
const LOCATION = /^[./]|^\w+:/;

/** Call this function only once, and before the machine guard is installed. */
export function resolveInstalledPackages(): void {
  registerHooks({
    resolve(specifier, context, next) {
      const { parentURL, conditions } = context;
      if (
        !parentURL?.includes("/node_modules/") ||
        conditions.includes("require") ||
        LOCATION.test(specifier) || isBuiltin(specifier)
      ) return next(specifier, context);
      const { href } = moduleResolve(specifier, new URL(parentURL), CONDITIONS);
      return { url: href, shortCircuit: true };
    },
  });
}
