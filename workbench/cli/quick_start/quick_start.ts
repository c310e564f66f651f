/**
 * Runs `check` from a cached bundle. Loading the command's several hundred
 * modules one by one takes longer than checking 100,000 operations.
 *
 * The bundle is only a cache. It is used only while all its sources are
 * unchanged, and the command runs from source whenever it is unavailable. This
 * module must load quickly, so it imports no `node:` module and no package.
 *
 * @module
 */
import {
  cacheFolders,
  findBundle,
  type Manifest,
} from "@glomers/bundles/manifest";
import { CHECK_BUNDLE } from "./key.ts";
import { loadOrExit } from "./load.ts";

/**
 * The environment variable that makes `check` run from source, which gives
 * readable stack traces and profiles.
 */
const FROM_SOURCE = "GLOMERS_NO_BUNDLE";

/**
 * Runs the command and ends the process, if the command is a `check` that the
 * bundle can run. Otherwise it returns, and the caller must run the command.
 */
export async function tryQuickStart(args: readonly string[]): Promise<void> {
  const [name, ...rest] = args[0] === "workbench" ? args.slice(1) : args;
  if (name !== "check" || import.meta.dirname === undefined) return;
  if (Deno.env.get(FROM_SOURCE)) return;
  const root = import.meta.dirname.slice(
    0,
    -"workbench/cli/quick_start".length,
  );
  const folders = cacheFolders(root);
  const { script } = findBundle(CHECK_BUNDLE, folders) ??
    await build(folders) ?? {};
  if (script === undefined) return;
  const url = `file://${script.split("/").map(encodeURIComponent).join("/")}`;
  // Another process may have deleted the bundle since the manifest was read.
  const entry: typeof import("./entry.ts") | undefined = await import(url)
    .catch(() => undefined);
  await entry?.tryCheck(rest);
}

async function build(
  folders: readonly string[],
): Promise<Manifest | undefined> {
  const { checkRecipe } = await loadOrExit<typeof import("./build.ts")>(
    import.meta.resolve("./build.ts"),
  );
  const { cachedBundle } = await loadOrExit<
    typeof import("@glomers/bundles")
  >(import.meta.resolve("@glomers/bundles"));
  return cachedBundle(checkRecipe(), folders);
}
