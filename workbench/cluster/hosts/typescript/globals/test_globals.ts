/**
 * Gives the nodes in a test's process virtual timers, clocks and randomness,
 * while the test and its runner keep the real ones.
 *
 * @module
 */
import { AsyncLocalStorage } from "node:async_hooks";
import { confineScopes, type NodeScope } from "./node_scope.ts";
import { installTimeAndRandomness } from "./virtual_globals.ts";

const scopes = new AsyncLocalStorage<NodeScope | undefined>();

/** Prepares the globals. Call this function before each simulation. */
export function installTestGlobals(): void {
  confineScopes(scopes);
  installTimeAndRandomness();
}
