import { runInThisContext } from "node:vm";

/** Evaluates a function expression as code of one of a program's files. */
export function defineFunction<F>(filename: string, code: string): F {
  return runInThisContext(`(${code})`, { filename });
}
