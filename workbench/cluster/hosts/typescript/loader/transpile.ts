/**
 * Translates a module with the TypeScript compiler, which is complete but slow
 * to load. The result keeps the lines of the source, as that of `stripTypes`
 * does.
 *
 * @module
 */
import { decode } from "@jridgewell/sourcemap-codec";
import { type Token, tokTypes } from "acorn";
import type TypeScript from "typescript";
import { lineOf, parseModule } from "./parse_module.ts";

/** The tokens after which a line break never changes the meaning. */
const BREAKS_AFTER = [";", "{", "}", ",", "(", "[", "=>", "=", ":", "&&", "||"];

/** Loads the compiler in its mode for browsers, which needs no permission. */
export async function importTypeScript(): Promise<typeof TypeScript> {
  Reflect.set(globalThis.process, "browser", true);
  try {
    return (await import("typescript")).default;
  } finally {
    Reflect.deleteProperty(globalThis.process, "browser");
  }
}

/** Returns JavaScript, or undefined if the text has a syntax error. */
export function transpile(
  ts: typeof TypeScript,
  text: string,
  file: string,
): string | undefined {
  const { outputText, sourceMapText, diagnostics } = ts.transpileModule(text, {
    fileName: file.endsWith("x") ? "module.tsx" : "module.ts",
    reportDiagnostics: true,
    compilerOptions: {
      module: ts.ModuleKind.ESNext,
      target: ts.ScriptTarget.ES2022,
      jsx: ts.JsxEmit.React,
      sourceMap: true,
    },
  });
  if (diagnostics?.length || sourceMapText === undefined) return undefined;
  const segments = decode(JSON.parse(sourceMapText).mappings);
  const tokens: Token[] = [];
  parseModule(outputText, file, tokens);
  const sourceLines = tokens.map((token) =>
    segments[lineOf(token) - 1]
      ?.find(([column]) => column === token.loc?.start.column)?.[2]
  );
  return layOut(outputText, tokens, inSourceOrder(sourceLines));
}

/** Joins tokens, and moves them down to their lines, which start at 0. */
function layOut(
  code: string,
  tokens: readonly Token[],
  lines: ReadonlyMap<number, number>,
): string {
  let result = "";
  let line = 0;
  let previous = "";
  for (const [i, { type, start, end }] of tokens.entries()) {
    const word = code.slice(start, end);
    const isInTemplate = [type, tokens[i - 1]?.type].some((other) =>
      other === tokTypes.template || other === tokTypes.invalidTemplate
    );
    const mayBreak = i === 0 || word === "." || BREAKS_AFTER.includes(previous);
    const missing = mayBreak && !isInTemplate ? (lines.get(i) ?? 0) - line : 0;
    const space = start > tokens[i - 1]?.end ? " " : "";
    const piece = (missing > 0 ? "\n".repeat(missing) : space) + word;
    result += piece;
    line += piece.split("\n").length - 1;
    previous = word;
  }
  return result;
}

interface Chain {
  readonly index: number;
  readonly line: number;
  readonly rest: Chain | undefined;
}

/**
 * Returns a longest sorted subsequence of lines, by index. It omits the
 * code that the compiler has moved, such as decorators.
 */
function inSourceOrder(
  lines: readonly (number | undefined)[],
): Map<number, number> {
  const chains: Chain[] = [];
  for (const [index, line] of lines.entries()) {
    if (line === undefined) continue;
    const last = chains.findLastIndex((chain) => chain.line <= line);
    chains[last + 1] = { index, line, rest: chains[last] };
  }
  const kept = new Map<number, number>();
  for (let chain = chains.at(-1); chain; chain = chain.rest) {
    kept.set(chain.index, chain.line);
  }
  return kept;
}
