/**
 * The inputs that the two kinds of search share.
 *
 * @module
 */
import { type SeedPool, type SeedPoolOptions } from "@glomers/search/pool";
import { type FuzzOptions } from "./options.ts";

/** The options of a search, and the means to run it. */
export interface SearchContext {
  readonly options: FuzzOptions;
  /** The command line, without the name of the command. */
  readonly args: readonly string[];
  /** How to rebuild a project's node, because a replay does not. */
  readonly rebuild?: string;
  readonly signal: AbortSignal;
  readonly openPool: (overrides?: Partial<SeedPoolOptions>) => SeedPool;
}
