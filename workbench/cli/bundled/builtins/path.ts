/**
 * Replaces `node:path`.
 *
 * @module
 */
import * as pathe from "pathe";
import { forwarded } from "./on_demand.ts";

export const sep: string = Deno.build.os === "windows" ? "\\" : "/";
export const delimiter: string = Deno.build.os === "windows" ? ";" : ":";
export const dirname = forwarded("node:path", "dirname");
export const join = forwarded("node:path", "join");

/**
 * Matches the paths on which pathe may differ from `node:path`. It treats
 * backslashes and drive letters as Windows does, on every system.
 */
const WINDOWS_SYNTAX = /[\\:]/;

const arePlain = (paths: readonly string[]): boolean =>
  ![Deno.cwd(), ...paths].some((path) => WINDOWS_SYNTAX.test(path));

export function basename(path: string, suffix?: string): string {
  if (suffix === undefined && !WINDOWS_SYNTAX.test(path)) {
    return pathe.basename(path);
  }
  return forwarded<string>("node:path", "basename")(path, suffix);
}

export function resolve(...paths: string[]): string {
  if (arePlain(paths)) return pathe.resolve(Deno.cwd(), ...paths);
  return forwarded<string>("node:path", "resolve")(...paths);
}

export function relative(from: string, to: string): string {
  if (arePlain([from, to])) return pathe.relative(resolve(from), resolve(to));
  return forwarded<string>("node:path", "relative")(from, to);
}
