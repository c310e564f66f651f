/**
 * Converts between the field names of `RunOptions`, which include their units,
 * and the released names that users see. Conversions keep the order of fields.
 *
 * @module
 */
import { type RunOptions } from "./run_options.ts";

type NameTable = Readonly<Record<string, string>>;

/** The camel-case name of each option's flag, where the two differ. */
const FLAG_NAMES = {
  timeLimitSeconds: "timeLimit",
  nemesisIntervalSeconds: "nemesisInterval",
  recoversWithinSeconds: "recoversWithin",
  failoverWithinSeconds: "failoverWithin",
  latencyMs: "latency",
  clockSkewMs: "clockSkew",
  diskLatencyMs: "diskLatency",
} as const satisfies Partial<Record<keyof RunOptions, string>>;

/** The names in files, which keep the former name of `--fault-script`. */
const STORED_NAMES = { ...FLAG_NAMES, faultScript: "scriptOfFaults" } as const;

type Inverse<N extends NameTable> = { [K in keyof N & string as N[K]]: K };

type Renamed<T, N extends NameTable> = {
  [K in keyof T as K extends keyof N ? N[K] : K]: T[K];
};

/** A function that copies an object, and renames the fields that `N` lists. */
type Renamer<N extends NameTable> = <T extends object>(
  fields: T,
) => Renamed<T, N>;

const invert = <N extends NameTable>(table: N): Inverse<N> =>
  Object.fromEntries(Object.entries(table).map((pair) => pair.toReversed()));

const nameIn = (table: NameTable, name: string): string =>
  Object.hasOwn(table, name) ? table[name] : name;

function renamer<N extends NameTable>(table: N): Renamer<N> {
  return <T extends object>(fields: T) =>
    Object.fromEntries(
      Object.entries(fields).map(([key, value]) => [nameIn(table, key), value]),
    ) as Renamed<T, N>;
}

/** Names options after their flags, as commands and workloads require. */
export const withFlagNames: Renamer<typeof FLAG_NAMES> = renamer(FLAG_NAMES);

/** Converts the parsed values of flags to options. */
export const fromFlagNames: Renamer<Inverse<typeof FLAG_NAMES>> = renamer(
  invert(FLAG_NAMES),
);

/** Returns the option that a flag sets, given the flag's name in camel case. */
export const optionNameOf = (flag: string): string =>
  nameIn(invert(FLAG_NAMES), flag);

/**
 * Returns options with the field names that all releases use in stored runs,
 * saved failures and the result files of shards.
 */
export const withStoredNames: Renamer<typeof STORED_NAMES> = renamer(
  STORED_NAMES,
);

/** Reverses {@linkcode withStoredNames}. */
export const fromStoredNames: Renamer<Inverse<typeof STORED_NAMES>> = renamer(
  invert(STORED_NAMES),
);
