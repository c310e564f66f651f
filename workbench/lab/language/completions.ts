/**
 * Lists and ranks the names that can be typed at a position.
 *
 * @module
 */
import ts from "typescript";
import { libraryImports } from "./imports.ts";
import { type OpenFile } from "./project.ts";
import { type Completions } from "./protocol.ts";

/** The lowest rank that CodeMirror supports. */
const DEPRECATED_BOOST = -99;

/** A rank below local names (-11) and above the browser's globals (-15). */
const IMPORT_BOOST = -14;

/** The members of a node that the exercises need, in the order of the list. */
const ESSENTIALS = [
  "on",
  "rpc",
  "send",
  "every",
  "peers",
  "id",
  "serve",
  "seqKv",
  "linKv",
  "lwwKv",
];

export function completionsAt(
  open: OpenFile,
  at: number,
): Completions | undefined {
  const { service, file } = open;
  const found = service.getCompletionsAtPosition(file.fileName, at, {});
  if (found === undefined) return undefined;
  const entries = found.entries
    .filter(({ kind }) => kind !== ts.ScriptElementKind.warning);
  const names = new Set(entries.map(({ name }) => name));
  const isNode = ESSENTIALS.every((name) => names.has(name));
  // An imported name is valid wherever a global one is.
  const importable = !found.isMemberCompletion && names.has("globalThis")
    ? [...libraryImports(open, at)]
    : [];
  // The shapes `string`, `boolean` and `object` are also keywords.
  const declared = new Set(
    entries.filter(({ kind }) => kind !== ts.ScriptElementKind.keyword)
      .map(({ name }) => name),
  );
  const expectsValue = names.has("NaN");
  const imports = new Map(
    importable.filter(([name]) =>
      !declared.has(name) && (expectsValue || /^[A-Z]/.test(name))
    ),
  );
  return {
    from: found.optionalReplacementSpan?.start ?? wordStart(file.text, at),
    options: [
      ...entries.filter(({ name }) => !imports.has(name))
        .map((entry) => ({ label: entry.name, boost: boostOf(entry, isNode) })),
      ...[...imports].map(([label, addedImport]) => ({
        label,
        boost: IMPORT_BOOST,
        addedImport,
      })),
    ],
  };
}

/** The compiler gives no span for a prefix that is a keyword, such as `in`. */
function wordStart(text: string, at: number): number {
  let start = at;
  while (/\w/.test(text.charAt(start - 1))) start--;
  return start;
}

function boostOf(
  { name, sortText, kindModifiers }: ts.CompletionEntry,
  isNode: boolean,
): number {
  if (isNode && ESSENTIALS.includes(name)) {
    return ESSENTIALS.length - ESSENTIALS.indexOf(name);
  }
  return kindModifiers?.includes("deprecated")
    ? DEPRECATED_BOOST
    : -parseInt(sortText.replace(/^\D+/, ""));
}
