/**
 * Compiles a user's module with TypeScript.
 *
 * @module
 */
import assert from "node:assert/strict";

/** Asserts that a module and the declarations that it imports have no errors. */
export async function assertCompiles(file: string): Promise<void> {
  // The compiler takes seconds to load, so ignored tests must not import it.
  const { default: ts } = await import("typescript");
  for (const bundler of [false, true]) {
    const program = ts.createProgram([file], {
      lib: ["lib.es2022.d.ts", "lib.dom.d.ts", "lib.dom.asynciterable.d.ts"],
      module: bundler ? ts.ModuleKind.ESNext : ts.ModuleKind.NodeNext,
      moduleResolution: bundler
        ? ts.ModuleResolutionKind.Bundler
        : ts.ModuleResolutionKind.NodeNext,
      noEmit: true,
      skipDefaultLibCheck: true,
      skipLibCheck: bundler, // Check the declarations in only one configuration.
      strict: true,
      target: ts.ScriptTarget.ES2022,
      types: [],
    });
    const faults = ts.getPreEmitDiagnostics(program).map((diagnostic) =>
      `${diagnostic.file?.fileName}: ${
        ts.flattenDiagnosticMessageText(diagnostic.messageText, "\n")
      }`
    );
    assert.deepEqual(faults, []);
  }
}
