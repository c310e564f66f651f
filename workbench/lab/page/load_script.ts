/**
 * Loads the scripts that are served from the same directory as the page.
 *
 * @module
 */

/** The number of times that each script could not be loaded. */
const failures = new Map<string, number>();

/** Imports a script. After a failure, the next call requests it again. */
export async function loadScript<Module>(name: string): Promise<Module> {
  // A browser remembers a failed import, so a retry needs another URL.
  const count = failures.get(name) ?? 0;
  const query = count === 0 ? "" : `?retry=${count}`;
  try {
    return await import(new URL(name + query, document.baseURI).href);
  } catch (error) {
    failures.set(name, count + 1);
    throw error;
  }
}
