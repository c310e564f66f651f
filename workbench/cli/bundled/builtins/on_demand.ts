/**
 * Defers loading a `node:` module until one of its functions is called.
 *
 * Deno needs twice as long to load `node:fs` as to start. In the bundle of
 * `check`, the other files in this folder therefore replace the slow `node:`
 * modules. They perform the few operations of an ordinary check with Deno's own
 * API, and forward everything else to the real module. If the bundle imports a
 * name that its replacement lacks, bundling fails and `check` runs from source.
 *
 * @module
 */
// deno-lint-ignore-file no-process-global -- Importing it would load it.

/** Returns the real `process` object, which Deno loads on first access. */
export const realProcess = (): NodeJS.Process => process;

/** Returns a function that loads a built-in module and calls its export. */
export function forwarded<Result = unknown>(
  module: string,
  name: string,
): (...args: unknown[]) => Result {
  return (...args) =>
    Reflect.get(realProcess().getBuiltinModule(module) ?? {}, name)(...args);
}
