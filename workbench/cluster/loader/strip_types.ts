/**
 * Converts TypeScript to JavaScript in which the code keeps its positions, so
 * that stack traces need no source map.
 *
 * @module
 */
import { decode } from "@jridgewell/sourcemap-codec";
import { transform, type TransformResult } from "sucrase";
import { messageOf } from "@glomers/maelstrom/basics";
import { ProgramError } from "./program_error.ts";

/**
 * Matches a namespace that exports a value. Sucrase would silently remove the
 * namespace as if it contained only types.
 */
const VALUE_NAMESPACE =
  /^(?:export )?namespace [\w$.]+\s*\{(?:(?!^\})[^])*?(?<!\n)\bexport (?!type|interface)/m;

/** Matches the message of a Sucrase error, which ends with a position. */
const SYNTAX_ERROR = /^(?:Error transforming .*?: )?(.*) \((\d+):(\d+)\)$/s;

/**
 * Removes the types from a module. A JavaScript file is returned unchanged.
 *
 * @throws {ProgramError} if the text is invalid or uses unsupported syntax
 */
export function stripTypes(text: string, file: string): string {
  if (/\.m?js$/.test(file)) return text;
  const namespace = VALUE_NAMESPACE.exec(text);
  if (namespace !== null) {
    const line = text.slice(0, namespace.index).split("\n").length;
    throw ProgramError.at(
      { file, line },
      "the simulator does not compile namespaces that contain values. Use an object.",
    );
  }
  try {
    return withOriginalColumns(
      text,
      transform(text, {
        transforms: ["typescript"],
        disableESTransforms: true,
        filePath: "module.ts",
        sourceMapOptions: { compiledFilename: "module.js" },
      }),
    );
  } catch (error) {
    const match = SYNTAX_ERROR.exec(messageOf(error));
    if (match === null) throw ProgramError.at({ file }, messageOf(error));
    const [, problem, line, column] = match;
    throw ProgramError.at(
      { file, line: Number(line), column: Number(column) },
      `${problem}.`,
    );
  }
}

/**
 * Inserts spaces where types were removed. Sucrase already preserves lines. A
 * token moves only if white space precedes it in the source, outside a
 * template.
 */
function withOriginalColumns(
  source: string,
  { code, sourceMap }: TransformResult,
): string {
  const segments = decode(sourceMap?.mappings ?? "");
  const sourceLines = source.split("\n");
  return code.split("\n").map((line, index) => {
    let padded = "";
    let copied = 0;
    for (const [column, , , original = 0] of segments[index] ?? []) {
      const context = sourceLines[index].slice(original - 1, original + 2);
      if (!/^\s(?!`|\$\{)/.test(context)) continue;
      padded = (padded + line.slice(copied, column)).padEnd(original);
      copied = column;
    }
    return padded + line.slice(copied);
  }).join("\n");
}
