/**
 * Creates an exercise project from a template.
 *
 * @module
 */
import {
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { exercises } from "@glomers/maelstrom/exercises";
import { INSTALLATION } from "@glomers/bundles/installation";
import { type Language } from "./languages.ts";
import { Project } from "./project.ts";
import { formatWorkflow, WORKFLOW_FILE } from "./workflow.ts";

/** The text of each file, keyed by the file's relative path. */
type Files = Map<string, string>;

const EXECUTABLE_MODE = 0o755;
const REGULAR_MODE = 0o644;

/** Keeps Git from converting line endings, which would break shebang lines. */
const GIT_ATTRIBUTES = "* text=auto eol=lf\n";

/**
 * Writes the files of a new project into a folder, which may not exist yet.
 *
 * @throws {Error} instead of overwriting a file
 */
export function createProject(root: string, language: Language): Project {
  for (const [name, text] of projectFiles(language)) {
    const path = join(root, name);
    // Derive the mode from the content, because packing may have changed it.
    const mode = text.startsWith("#!/") ? EXECUTABLE_MODE : REGULAR_MODE;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { mode, flag: "wx" });
  }
  return Project.initialize(root, language);
}

function projectFiles(language: Language): Files {
  const files: Files = new Map();
  for (const [name, text] of readFolder(`exercises/templates/${language.id}`)) {
    files.set(nameInProject(name), text);
  }
  files.set(".gitattributes", GIT_ATTRIBUTES);
  files.set(WORKFLOW_FILE, formatWorkflow(language));
  if (language.id !== "typescript") return files;
  for (const [name, text] of readFolder("lib")) files.set(`lib/${name}`, text);
  for (const { id, starter } of exercises) {
    const text = readFileSync(join(INSTALLATION, starter), "utf8");
    files.set(language.source(id), text.replaceAll('"../../lib/', '"./lib/'));
  }
  return files;
}

/**
 * Returns the name that a template's file has in a project. Some files are
 * stored under another name, because npm drops `.gitignore` from a package, and
 * Deno would treat a `deno.json` as part of this repository's configuration.
 */
function nameInProject(name: string): string {
  return name === "gitignore" ? ".gitignore" : name.replace(/\.template$/, "");
}

/** Reads all files below a folder of the installation. */
function readFolder(folder: string): Files {
  const root = join(INSTALLATION, folder);
  const names = readdirSync(root, { recursive: true, encoding: "utf8" })
    // Skip the build output that a maintainer may have left in a template.
    .filter((name) => !/^(bin|target|store|__pycache__)\//.test(name))
    .filter((name) => statSync(join(root, name)).isFile());
  return new Map(
    names.map((name) => [name, readFileSync(join(root, name), "utf8")]),
  );
}
