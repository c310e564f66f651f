/**
 * Writes the imports that complete a name of the node library.
 *
 * @module
 */
import ts from "typescript";
import { LIBRARY_PATH, type OpenFile } from "./project.ts";
import { type Insertion } from "./protocol.ts";

/** Maps each of the library's names to the insertion that imports it. */
export function libraryImports(
  open: OpenFile,
  at: number,
): Map<string, Insertion> {
  const { service, checker } = open;
  const file = service.getProgram()?.getSourceFile(LIBRARY_PATH);
  const library = file && checker.getSymbolAtLocation(file);
  if (!library) throw new Error(`TypeScript cannot read ${LIBRARY_PATH}.`);
  return new Map(
    checker.getExportsOfModule(library).map(({ name, declarations }) => {
      const isType = declarations?.some(ts.isTypeOnlyExportDeclaration);
      return [
        name,
        importOf(isType ? `type ${name}` : name, library, open, at),
      ];
    }),
  );
}

/** Extends the file's import of the library, or else adds one. */
function importOf(
  specifier: string,
  library: ts.Symbol,
  { file, checker }: OpenFile,
  at: number,
): Insertion {
  const imports = file.statements.filter(ts.isImportDeclaration);
  for (const { moduleSpecifier, importClause } of imports) {
    if (checker.getSymbolAtLocation(moduleSpecifier) !== library) continue;
    const names = !importClause?.isTypeOnly && importClause?.namedBindings;
    const last = names && ts.isNamedImports(names) && names.elements.at(-1);
    // Typing would shift an insertion that follows the cursor.
    if (last && last.end < at) {
      return { from: last.end, insert: `, ${specifier}` };
    }
  }
  return {
    from: file.text.match(/^#!.*\n/)?.[0].length ?? 0,
    insert: `import { ${specifier} } from "glomers";\n`,
  };
}
