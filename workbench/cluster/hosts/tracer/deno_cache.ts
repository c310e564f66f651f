/**
 * Gives a run of a Deno script its own cache. Deno's system calls depend on what
 * its cache holds, so a shared one would let each run change the next.
 *
 * @module
 */
import { existsSync, mkdirSync, symlinkSync } from "node:fs";
import { homedir } from "node:os";
import { join, resolve } from "node:path";
import process from "node:process";

/** The parts of the cache that a node could not recreate without the network. */
const DOWNLOADS = ["npm", "remote"];

/** Creates a cache that shares only the user's downloads, and returns its path. */
export function createDenoCache(root: string): string {
  const {
    XDG_CACHE_HOME: caches = join(homedir(), ".cache"),
    DENO_DIR: shared = join(caches, "deno"),
  } = process.env;
  const own = join(root, "deno");
  mkdirSync(own);
  for (const part of DOWNLOADS) {
    const target = resolve(shared, part);
    if (existsSync(target)) symlinkSync(target, join(own, part));
  }
  return own;
}
