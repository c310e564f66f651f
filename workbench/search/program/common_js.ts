/**
 * Evaluates a program's own CommonJS files, once for each incarnation of a node.
 *
 * @module
 */
import { readFileSync } from "node:fs";
import { createRequire, isBuiltin } from "node:module";
import { dirname } from "node:path";
import { outsideScopes } from "@glomers/cluster/simulation";
import { defineFunction } from "./define_function.ts";
import { NOT_SOURCE } from "./import_plan.ts";

type Wrapper = (...parameters: unknown[]) => void;

const wrappers = new Map<string, Wrapper>();

function compile(filename: string): Wrapper {
  const text = outsideScopes(() => readFileSync(filename, "utf8"));
  const code = filename.endsWith(".json")
    ? `module.exports=JSON.parse(${JSON.stringify(text)})`
    : text.replace(/^#!/, "//");
  return defineFunction(
    filename,
    `function(exports,require,module,__filename,__dirname){${code}\n}`,
  );
}

/**
 * Returns the exports of a file.
 *
 * @param cache the modules that the incarnation has evaluated
 */
export function requireOwn(
  file: string,
  cache: Map<string, { exports: unknown }>,
): unknown {
  const known = cache.get(file);
  if (known !== undefined) return known.exports;
  const requireShared = createRequire(file);
  const require = Object.assign((specifier: string): unknown => {
    if (isBuiltin(specifier) || specifier === "glomers") {
      return requireShared(specifier);
    }
    const path = requireShared.resolve(specifier);
    const isOwn = !NOT_SOURCE.test(path) && /^[./#]/.test(specifier);
    return isOwn ? requireOwn(path, cache) : requireShared(specifier);
  }, requireShared);
  const module = { exports: {} };
  const { exports } = module;
  cache.set(file, module);
  try {
    wrappers.getOrInsertComputed(file, compile)
      .call(exports, exports, require, module, file, dirname(file));
  } catch (error) {
    cache.delete(file);
    throw error;
  }
  return module.exports;
}
