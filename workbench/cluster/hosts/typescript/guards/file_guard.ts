/**
 * Keeps the nodes in a test from using real files. The commands need no such
 * guard, because their workers lack the permission.
 *
 * @module
 */
import fs from "node:fs";
import { createRequire } from "node:module";
import { currentScope, outsideScopes } from "../globals/node_scope.ts";
import { guardedCalls } from "./web_guard.ts";

/** The functions of Deno and Node.js whose first argument is a path. */
const NAMES = (
  "access appendFile copyFile cp create createReadStream createWriteStream " +
  "lstat mkdir mkdtemp open opendir readDir readFile readTextFile readdir " +
  "readlink remove rename rm rmdir stat truncate unlink watch writeFile " +
  "writeTextFile"
).split(" ").flatMap((name) => [name, `${name}Sync`]);

/**
 * Matches the files of packages, which a node may read, and source files, which
 * the runtime reads for `require` and for stack traces.
 */
const PERMITTED =
  /\/node_modules\/|\/npm\/[^/]+\/(?:@[^/]+\/)?[^/]+\/\d|\.(?:[cm]?[jt]sx?|map)$/;

const INSTEAD = "the node's messages, disk or arguments";

/** Installs the guards, which apply while those of `web_guard.ts` are active. */
export function guardFiles(): void {
  for (const owner of [fs, fs.promises, globalThis.Deno ?? {}]) {
    for (const name of NAMES) {
      const real: unknown = Reflect.get(owner, name);
      if (typeof real !== "function") continue;
      const describe = ([path]: unknown[]): string | undefined =>
        currentScope()?.process && !PERMITTED.test(String(path))
          ? `${name}("${path}")`
          : undefined;
      Reflect.set(owner, name, guardedCalls(real, describe, INSTEAD));
    }
  }
  if (globalThis.Deno === undefined) allowRequiredJson();
}

/** Lets Node.js read a required JSON file, which is an import and not data. */
function allowRequiredJson(): void {
  const { extensions } = createRequire(import.meta.url);
  const load = extensions[".json"];
  extensions[".json"] = (module, file) =>
    outsideScopes(() => load(module, file));
}
