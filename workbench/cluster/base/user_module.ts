/**
 * Imports the modules that users supply, such as workloads, nemeses and
 * latency distributions.
 *
 * @module
 */
import { pathToFileURL } from "node:url";
import { stripVTControlCharacters } from "node:util";
import { statIfExists } from "@glomers/common/files";
import { RunError } from "@glomers/common";
import { type Choices } from "./choices.ts";
import { type ExportRequirements } from "./user_file.ts";

// Keep references to the real timer functions, because a simulation replaces
// the global ones.
const { setTimeout, clearTimeout } = globalThis;

/** The timeout for importing a module, in ms. */
const IMPORT_TIMEOUT = 10_000;

/**
 * Returns a workload, model, nemesis or latency distribution, given its
 * built-in name or the absolute path of its file. Loads the file if necessary.
 *
 * @throws {RunError} if the file cannot be used
 */
export async function loadChoice<T, Export>(
  choices: Choices<T, Export>,
  name: string,
): Promise<T> {
  if (choices.find(name) === undefined) {
    choices.add(name, await loadUserModule(name, choices.rules));
  }
  return choices.get(name);
}

/**
 * Imports a module and returns its validated default export.
 *
 * @param path the module's absolute path
 * @param limit the timeout for the import, in ms
 * @throws {RunError} if the file is missing, cannot be imported or has the
 * wrong export
 */
export async function loadUserModule<T>(
  path: string,
  wanted: ExportRequirements<T>,
  limit: number = IMPORT_TIMEOUT,
): Promise<T> {
  const { flag, kind, example } = wanted;
  if (!statIfExists(path)?.isFile) {
    throw new RunError(`--${flag}: there is no file ${path}`);
  }
  const { default: found } = await importInTime(path, limit);
  if (wanted.is(found)) return found;
  const lack = wanted.lacks?.(found);
  const problem = lack === undefined
    ? `does not have a ${kind} as its default export`
    : `exports a ${kind} that lacks ${lack}`;
  throw new RunError(`${path} ${problem}. --${flag} requires ${example}`);
}

/**
 * Imports a module and returns its exports.
 *
 * @throws {RunError} if the import fails or times out
 */
export async function importInTime(
  path: string,
  limit: number = IMPORT_TIMEOUT,
): Promise<Readonly<Record<string, unknown>>> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  const timeout = new Promise<never>((_, reject) => {
    timer = setTimeout(() => {
      const text = `Importing ${path} timed out after ${limit / 1000} s ` +
        "because its top-level code is still waiting. If it calls run(), " +
        "guard the call with `if (import.meta.main)`";
      reject(new RunError(text));
    }, limit);
  });
  try {
    return await Promise.race([
      import(pathToFileURL(path).href),
      timeout,
    ]);
  } catch (error) {
    if (error instanceof RunError) throw error;
    throw new RunError(
      `${path} can't be imported: ${formatImportError(error)}`,
    );
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Formats an import error. If the module's own code threw the error, the text
 * includes the stack trace.
 */
function formatImportError(error: unknown): string {
  if (!(error instanceof Error)) return `${error}`;
  // Usage errors and Deno's own errors are clear without a stack trace.
  const isSelfExplanatory = "code" in error || error instanceof SyntaxError ||
    error.name === "UsageError";
  const text = isSelfExplanatory ? error.message : error.stack ?? error.message;
  // Deno suggests installing any unknown name from npm, even that of glomers.
  return stripVTControlCharacters(text).replace(/\n *hint: .*deno add .*/, "");
}
