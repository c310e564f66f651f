/**
 * Gives each incarnation of a node its own listeners on the global object.
 *
 * @module
 */
import { currentScope, EVENT_METHODS } from "./node_scope.ts";
import { replace } from "./patch.ts";

/**
 * The events through which the runtime reports errors. They stay on the real
 * global object, because the runtime does not know which node caused them.
 */
const ERROR_EVENTS: ReadonlySet<unknown> = new Set([
  "error",
  "rejectionhandled",
  "unhandledrejection",
]);

/** Connects the global event methods to the node that is running. */
export function installGlobalEvents(): void {
  for (const name of EVENT_METHODS) {
    const real = globalThis[name];
    if (real === undefined) continue; // Node.js has no global events.
    replace(globalThis, name, (...args: unknown[]): unknown => {
      const scope = currentScope();
      const type = args[0] instanceof Event ? args[0].type : args[0];
      return scope === undefined || ERROR_EVENTS.has(type)
        ? Reflect.apply(real, globalThis, args)
        : Reflect.apply(scope.events[name], scope.events, args);
    });
  }
}
