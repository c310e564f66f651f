/**
 * Loads the modules of a command after the process has started.
 *
 * @module
 */

/**
 * Imports a module by its URL. Deno reads every module with a literal specifier
 * before it starts, even if the import is dynamic and the command does not need
 * it. It also exits with 1 if that fails, which would mean "invalid", so this
 * function exits with 2 instead.
 */
export async function loadOrExit<Module>(url: string): Promise<Module> {
  try {
    return await import(url);
  } catch (error) {
    console.error(
      `glomers cannot start: ${
        error instanceof Error ? error.message : error
      }\nOn first use, Deno downloads a few packages from npm, which requires ` +
        "the network and a writable cache folder (DENO_DIR).",
    );
    Deno.exit(2);
  }
}
