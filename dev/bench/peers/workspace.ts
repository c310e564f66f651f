/**
 * Provides a temporary folder for the inputs of a benchmark area.
 *
 * @module
 */
import { join } from "node:path";
import { type Row } from "../row.ts";
import { check, type HistoryFile } from "./commands.ts";
import { writeHistory } from "./inputs/files.ts";
import { type Input } from "./inputs/histories.ts";
import { hasGnuTime, measure } from "./measure.ts";

/** A temporary folder for histories and executables. */
export class Workspace {
  readonly folder: string = Deno.makeTempDirSync({ prefix: "glomers-bench-" });
  #files = 0;

  /** Generates a history and writes it to a new file. */
  write(input: Input, format: "jsonl" | "edn" = "jsonl"): HistoryFile {
    const path = join(this.folder, `${this.#files++}.${format}`);
    writeHistory(path, input.events());
    return { ...input, path };
  }
}

const READ = { process: 0, f: "read", value: [0, null] };

/** A history of a single read, because one without a read has no verdict. */
export const ONE_OPERATION: Input = {
  model: "cas-register",
  events: () => [
    { ...READ, index: 0, time: 0, type: "invoke" },
    { ...READ, index: 1, time: 1, type: "ok" },
  ],
};

/**
 * Runs the benchmarks of an area in a new workspace, and then deletes the
 * workspace. Without GNU time, it prints a message and returns no rows.
 */
export function* inWorkspace(
  rows: (workspace: Workspace) => Iterable<Row>,
): Generator<Row> {
  if (!hasGnuTime()) {
    console.error("Skipping this area, which requires GNU time on PATH.");
    return;
  }
  const workspace = new Workspace();
  try {
    // Fill Deno's caches, so that no measurement includes a download.
    measure(check(workspace.write(ONE_OPERATION)));
    yield* rows(workspace);
  } finally {
    Deno.removeSync(workspace.folder, { recursive: true });
  }
}
