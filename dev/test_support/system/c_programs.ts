/**
 * Compiles the C programs with which the tracer's system calls are tested.
 *
 * @module
 */
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { onPath } from "./on_path.ts";
import { TRIES_ALL } from "../tries.ts";

let folder: string | undefined;

/** Compiles `nodes/traced/NAME.c` once, and returns the executable. */
export function compiled(name: string): string {
  if (folder === undefined) {
    const created = Deno.realPathSync(Deno.makeTempDirSync());
    addEventListener(
      "unload",
      () => Deno.removeSync(created, { recursive: true }),
    );
    folder = created;
  }
  const executable = join(folder, name);
  if (existsSync(executable)) return executable;
  const source = fileURLToPath(
    new URL(`../nodes/traced/${name}.c`, import.meta.url),
  );
  const { status, stderr } = spawnSync(
    "cc",
    ["-pthread", "-o", executable, source, "-lrt"],
    { encoding: "utf8" },
  );
  assert.equal(status, 0, stderr);
  return executable;
}

function reasonToSkip(isSlow: boolean): string | undefined {
  if (Deno.build.os !== "linux" || Deno.build.arch !== "x86_64") {
    return "the tracer requires Linux on x86-64";
  }
  if (onPath("cc") === undefined) return "no C compiler is on PATH";
  return isSlow && !TRIES_ALL ? "set TRIES=all to run it" : undefined;
}

/** Registers a test that traces a C program, or skips it with a reason. */
export function testWithC(
  name: string,
  fn: () => Promise<void>,
  { isSlow = false } = {},
): void {
  const reason = reasonToSkip(isSlow);
  Deno.test({
    name: reason === undefined ? name : `${name} (skipped: ${reason})`,
    ignore: reason !== undefined,
    fn,
  });
}
