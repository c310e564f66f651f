/**
 * Locks the npm packages of the tools. `deno.json` cannot name the lock file,
 * because Deno 2.2 would then refuse to run the solutions.
 *
 * @module
 */
import { INSTALLATION } from "@glomers/bundles/installation";

/** The flags for a Deno process that loads the tools from a clone. */
export const LOCK_FLAGS: readonly string[] = [
  `--lock=${INSTALLATION}deno.lock`,
  "--frozen-lockfile",
];
