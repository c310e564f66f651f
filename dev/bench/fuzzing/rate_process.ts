/**
 * A warm process that runs one search for each line of stdin. It runs under the
 * configuration of the version that its argument names, so it imports nothing
 * but types from the working tree.
 *
 * @module
 */
import process from "node:process";
import { pathToFileURL } from "node:url";
import type { Sample } from "./rate_summary.ts";

/** A search that continues after a failure. Times are CPU seconds. */
export interface SearchRequest {
  readonly flags: readonly string[];
  readonly duration: number;
  /** The time until which the search goes on if it has found nothing. */
  readonly limit: number;
}

/** The number of failures after which a rate is precise enough. */
const ENOUGH_FAILURES = 20;

const load = (path: string) =>
  import(pathToFileURL(`${Deno.args[0]}/${path}`).href);

const { timedSearch } = await load("dev/bench/fuzzing/timed_search.ts");
const fuzzer = await load("workbench/search/api/fuzz.ts");
const { linesOf } = await load("workbench/common/api/mod.ts");
const respond = console.log;

async function search(
  { flags, duration, limit }: SearchRequest,
): Promise<Sample> {
  const space = fuzzer.parseSearchSpace(flags);
  let failures = 0;
  let seconds = 0;
  for await (const result of timedSearch(space, limit)) {
    seconds = result.seconds;
    if (seconds <= limit && fuzzer.isFailure(result.verdict)) failures++;
    if (failures >= (seconds < duration ? ENOUGH_FAILURES : 1)) break;
  }
  return { failures, seconds };
}

respond("ready");
for await (const line of linesOf(process.stdin)) {
  respond(JSON.stringify(await search(JSON.parse(line))));
}
Deno.exit();
