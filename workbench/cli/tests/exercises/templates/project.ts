/**
 * Creates temporary projects from the templates of the traced languages.
 *
 * @module
 */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { join } from "node:path";
import process from "node:process";
import { fileURLToPath } from "node:url";
import { buildNode } from "../../../project/build_node.ts";
import { createProject } from "../../../project/create_project.ts";
import { type Language } from "../../../project/languages.ts";
import { type Project } from "../../../project/project.ts";

const GO_LIBRARY = "github.com/jepsen-io/maelstrom/demo/go";

/** Returns the absolute path of a file in this folder. */
export const fixture = (name: string): string =>
  fileURLToPath(new URL(name, import.meta.url));

/** A new project, which is deleted on disposal. */
export class TemporaryProject implements Disposable {
  readonly root: string = Deno.makeTempDirSync({ prefix: "template-" });
  readonly #project: Project;

  constructor(language: Language) {
    this.#project = createProject(this.root, language);
    if (language.id === "go") this.#avoidDownloadOfGoLibrary();
  }

  /** Builds an exercise's program from the starter or from the given source. */
  async build(exercise: string, source?: string): Promise<string> {
    if (source !== undefined) {
      Deno.writeTextFileSync(this.#sourcePath(exercise), source);
    }
    const { signal } = new AbortController();
    const program = await buildNode(this.#project, exercise, signal);
    assert.ok(program, `the build of ${exercise} failed`);
    return program;
  }

  readSource(exercise: string): string {
    return Deno.readTextFileSync(this.#sourcePath(exercise));
  }

  [Symbol.dispose](): void {
    Deno.removeSync(this.root, { recursive: true });
  }

  #sourcePath(exercise: string): string {
    return join(this.root, this.#project.language.source(exercise));
  }

  /**
   * Substitutes a test double unless the library is in Go's module cache. To
   * test with the real library, run `go mod download` in the template first.
   */
  #avoidDownloadOfGoLibrary(): void {
    const options = { cwd: this.root, env: { ...process.env, GOPROXY: "off" } };
    if (spawnSync("go", ["mod", "download"], options).status === 0) return;
    console.warn(`${GO_LIBRARY} is not cached, so a test double replaces it.`);
    const replacement = `${GO_LIBRARY}=${fixture("go_library_double")}`;
    execFileSync("go", ["mod", "edit", "-replace", replacement], options);
  }
}
