/**
 * Loads the converter that `--convert` names.
 *
 * @module
 */
import { resolve } from "node:path";
import { type Converter } from "@glomers/checkers/files";

/**
 * Imports a converter. Its errors gain the position in the converter's file.
 *
 * @throws {RunError} if the file cannot be used
 */
export async function loadConverter(file: string): Promise<Converter> {
  const { loadUserModule } = await import("@glomers/cluster/user-modules");
  const { pathToFileURL } = await import("node:url");
  const path = resolve(file);
  const convert = await loadUserModule(path, {
    flag: "convert",
    kind: "function",
    example: "`export default (record) => ({ process, f, ... })`; " +
      "--print-converter prints a starter",
    is: (value): value is Converter => typeof value === "function",
  });
  return (record, origin) => {
    try {
      return convert(record, origin);
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      const frame = error.stack?.split("\n")
        .find((line) =>
          line.includes(path) || line.includes(pathToFileURL(path).href)
        );
      const [position] = /:\d+:\d+(?=\)?$)/.exec(frame ?? "") ?? [];
      if (position !== undefined) error.message += ` (at ${file}${position})`;
      throw error;
    }
  };
}
