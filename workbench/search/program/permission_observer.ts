/**
 * Observes the permission errors of a worker. Only Deno can load this module.
 *
 * @module
 */
import { registerHooks } from "node:module";
import { type DeniedImport } from "./permission_errors.ts";

/**
 * Calls `observe` with each permission error as it is created, because the
 * program or the library may catch the error and pass on only its text. Its
 * second argument is the import that the module loader was performing, if any.
 */
export function observePermissionErrors(
  observe: (error: Error, denied?: DeniedImport) => void,
): void {
  const currentImport = trackImports();
  // The runtime holds its own reference to the class, so the class cannot be
  // replaced. Its `super()` call can be redirected.
  Object.setPrototypeOf(
    Deno.errors.NotCapable,
    class extends Error {
      constructor(message?: string, options?: ErrorOptions) {
        super(message, options);
        observe(this, currentImport());
      }
    },
  );
}

/** Returns a function that names the import that is being resolved or read. */
function trackImports(): () => DeniedImport | undefined {
  let current: DeniedImport | undefined;
  /** The specifier that last resolved to each URL. */
  const specifiers = new Map<string, string>();
  function during<T>(
    specifier: string,
    { conditions }: { readonly conditions: readonly string[] },
    step: () => T,
  ): T {
    current = { specifier, isRequired: conditions.includes("require") };
    try {
      return step();
    } finally {
      current = undefined;
    }
  }
  registerHooks({
    resolve(specifier, context, next) {
      const resolved = during(
        specifier,
        context,
        () => next(specifier, context),
      );
      specifiers.set(resolved.url, specifier);
      return resolved;
    },
    load: (url, context, next) =>
      during(specifiers.get(url) ?? url, context, () => next(url, context)),
  });
  return () => current;
}
