/**
 * Finds the syntax that Sucrase accepts but does not translate as Deno does, and
 * the imports that it would remove.
 *
 * @module
 */
// @ts-types="sucrase/dist/types/parser/index.d.ts"
import { parse } from "sucrase/dist/parser/index.js";

export interface TypeScriptSyntax {
  /** The offset of the first namespace that may contain values. */
  readonly namespace?: number;
  /** The parameter properties of each class, by the offset after its brace. */
  readonly parameterProperties: ReadonlyMap<number, readonly string[]>;
}

const MODIFIERS = ["public", "protected", "private", "readonly", "override"];

/** @throws {SyntaxError} if Sucrase cannot parse the text */
export function inspectSyntax(text: string): TypeScriptSyntax {
  const { tokens } = parse(text, false, true, false);
  const words = tokens.map(({ start, end }) => text.slice(start, end));
  const parameterProperties = new Map<number, string[]>();
  const openBraces: number[] = [];
  let namespace: number | undefined;
  for (const [i, { start, end, isType, identifierRole }] of tokens.entries()) {
    const word = words[i];
    if (isType) {
      if (beginsValueNamespace(words, i)) namespace ??= start;
    } else if (tokens[i].contextId !== null && word === "{") {
      openBraces.push(end);
    } else if (tokens[i].contextId !== null && word === "}") {
      openBraces.pop();
    } else if (identifierRole !== null && MODIFIERS.includes(words[i - 1])) {
      let before = i - 1;
      while (MODIFIERS.includes(words[before])) before--;
      const brace = openBraces.at(-1);
      const isParameter = ["(", ","].includes(words[before]) &&
        tokens[i - 1].identifierRole === null;
      if (brace === undefined || !isParameter) continue;
      const earlier = parameterProperties.get(brace) ?? [];
      parameterProperties.set(brace, [...earlier, word]);
    }
  }
  return { namespace, parameterProperties };
}

/** Checks for a namespace in which some statement is not clearly a type. */
function beginsValueNamespace(words: readonly string[], at: number): boolean {
  if (words[at] !== "namespace" && words[at] !== "module") return false;
  if (words[at - 1] === "declare") return false;
  let brace = at + 2;
  while (words[brace] === ".") brace += 2;
  if (words[brace] !== "{" || !/^[\p{L}_$]/u.test(words[at + 1])) return false;
  let depth = 0;
  for (let i = brace; i < words.length; i++) {
    if (words[i] === "{" || words[i] === "${") depth++;
    else if (words[i] === "}" && --depth === 0) break;
    if (depth > 1 || !["{", "}", ";", "export"].includes(words[i])) continue;
    const next = words[i + 1];
    if (!["type", "interface", "export", "}", ";", "|", "&"].includes(next)) {
      return true;
    }
  }
  return false;
}

/**
 * Lists the constant specifiers of a module, including those that import only
 * types. A text that Sucrase cannot parse has none.
 */
export function specifiersIn(text: string): string[] {
  let words: string[];
  try {
    words = parse(text, false, true, false).tokens
      .map(({ start, end }) => text.slice(start, end));
  } catch {
    return [];
  }
  return words.filter((word, i) =>
    /^["']/.test(word) &&
    (words[i - 1] === "from" || words[i - 1] === "import" ||
      words[i - 1] === "(" && words[i - 2] === "import")
  ).map((word) => word.slice(1, -1));
}
