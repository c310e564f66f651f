/**
 * Lists the public API of modules: every export and every public member of a
 * class or interface, with its signature.
 *
 * `deno run -A tests/support/surface.ts MODULE...` prints the list.
 *
 * @module
 */
import { basename } from "node:path";
import ts from "typescript";

/** Returns one line per export or member, sorted. */
export function surfaceOf(modules: readonly string[]): string[] {
  const program = ts.createProgram([...modules], {
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.ESNext,
    moduleResolution: ts.ModuleResolutionKind.Bundler,
    noEmit: true,
    noLib: true,
    target: ts.ScriptTarget.ESNext,
  });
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
      return overloads(declarations).flatMap((it) => linesOf(symbol.name, it));
    }).map((line) => `${basename(path)}: ${line}`);
  }).sort();
}

function linesOf(name: string, declaration: ts.Declaration): string[] {
  const isClass = ts.isClassDeclaration(declaration);
  if (!isClass && !ts.isInterfaceDeclaration(declaration)) {
    return [signature(declaration)];
  }
  const members: readonly ts.Declaration[] = declaration.members;
  const open = members.filter((it) => {
    const flags = ts.getCombinedModifierFlags(it);
    const name = ts.getNameOfDeclaration(it);
    return !(flags & ts.ModifierFlags.Private) &&
      !(name && ts.isPrivateIdentifier(name));
  });
  const kinds = Map.groupBy(
    open,
    (it) => ts.getNameOfDeclaration(it)?.getText() ?? "",
  ).values();
  return [
    name,
    ...[...kinds].flatMap(overloads).map((it) => `${name}.${signature(it)}`),
  ];
}

/**
 * Returns a symbol's declarations, without the implementation if it has
 * overloads.
 */
function overloads(declarations: readonly ts.Declaration[]): ts.Declaration[] {
  const bodiless = declarations.filter((it) => bodyOf(it) === undefined);
  return declarations.length > 1 && bodiless.length > 0
    ? bodiless
    : [...declarations];
}

const bodyOf = (it: ts.Declaration): ts.Node | undefined =>
  ts.isFunctionLike(it) && "body" in it ? it.body as ts.Node : undefined;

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
