/**
 * Composes the command that builds a native executable from the source of a
 * WebAssembly program.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import { readdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import process from "node:process";
import { pathArgument, quoted } from "@glomers/flags";
import { displayPath } from "@glomers/cluster/options";
import {
  cargoBinaryArguments,
  isInCargoProject,
} from "../../build/cargo_binaries.ts";
import { isFile } from "@glomers/cluster/search-path";

/** The name of the executable, unless the build tool chooses a name. */
export const EXECUTABLE = "my_node";

/** A shell command, and the absolute path of the executable that it builds. */
export interface NativeBuild {
  readonly command: string;
  readonly executable: string;
}

/**
 * Returns the native build of a source file or project folder. Returns
 * undefined for a `.wasm` module.
 */
export function nativeBuildOf(source: string): NativeBuild | undefined {
  const name = basename(source);
  const stats = statSync(source, { throwIfNoEntry: false });
  if (stats === undefined) return undefined;
  const isFolder = stats.isDirectory();
  if (!isFolder && ["go.mod", "Cargo.toml"].includes(name)) {
    return nativeBuildOf(dirname(source));
  }
  const folder = isFolder ? source : dirname(source);
  const executable = join(folder, EXECUTABLE);
  const buildWith = (...words: string[]): NativeBuild => ({
    command: quoted(words),
    executable,
  });
  const go = ["go", "build", "-C", displayPath(folder), "-o", EXECUTABLE];
  if (isFolder) {
    if (isFile(join(folder, "Cargo.toml"))) return cargoBuildOf(source, folder);
    const isGo = readdirSync(folder).some((file) => file.endsWith(".go"));
    return isGo
      ? buildWith(...go, ".")
      : nativeBuildOf(join(folder, "main.rs"));
  }
  const files = ["-o", displayPath(executable), displayPath(source)];
  if (name.endsWith(".go")) return buildWith(...go, pathArgument(name));
  if (name.endsWith(".c")) return buildWith("cc", "-O2", "-pthread", ...files);
  if (!name.endsWith(".rs")) return undefined;
  if (isInCargoProject(source, process.env)) {
    return cargoBuildOf(source, folder);
  }
  const rustc = ["rustc", "--edition", "2021", "--crate-name", "node", "-O"];
  return buildWith(...rustc, ...files);
}

/**
 * Returns the build of a Cargo binary, or undefined if Cargo cannot read it.
 */
function cargoBuildOf(source: string, folder: string): NativeBuild | undefined {
  const selection = cargoBinaryArguments(source, process.env);
  const kindIndex = selection.findIndex((word) =>
    /^--(bin|example)$/.test(word)
  );
  const { status, stdout } = spawnSync(
    "cargo",
    ["locate-project", "--workspace", "--message-format", "plain"],
    { cwd: folder, encoding: "utf8" },
  );
  if (status !== 0 || kindIndex < 0) return undefined;
  const [kind, name] = selection.slice(kindIndex);
  const manifest = stdout.trim();
  // Name the output folder, because Cargo's configuration may move it.
  const target = join(dirname(manifest), "target");
  const output = kind === "--example" ? "release/examples" : "release";
  return {
    command: quoted([
      "cargo",
      "build",
      "--release",
      "--manifest-path",
      displayPath(manifest),
      "--target-dir",
      displayPath(target),
      ...selection,
    ]),
    executable: join(target, output, name),
  };
}
