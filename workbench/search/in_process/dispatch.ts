/**
 * Decides whether a search runs in a thread of its own or in the test's process.
 *
 * @module
 */
import type { Program } from "@glomers/maelstrom";
import {
  mayStartThread,
  searchInThread,
  type ThreadLimits,
} from "./in_thread.ts";
import type { Options } from "./options.ts";
import { isUrl, pathOfProgram, printToConsole } from "./test_process.ts";
import type { SearchName } from "./thread_messages.ts";

/** Returns the reason why a search cannot leave the test's process, if any. */
function reasonToStay(program: unknown, options: Options): string | undefined {
  const { workload, breakAt } = options;
  if (typeof program === "function") return "the program is a function";
  if (typeof workload === "object" && !isUrl(workload)) {
    return "the workload is an object";
  }
  if (breakAt !== undefined) return "it has `breakAt`";
  return mayStartThread() ? undefined : "it may not read the files of glomers";
}

/** @throws {TypeError} if the program or an option is invalid */
export async function dispatch(
  name: SearchName,
  program: Program | URL,
  given: ThreadLimits,
): Promise<unknown> {
  const { signal, seedTimeout, ...options } = { ...given };
  if (seedTimeout !== undefined && !(seedTimeout > 0)) {
    throw new TypeError(
      `seedTimeout requires a positive number of seconds, got ${seedTimeout}`,
    );
  }
  const source = typeof program === "function"
    ? program
    : { path: pathOfProgram(program) };
  const staysBecause = reasonToStay(program, options);
  if (staysBecause === undefined && "path" in source) {
    const request = { search: name, path: source.path, options };
    return await searchInThread(request, { signal, seedTimeout });
  }
  if (seedTimeout !== undefined) {
    throw new TypeError(
      `seedTimeout cannot stop a search in the test's process, where this one runs because ${staysBecause}`,
    );
  }
  const { search } = await import("./searches.ts");
  const host = { signal, staysBecause, print: printToConsole };
  return await search(name, source, options, host);
}
