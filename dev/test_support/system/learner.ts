/**
 * Runs `run.sh` in an exercise project, as a learner with a clone would.
 *
 * @module
 */
import assert from "node:assert/strict";
import { delimiter, dirname, join } from "node:path";
import { INSTALLATION } from "@glomers/bundles/installation";
import { createProject, languages, type Project } from "@glomers/cli/commands";
import { folderWith } from "./files.ts";
import { type Tool } from "./requirements.ts";

export const RUN_SH: string = join(INSTALLATION, "run.sh");

let denoDir: string | undefined;

function findDenoDir(): string {
  const command = new Deno.Command(Deno.execPath(), {
    args: ["info", "--json"],
  });
  return JSON.parse(new TextDecoder().decode(command.outputSync().stdout))
    .denoDir;
}

/** Returns the variables that make `run.sh` use this Deno and its cache. */
export const denoEnvironment = (): Record<string, string> => ({
  DENO_DIR: denoDir ??= findDenoDir(),
  PATH: [dirname(Deno.execPath()), Deno.env.get("PATH")].join(delimiter),
});

/** The exit code of a command, and its stdout followed by its stderr. */
export interface Ended {
  readonly code: number;
  readonly text: string;
}

/** Runs a shell command, in which `$GLOMERS` is the path of `run.sh`. */
export async function shell(line: string, cwd: string): Promise<Ended> {
  const { code, stdout, stderr } = await new Deno.Command("sh", {
    args: ["-ec", line],
    cwd,
    env: { ...denoEnvironment(), GLOMERS: RUN_SH },
  }).output();
  const decoder = new TextDecoder();
  return { code, text: decoder.decode(stdout) + decoder.decode(stderr) };
}

/** A new project in a temporary folder. */
export class Learner implements Disposable {
  readonly #folder = folderWith({});
  readonly root: string = this.#folder.path;
  readonly project: Project;

  constructor(languageId: string) {
    const language = languages.find(({ id }) => id === languageId);
    assert.ok(language);
    this.project = createProject(this.root, language);
  }

  /** Runs glomers in the project's folder or in a subfolder. */
  glomers(args: string, subfolder: string = "."): Promise<Ended> {
    return shell(`"$GLOMERS" ${args}`, join(this.root, subfolder));
  }

  write(name: string, text: string): void {
    Deno.writeTextFileSync(join(this.root, name), text);
  }

  /** Replaces a TypeScript starter with our solution. */
  solve(name: string): void {
    this.write(name, Deno.readTextFileSync(join(INSTALLATION, name)));
  }

  [Symbol.dispose](): void {
    this.#folder[Symbol.dispose]();
  }
}

/** The tools that build and run a learner's project. */
export const TOOLS_BY_LANGUAGE: Readonly<
  Record<Project["language"]["id"], readonly Tool[]>
> = {
  typescript: [],
  python: ["python3"],
  go: ["go"],
  rust: ["cargo"],
  other: [],
};
