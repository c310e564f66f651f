/** Detects the compilers that can build for WASI. */
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { onPath } from "./on_path.ts";
import { TRIES_ALL } from "../tries.ts";

/** The reason why tests of a language are skipped, or undefined if they run. */
type SkipReason = string | undefined;

export function goSkipReason(): SkipReason {
  if (onPath("go") === undefined) return "Go is not installed";
  // Go compiles its standard library on first use, which takes half a minute.
  return TRIES_ALL ? undefined : "set TRIES=all to build Go programs";
}

export function rustSkipReason(): SkipReason {
  if (onPath("rustc") === undefined) return "Rust is not installed";
  const { status, stdout } = spawnSync(
    "rustc",
    ["--print", "target-libdir", "--target", "wasm32-wasip1"],
    { encoding: "utf8" },
  );
  return status === 0 && existsSync(stdout.trim())
    ? undefined
    : "run rustup target add wasm32-wasip1";
}

/** Registers a test. The name of a skipped test includes the reason. */
export function testUnless(
  reason: SkipReason,
  name: string,
  fn: (t: Deno.TestContext) => void | Promise<void>,
): void {
  Deno.test({
    name: reason === undefined ? name : `${name} (skipped: ${reason})`,
    ignore: reason !== undefined,
    fn,
  });
}
