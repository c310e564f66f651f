/**
 * The sizes of slow tests, which are larger with `TRIES=all`.
 *
 * @module
 */

// A bare `deno test` has no permission to read the environment.
const { state } = Deno.permissions.querySync({
  name: "env",
  variable: "TRIES",
});
const TRIES_ALL = state === "granted" && Deno.env.get("TRIES") === "all";

export function sized<T>({ quick, full }: { quick: T; full: T }): T {
  return TRIES_ALL ? full : quick;
}
