/**
 * Decides whether two result files are shards of the same search.
 *
 * @module
 */
import { relative } from "node:path";
import { OPTION_ROWS } from "@glomers/cluster/options";
import { type Origin } from "./origin.ts";
import { lacksSchedule, type TallyFile } from "./tally.ts";

/**
 * The default values to assume for flags that did not exist yet when a result
 * file was written.
 */
const DEFAULTS: readonly (readonly [setting: string, value: unknown])[] =
  OPTION_ROWS.map(({ storedName, flag }) => [storedName, flag.default]);

/**
 * Describes the first difference in the settings or input files of two shards,
 * or returns undefined if they match.
 */
export function differenceBetween(
  a: TallyFile,
  b: TallyFile,
): string | undefined {
  if (a.origin === undefined || b.origin === undefined) {
    return differentSetting(settingsOf(a), settingsOf(b));
  }
  return differentSetting(settingsOf(a, a.origin), settingsOf(b, b.origin)) ??
    differentInput(a.origin, b.origin);
}

/**
 * Returns each setting of a search as JSON. If an origin is given, the paths of
 * input files are replaced by placeholders, because {@linkcode differentInput}
 * compares those files separately.
 */
function settingsOf(
  { search, shard }: TallyFile,
  origin?: Origin,
): Map<string, string> {
  const { run, ...others } = search;
  const settings = new Map<string, unknown>([
    ...DEFAULTS,
    ...Object.entries(others),
    ...Object.entries(run ?? {}),
    ["shards", shard.count],
  ]);
  if (lacksSchedule(search)) settings.set("nemesisSchedule", "random");
  if (origin !== undefined) settings.delete("program");
  const hidePaths = (_key: string, value: unknown): unknown => {
    const index = origin?.inputs.findIndex(({ path }) => path === value) ?? -1;
    return index < 0 ? value : `file ${index + 1}`;
  };
  return new Map(
    [...settings].map(([name, value]) => [
      name,
      JSON.stringify(value, hidePaths),
    ]),
  );
}

function differentSetting(
  a: ReadonlyMap<string, string>,
  b: ReadonlyMap<string, string>,
): string | undefined {
  const name = [...a.keys(), ...b.keys()]
    .find((key) => a.get(key) !== b.get(key));
  if (name === undefined) return undefined;
  return `"${name}" is ${a.get(name) ?? "not set"} in the first and ` +
    `${b.get(name) ?? "not set"} in the second`;
}

/**
 * Describes the first input file that differs between two shards. Two inputs
 * match if they have the same contents and the same path, either absolute or
 * relative to the shard's working directory. The paths must match because
 * identical files in different folders may import different modules.
 */
function differentInput(a: Origin, b: Origin): string | undefined {
  if (a.inputs.length !== b.inputs.length) return "they read different files";
  for (const [index, first] of a.inputs.entries()) {
    const second = b.inputs[index];
    const firstName = relative(a.folder, first.path) || ".";
    const secondName = relative(b.folder, second.path) || ".";
    if (first.path !== second.path && firstName !== secondName) {
      return `the first used ${firstName} and the second used ${secondName}`;
    }
    if (first.digest !== second.digest) {
      return `the contents of ${firstName} differ`;
    }
  }
  return undefined;
}
