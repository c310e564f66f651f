/**
 * The CI workflow of an exercise project. A CI job cannot install glomers from
 * npm, so the project contains an archive of the installation that created it.
 *
 * @module
 */
import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import process from "node:process";
import { RunError } from "@glomers/common";
import { INSTALLATION, IS_PACKAGE } from "@glomers/bundles/installation";
import { type Language } from "./languages.ts";

export const WORKFLOW_FILE = ".github/workflows/glomers.yml";
const ARCHIVE_FILE = ".github/glomers.tgz";

/** The files and folders that the commands need, besides the root's modules. */
const ARCHIVED: ReadonlySet<string> = new Set([
  "LICENSE",
  "beyond",
  "exercises",
  "lessons",
  "lib",
  "package.json",
  "workbench",
  ...IS_PACKAGE ? ["dist"] : ["checkers", "deno.json", "deno.lock", "run.sh"],
]);

/** The other members of the workspace. A frozen lock file must match their imports. */
const LOCKED_MEMBERS: readonly string[] = IS_PACKAGE
  ? []
  : ["dev/deno.json", "dev/test_support/deno.json"];

/** The file in the archive that starts glomers. */
const ENTRY_POINT = IS_PACKAGE ? "dist/bin/glomers.js" : "run.sh";

/** The steps that install the Node.js which the npm package requires. */
const NODE_STEPS: readonly string[] = [
  "- uses: actions/setup-node@v7",
  "  with: { node-version: 26 }",
];

/** Returns a GitHub Actions workflow that rechecks the passed stages. */
export function formatWorkflow({ workflowSteps }: Language): string {
  const steps = [
    "- uses: actions/checkout@v7",
    ...IS_PACKAGE ? NODE_STEPS : [],
    ...workflowSteps,
    "- name: Make the scripts executable, which Git on Windows does not record",
    "  run: git grep -lz '^#!' | xargs -0r chmod +x",
    "- name: Unpack glomers",
    "  run: |",
    '    mkdir "$RUNNER_TEMP/glomers"',
    `    tar -xzf ${ARCHIVE_FILE} -C "$RUNNER_TEMP/glomers"`,
    `    chmod +x "$RUNNER_TEMP/glomers/${ENTRY_POINT}"`,
    "- name: Recheck the passed stages",
    "  run: |",
    `    "$RUNNER_TEMP/glomers/${ENTRY_POINT}" status --check`,
    "- if: failure()",
    "  uses: actions/upload-artifact@v7",
    "  with: { name: store, path: store }",
  ];
  return [
    "# Rechecks every stage that glomers.json lists as passed. glomers is not on",
    `# npm, so commit ${ARCHIVE_FILE}, which contains a copy of it.`,
    "name: glomers",
    "on: [push, pull_request]",
    "jobs:",
    "  check:",
    "    runs-on: ubuntu-latest",
    "    steps:",
    ...steps.map((line) => `      ${line}`),
    "",
  ].join("\n");
}

/**
 * Writes the archive that the workflow unpacks.
 *
 * @throws {RunError} if `tar` is missing or fails
 */
export function archiveInstallation(projectRoot: string): void {
  const names = readdirSync(INSTALLATION)
    .filter((name) => ARCHIVED.has(name) || name.endsWith(".ts"))
    .concat(LOCKED_MEMBERS);
  const { error, status, stderr } = spawnSync(
    "tar",
    // GNU tar would take the drive in an absolute path for a host.
    ["-czf", ARCHIVE_FILE, "-C", INSTALLATION, ...names.sort()],
    {
      cwd: projectRoot,
      // Without this variable, macOS adds a metadata file for every file.
      env: { ...process.env, COPYFILE_DISABLE: "1" },
      encoding: "utf8",
    },
  );
  if (status === 0) return;
  throw new RunError(
    `Cannot write ${ARCHIVE_FILE} with tar: ${error?.message ?? stderr.trim()}`,
  );
}
