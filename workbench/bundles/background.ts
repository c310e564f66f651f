/**
 * Builds a bundle in another process, so that a server keeps responding.
 *
 * @module
 */
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { bundle, type BundleEntry, isBundled } from "./bundle.ts";
import { INSTALLATION } from "@glomers/bundles/installation";
import { LOCK_FLAGS } from "./lock.ts";

/** Returns the same code as {@linkcode bundle}, without blocking for a build. */
export async function bundleInBackground(entry: BundleEntry): Promise<string> {
  if (isBundled(entry)) return bundle(entry);
  const script = `const { bundle } = await import("@glomers/bundles");
    console.log(bundle("${entry}"));`;
  const { stdout } = await promisify(execFile)(
    Deno.execPath(),
    ["eval", "--quiet", ...LOCK_FLAGS, script],
    { cwd: INSTALLATION, maxBuffer: Infinity },
  );
  return stdout;
}
