/** Returns whether a file in `dist/bin/` is the bundle of the TypeScript compiler. */
export const isCompiler = (name: string): boolean =>
  /^typescript-\w+\.js$/.test(name);
