/** Finds optional programs that some tests need. */
import { existsSync } from "node:fs";

/** Returns the path of a program, or undefined if it is not on PATH. */
export const onPath = (name: string): string | undefined =>
  (Deno.env.get("PATH") ?? "").split(":")
    .map((folder) => `${folder}/${name}`)
    .find((path) => existsSync(path));
