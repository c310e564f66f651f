/**
 * Distinguishes TypeScript's diagnostics from the error of the last run.
 * CodeMirror keeps both in one list, which each update replaces.
 *
 * @module
 */
import { type Diagnostic, forEachDiagnostic } from "@codemirror/lint";
import { type EditorState } from "@codemirror/state";

/** The `source` of TypeScript's diagnostics. */
export const TYPESCRIPT = "TypeScript";

export const isFromTypeScript = ({ source }: Diagnostic): boolean =>
  source === TYPESCRIPT;

/** Returns the editor's diagnostics at their current positions. */
export function diagnosticsIn(state: EditorState): Diagnostic[] {
  const diagnostics: Diagnostic[] = [];
  forEachDiagnostic(state, (diagnostic, from, to) => {
    diagnostics.push({ ...diagnostic, from, to });
  });
  return diagnostics;
}
