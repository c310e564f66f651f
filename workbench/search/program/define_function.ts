import { runInThisContext } from "node:vm";

/** Evaluates a function expression as code of one of a program's files. */
export function defineFunction<F>(filename: string, code: string): F {
  if ("Iterator" in globalThis) {
    return runInThisContext(`(${code})`, { filename });
  }
  // Under Node.js 20, this name is the npm package's private polyfill. A global
  // would mislead the test's other packages, such as jsdom.
  return runInThisContext(`Iterator=>(${code})`, { filename })(Iterator);
}
