/**
 * Creates an exercise project from a template.
 *
 * @module
 */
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
  for (const [name, text] of files) {
    const path = join(root, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { mode: projectFileMode(text), flag: "wx" });
  }
  return Project.initialize(root, language);
}
