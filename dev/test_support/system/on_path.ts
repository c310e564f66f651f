/** Finds optional programs that some tests need. */
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";
import { withExe } from "@glomers/common/platform";

/** Returns the path of a program, or undefined if it is not on PATH. */
export const onPath = (name: string): string | undefined =>
  (Deno.env.get("PATH") ?? "").split(delimiter)
    .map((folder) => join(folder, withExe(name)))
    .find((path) => existsSync(path));
