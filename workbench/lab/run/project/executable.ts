/**
 * Prepares an answer for running as a process.
 *
 * @module
 */
import { withPortableImports } from "../portable_imports.ts";

const SHEBANG = "#!/usr/bin/env -S deno run --cached-only --no-prompt";

/** Matches a comment that begins a line. */
const COMMENT = /^\s*(?:\/\/.*|\/\*[^]*?\*\/)/gm;

/** Matches the statement with which a program starts itself. */
const START = /\bif\s*\(\s*import\.meta\.main\b|^(?:await )?run\(/m;

/**
 * Adds the shebang line and the call of `run` if they are missing. The lab needs
 * neither, so the learner may have deleted them.
 */
export function asExecutable(file: string, code: string): string {
  const parts = [withPortableImports(code)];
  if (!code.startsWith("#!")) parts.unshift(SHEBANG);
  if (!START.test(code.replaceAll(COMMENT, ""))) parts.push(startOf(file));
  return parts.join("\n");
}

/** Returns code that runs a file's default export, which may have no name. */
const startOf = (file: string): string => `
// Start the node when this file runs as a process.
import { run as runAsProcess } from "glomers";
import exportedProgram from "./${file}";
if (import.meta.main) await runAsProcess(exportedProgram);
`;
