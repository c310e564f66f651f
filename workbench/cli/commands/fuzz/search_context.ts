/**
 * The inputs that the two kinds of search share.
 *
 * @module
 */
import { type SeedPoolOptions } from "@glomers/search/pool";
import { type SeedRunner } from "@glomers/search";
import { type FuzzOptions } from "./options.ts";

/** The options of a search, and the means to run it. */
export interface SearchContext {
  readonly options: FuzzOptions;
  /** The command line, without the name of the command. */
  readonly args: readonly string[];
  readonly signal: AbortSignal;
  /** Opens a pool of workers for the program. */
  openPool(overrides?: Partial<SeedPoolOptions>): SeedRunner & AsyncDisposable;
}
