/** Tests the choice of a binary in Cargo packages and workspaces. */
import assert from "node:assert/strict";
import { basename, join } from "node:path";
import { buildProgram } from "../../build/build_program.ts";
import { folderWith } from "@glomers/test-support/system";
import { needs } from "@glomers/test-support";

const NEEDS_RUST = needs("cargo", "rustc-wasi", "slow");

const manifest = (name: string, rest = "") =>
  `[package]\nname = "${name}"\nversion = "0.1.0"\nedition = "2021"\n${rest}`;

/** Returns a program that builds only if it is linked with a library. */
const linkedWith = (library: string) => `fn main() { ${library}::serve() }`;
const LIBRARY = "pub fn serve() {}";

/** Builds a program and returns the file name of its module. */
function moduleName(folder: string, program: string): string {
  using built = buildProgram(join(folder, program));
  return basename(built.path);
}

Deno.test("cargo: a path selects one binary of a package", NEEDS_RUST, () => {
  using folder = folderWith({
    "Cargo.toml": manifest(
      "nodes",
      '[features]\nextra = []\n[[bin]]\nname = "custom"\n' +
        'path = "other/place.rs"\nrequired-features = ["extra"]\n',
    ),
    "src/lib.rs": LIBRARY,
    "src/bin/echo.rs": linkedWith("nodes"),
    "src/bin/kafka/main.rs": linkedWith("nodes"),
    "src/bin/broken.rs": "fn main() { missing() }",
    "other/place.rs": linkedWith("nodes"),
    "examples/demo.rs": linkedWith("nodes"),
    "scratch/alone.rs": "fn main() {}",
  });
  for (
    const [program, module] of [
      ["src/bin/echo.rs", "echo.wasm"],
      ["src/bin/kafka", "kafka.wasm"],
      ["other/place.rs", "custom.wasm"],
      ["examples/demo.rs", "demo.wasm"],
      ["scratch/alone.rs", "node.wasm"],
    ]
  ) assert.equal(moduleName(folder.path, program), module);
  for (const program of [".", "src/lib.rs"]) {
    assert.throws(
      () => moduleName(folder.path, program),
      /Choose one of these: .*src\/bin\/echo\.rs/,
    );
  }
});

Deno.test("cargo: a path selects one member of a workspace", NEEDS_RUST, () => {
  const dependency = '[dependencies]\nshared = { path = "../shared" }\n';
  using folder = folderWith({
    "Cargo.toml": '[workspace]\nmembers = ["shared", "echo", "txn"]\n',
    "shared/Cargo.toml": manifest("shared"),
    "shared/src/lib.rs": LIBRARY,
    "echo/Cargo.toml": manifest("echo", dependency),
    "echo/src/main.rs": linkedWith("shared"),
    "txn/Cargo.toml": manifest("txn", `default-run = "b"\n${dependency}`),
    "txn/src/bin/a.rs": linkedWith("shared"),
    "txn/src/bin/b.rs": linkedWith("shared"),
  });
  assert.equal(moduleName(folder.path, "echo"), "echo.wasm");
  assert.equal(moduleName(folder.path, "echo/src/main.rs"), "echo.wasm");
  assert.equal(moduleName(folder.path, "txn"), "b.wasm");
  assert.throws(
    () => moduleName(folder.path, "."),
    /Choose one of these: \S*echo\/src\/main\.rs, \S*a\.rs, \S*b\.rs$/,
  );
});

Deno.test("cargo: a library alone is not a program", NEEDS_RUST, () => {
  using folder = folderWith({
    "Cargo.toml": manifest("nodes"),
    "src/lib.rs": LIBRARY,
  });
  assert.throws(() => moduleName(folder.path, "."), /has no binary/);
});
