/**
 * Creates an exercise project from a template.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { projectFileMode } from "@glomers/exercises";
import { projectTemplate } from "@glomers/bundles/project-template";
import { type Language } from "./languages.ts";
import { Project } from "./project.ts";
import { formatWorkflow, WORKFLOW_FILE } from "./workflow.ts";

/**
 * Writes the files of a new project into a folder, which may not exist yet.
 *
 * @throws {Error} instead of overwriting a file
 */
export function createProject(root: string, language: Language): Project {
  const files = projectTemplate(language.id);
  files.set(WORKFLOW_FILE, formatWorkflow(language));
  const module = files.get("go.mod");
  if (module !== undefined && hasSharedLoopVariables()) {
    files.set("go.mod", module.replace("go 1.22", "go 1.21"));
  }
  for (const [name, text] of files) {
    const path = join(root, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { mode: projectFileMode(text), flag: "wx" });
  }
  return Project.initialize(root, language);
}

/** Checks for a Go before 1.22, which would refuse the template's `go.mod`. */
function hasSharedLoopVariables(): boolean {
  // In a module, Go might switch to the toolchain that the module requires.
  const { stdout } = spawnSync("go", ["version"], {
    cwd: "/",
    encoding: "utf8",
  });
  return Number(/\bgo1\.(\d+)/.exec(stdout)?.[1]) < 22;
}
