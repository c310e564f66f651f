/**
 * Performs sweeps for the tools that generate the docs.
 *
 * @module
 */
import { measureSweep, parseSweepOptions } from "@glomers/cli/commands";
import { RunError } from "@glomers/common";
import { type Sweep } from "@glomers/search/sweep";

/** A signal, and the flags of `sweep` that a tool passes on. */
export interface SweepSettings {
  readonly signal: AbortSignal;
  readonly seed?: string;
  readonly seeds?: number;
  readonly jobs?: number;
}

/** @throws if the sweep is incomplete, so that no page is written from it */
export async function sweepWith(
  flags: string,
  { signal, ...settings }: SweepSettings,
): Promise<Sweep> {
  const words = Object.entries(settings)
    .flatMap(([name, value]) =>
      value === undefined ? [] : `--${name}=${value}`
    );
  const options = parseSweepOptions([...words, ...flags.split(" ")]);
  const sweep = await measureSweep(options, signal);
  signal.throwIfAborted();
  const aborted = sweep.rows.flatMap(({ runs }) => runs).find((run) =>
    run.isAborted
  );
  if (aborted) throw new RunError(`${aborted.replay}\n${aborted.finding}`);
  return sweep;
}
