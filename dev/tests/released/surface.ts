/**
 * Lists the public API of modules: every export and every public member of a
 * class or interface, with its signature.
 *
 * `deno run -A dev/tests/released/surface.ts MODULE...` prints the list.
 *
 * @module
 */
import { basename } from "node:path";
import { fileURLToPath } from "node:url";
import ts from "typescript";

/** Returns one line per export or member, sorted. */
export function surfaceOf(modules: readonly string[]): string[] {
  const options: ts.CompilerOptions = {
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    noEmit: true,
    noLib: true,
    target: ts.ScriptTarget.ESNext,
  };
  const host = ts.createCompilerHost(options);
  host.resolveModuleNameLiterals = (literals, importer) =>
    literals.map(({ text }) => {
      const name = text.startsWith("@glomers/")
        ? fileURLToPath(import.meta.resolve(text))
        : text;
      return ts.resolveModuleName(name, importer, options, host);
    });
  const program = ts.createProgram([...modules], options, host);
  const checker = program.getTypeChecker();
  return modules.flatMap((path) => {
    const file = program.getSourceFile(path);
    const module = file && checker.getSymbolAtLocation(file);
    if (module === undefined) throw new TypeError(`${path} exports nothing`);
    return checker.getExportsOfModule(module).flatMap((symbol) => {
      const isAlias = symbol.flags & ts.SymbolFlags.Alias;
      const { declarations = [] } = isAlias
        ? checker.getAliasedSymbol(symbol)
        : symbol;
      return overloads(declarations).flatMap((declaration) =>
        linesOf(symbol.name, declaration, checker)
      );
    }).map((line) => `${basename(path)}: ${line}`);
  }).sort();
}

/** Returns the members of a class or interface, and those of its base classes. */
function membersOf(
  declaration: ts.ClassDeclaration | ts.InterfaceDeclaration,
  checker: ts.TypeChecker,
): ts.Declaration[] {
  const bases = checker.getTypeAtLocation(declaration).getBaseTypes() ?? [];
  const inherited = bases.flatMap((base) => base.symbol?.declarations ?? [])
    .filter(ts.isClassDeclaration)
    .flatMap((base) => membersOf(base, checker));
  return [...declaration.members, ...inherited];
}

function linesOf(
  name: string,
  declaration: ts.Declaration,
  checker: ts.TypeChecker,
): string[] {
  const isClass = ts.isClassDeclaration(declaration);
  if (!isClass && !ts.isInterfaceDeclaration(declaration)) {
    return [signature(declaration)];
  }
  const open = membersOf(declaration, checker).filter((declaration) => {
    const flags = ts.getCombinedModifierFlags(declaration);
    const name = ts.getNameOfDeclaration(declaration);
    return !(flags & ts.ModifierFlags.Private) &&
      !(name && ts.isPrivateIdentifier(name));
  });
  const kinds = Map.groupBy(
    open,
    (declaration) => ts.getNameOfDeclaration(declaration)?.getText() ?? "",
  ).values();
  return [
    name,
    ...[...kinds].flatMap(overloads).map((declaration) =>
      `${name}.${signature(declaration)}`
    ),
  ];
}

/**
 * Returns a symbol's declarations, without the implementation if it has
 * overloads.
 */
function overloads(declarations: readonly ts.Declaration[]): ts.Declaration[] {
  const bodiless = declarations.filter((declaration) =>
    bodyOf(declaration) === undefined
  );
  return declarations.length > 1 && bodiless.length > 0
    ? bodiless
    : [...declarations];
}

const bodyOf = (declaration: ts.Declaration): ts.Node | undefined =>
  ts.isFunctionLike(declaration) && "body" in declaration
    ? declaration.body as ts.Node
    : undefined;

/** Returns the text of a declaration without its body or initializer. */
function signature(declaration: ts.Declaration): string {
  const body = bodyOf(declaration) ??
    (ts.isVariableDeclaration(declaration) ||
        ts.isPropertyDeclaration(declaration)
      ? declaration.initializer
      : undefined);
  const text = declaration.getText();
  const end = body === undefined
    ? text.length
    : body.getStart() - declaration.getStart();
  return text.slice(0, end).replaceAll(/\/\*.*?\*\/|\/\/.*/gs, "")
    .replaceAll(/\s+/g, " ")
    .replaceAll(/([(<[]) |,? ([)>\]])/g, "$1$2")
    .replaceAll(/(\w|\}): ([^,()]+?) = [^,()]+/g, "$1?: $2")
    .replaceAll(/^export |^(override |async )+|[;= ]+$/g, "").trim();
}

if (import.meta.main) console.log(surfaceOf(Deno.args).join("\n"));
