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
import { TESTING_URL } from "./testing_import.ts";

const ECHO_TEST = `import { fuzz } from "glomers/testing";

const program = new URL("./echo.ts", import.meta.url);

// This test fails until you have solved stage 1.
Deno.test("echo returns each value, also after a restart", async () => {
  await fuzz(program, { workload: "echo", nemesis: ["kill"], runs: 20 });
});
`;

/**
 * Writes the files of a new project into a folder, which may not exist yet.
 *
 * @throws {Error} instead of overwriting a file
 */
export function createProject(root: string, language: Language): Project {
  const files = projectTemplate(language.id);
  files.set(WORKFLOW_FILE, formatWorkflow(language));
  if (language.id === "typescript") addTest(files);
  for (const [name, text] of files) {
    const path = join(root, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { mode: projectFileMode(text), flag: "wx" });
  }
  return Project.initialize(root, language);
}

/** Adds a test for `deno test`, which imports the fuzzer from this installation. */
function addTest(files: Map<string, string>): void {
  const config = JSON.parse(files.get("deno.json")!);
  config.imports["glomers/testing"] = TESTING_URL;
  config.tasks = { test: "deno test --allow-read --no-check" };
  files.set("deno.json", `${JSON.stringify(config, null, 2)}\n`);
  files.set("echo_test.ts", ECHO_TEST);
}
