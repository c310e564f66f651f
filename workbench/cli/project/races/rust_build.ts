/**
 * Builds a Rust node with pauses. The compiler redirects atomic operations to
 * `pauses.rs`, so Cargo builds the project's own files, unchanged.
 *
 * @module
 */
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  type RaceProgram,
  type RaceRequest,
  readSource,
  runTool,
} from "./race_build.ts";

/**
 * The script through which Cargo calls rustc. Unlike RUSTFLAGS, it keeps the
 * project's own flags. Build scripts and macros are compiled without `--target`.
 */
const WRAPPER = `#!/bin/sh
case " $* " in
*" --target "*)
  exec "$@" -Cpasses=tsan \\
    -Cllvm-args=-tsan-instrument-func-entry-exit=0 \\
    -Cllvm-args=-tsan-instrument-memintrinsics=0 \\
    -Clink-arg="\${0%/*}/pauses.o"
esac
exec "$@"
`;

/** Builds an executable, or a WebAssembly module if the request has one. */
export async function buildRustForRaces(
  request: RaceRequest,
): Promise<RaceProgram> {
  const { folder: root, unit, wasi } = request;
  const version = await runTool(request, ["rustc", "-vV"]);
  const target = wasi?.target ?? /^host: (.*)/m.exec(version)![1];
  const pauses = readSource("pauses.rs");
  // Cargo does not notice when the wrapper or the pauses change.
  const hash = createHash("sha256")
    .update(version + target + WRAPPER + pauses)
    .digest("hex").slice(0, 8);
  // Release abb4aac6 deletes generated sources below `target/races`.
  const folder = join(root, "target/paused", hash);
  const wrapper = join(folder, "wrapper");
  if (!existsSync(wrapper)) {
    mkdirSync(folder, { recursive: true });
    const source = join(folder, "pauses.rs");
    writeFileSync(source, pauses);
    await runTool(request, [
      "rustc",
      "-O",
      "--edition=2024",
      "--crate-type=lib",
      "--emit=obj",
      `--target=${target}`,
      `--out-dir=${folder}`,
      source,
    ]);
    writeFileSync(wrapper, WRAPPER, { mode: 0o755 });
  }
  const env = {
    RUSTC_WRAPPER: wrapper,
    CARGO_TARGET_DIR: folder,
    CARGO_BUILD_BUILD_DIR: folder,
    // Optimizing would take longer than the run.
    CARGO_PROFILE_RELEASE_OPT_LEVEL: "0",
    // The pauses need parts of the standard library that LTO would hide.
    CARGO_PROFILE_RELEASE_LTO: "off",
  };
  if (wasi !== undefined) {
    return { program: wasi.build(join(folder, `${unit}.wasm`), env) };
  }
  await runTool(request, [
    "cargo",
    "build",
    "--release",
    "--workspace",
    `--target=${target}`,
    `--bin=${unit}`,
  ], env);
  return { program: join(folder, target, "release", unit) };
}
