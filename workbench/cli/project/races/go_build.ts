/**
 * Builds a Go node with pauses and the race detector. The changed files are an
 * overlay, so Go finds everything else as it does in the ordinary build.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import process from "node:process";
import { EXPECTS_C_COMPILER } from "@glomers/common/platform";
import { UnsupportedError } from "@glomers/cluster/errors";
import {
  type RaceProgram,
  type RaceRequest,
  readSource,
  runTool,
} from "./race_build.ts";

/** The time for which a program is tried with its detector, in ms. */
const PROBE_TIMEOUT = 500;

const NO_DETECTOR = "Data races were not checked. " +
  "To get Go's race detector, install a C compiler such as gcc and set CGO_ENABLED=1. " +
  "See https://go.dev/doc/articles/race_detector for the supported systems.";

/** Builds an executable, because WebAssembly has no race detector. */
export async function buildGoForRaces(
  request: RaceRequest,
): Promise<RaceProgram> {
  const { unit: source } = request;
  const name = basename(request.program);
  const tools = join(dirname(request.program), ".races");
  const program = join(tools, "bin", name);
  const folder = join(tools, "overlays", name);
  mkdirSync(folder, { recursive: true });
  for (const file of ["insert_pauses.go", "pauses.go"]) {
    writeFileSync(join(tools, file), readSource(file));
  }
  const inserter = join(tools, "insert_pauses.go");
  await runTool(request, ["go", "run", inserter, folder, source]);
  const build = (...flags: string[]): Promise<string> =>
    runTool(request, [
      "go",
      "build",
      ...flags,
      "-buildvcs=false",
      // Reports need no data for debuggers, which is slow to link.
      "-ldflags=-w",
      `-overlay=${join(folder, "overlay.json")}`,
      `-o=${program}`,
      source,
      // A list of files must include the one that the overlay adds.
      ...source.endsWith(".go") ? ["./glomers_pauses.go"] : [],
    ]);
  try {
    await build("-race");
    probeDetector(program);
    return { program, hasDetector: true };
  } catch (error) {
    if (!(error instanceof UnsupportedError)) throw error;
    await build();
    return EXPECTS_C_COMPILER
      ? { program, warning: `${NO_DETECTOR}\n${error.message}` }
      : { program, warning: NO_DETECTOR, isExcused: true };
  }
}

/** Throws an `UnsupportedError` if the detector cannot start on this kernel. */
function probeDetector(program: string): void {
  const { stderr } = spawnSync(program, {
    input: "",
    encoding: "utf8",
    env: { ...process.env, GORACE: "atexit_sleep_ms=0" },
    timeout: PROBE_TIMEOUT,
    killSignal: "SIGKILL",
  });
  const failure = /.*ThreadSanitizer.*/.exec(stderr);
  if (failure !== null) throw new UnsupportedError(failure[0]);
}
