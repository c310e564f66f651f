/**
 * Finds the options that can have no effect in a run.
 *
 * @module
 */
import { type RunOptions } from "./run_options.ts";
import { isModulePath } from "../base/user_file.ts";
import { type Requirement } from "./option.ts";
import { argumentsOf, OPTION_ROWS } from "./rows.ts";

interface Condition {
  /** The flags that meet the requirement. */
  readonly remedy: string;
  /** Returns false only if the run certainly lacks what is required. */
  mayBeMet(run: RunOptions): boolean;
}

const isScripted = ({ faultScript, schedule }: RunOptions): boolean =>
  (faultScript ?? schedule) !== undefined;

const disk: Condition = {
  remedy: "--disk",
  mayBeMet: ({ disk, args }) =>
    disk || args.some((word) => word.startsWith("--data-dir")),
};

const CONDITIONS: Readonly<Record<Requirement, Condition>> = {
  disk,
  // Unlike a disk, files need not survive a kill. WebAssembly always has them.
  files: disk,
  latency: {
    remedy: "a --latency above 0",
    mayBeMet: ({ latencyMs, latencyDist }) =>
      latencyMs > 0 || isModulePath(latencyDist),
  },
  nemesis: {
    remedy: "--nemesis",
    mayBeMet: ({ nemesis }) => nemesis.length > 0,
  },
  faults: {
    remedy: "--nemesis",
    mayBeMet: (run) => run.nemesis.length > 0 || isScripted(run),
  },
  kills: {
    remedy: "--nemesis kill",
    mayBeMet: (run) =>
      isScripted(run) ||
      run.nemesis.some((name) => name === "kill" || isModulePath(name)),
  },
};

/** The requirements that a command or a host meets, whatever the options are. */
type Provided = Readonly<Partial<Record<Requirement, boolean>>>;

/** Returns a note for each option that is set, but can have no effect. */
export function idleOptionNotes(
  run: RunOptions,
  provided: Provided = {},
): string[] {
  return OPTION_ROWS.flatMap((row) => {
    const remedies = (row.requires ?? [])
      .filter((name) => !provided[name] && !CONDITIONS[name].mayBeMet(run))
      .map((name) => CONDITIONS[name].remedy);
    const [flag] = argumentsOf(row, run[row.key]);
    return flag === undefined || remedies.length === 0
      ? []
      : [`${flag} has no effect without ${remedies.join(" and ")}.`];
  });
}
