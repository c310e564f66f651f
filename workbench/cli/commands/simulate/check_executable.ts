/**
 * Checks that a file can be started as a traced process.
 *
 * @module
 */
import { quoted, UsageError } from "@glomers/flags";
import {
  hasExecutePermission,
  hasShebang,
  JAVASCRIPT_FILE,
  READS_SHEBANGS,
} from "@glomers/cluster/system";
import { displayPath } from "@glomers/cluster/options";
import { givenProgram } from "../../given_file.ts";

/** The interpreter to suggest for each kind of script. */
const interpreters: readonly (readonly [file: RegExp, command: string])[] = [
  [/\.py$/, "python3"],
  [/\.rb$/, "ruby"],
  [/\.[cm]?js$/, "node"],
  [/\.[cm]?ts$/, "-S deno run"],
  [/\.sh$/, "sh"],
];

/**
 * Checks that the kernel can start a file, so that a mistake is reported once
 * and not as the failure of a seed.
 *
 * @throws {UsageError} with the command that fixes the file
 * @throws {RunError} if the file requires Deno and Deno is unavailable
 */
export function checkExecutable(program: string): void {
  givenProgram(program);
  const path = displayPath(program);
  const argument = quoted([path]);
  if (program.endsWith(".jar")) {
    const script = ["#!/bin/sh", `exec java -jar ${quoted([program])} "$@"`];
    throw new UsageError(
      `${path} is not an executable. Create a script that starts it, and ` +
        "pass ./my_node to --bin:\n" +
        `  printf '%s\\n' ${quoted(script)} > my_node && chmod +x my_node`,
    );
  }
  const interpreter = interpreterToAdd(program);
  if (interpreter !== undefined && !READS_SHEBANGS) {
    throw new UsageError(
      `${path} needs this first line: #!/usr/bin/env ${interpreter}`,
    );
  }
  const fixes = [
    ...interpreter === undefined ? [] : [
      `perl -0777 -pi -e 's|^|#!/usr/bin/env ${interpreter}\\n|' ${argument}`,
    ],
    ...hasExecutePermission(program) ? [] : [`chmod +x ${argument}`],
  ];
  if (fixes.length === 0) return;
  const problem = interpreter === undefined
    ? "is not executable"
    : "has no shebang line";
  throw new UsageError(
    `${path} ${problem}, so it cannot be started as a process. Run this ` +
      `command and try again:\n  ${fixes.join(" && ")}`,
  );
}

/** Returns the interpreter for a script that lacks a shebang line. */
function interpreterToAdd(program: string): string | undefined {
  const [, command] = interpreters.find(([file]) => file.test(program)) ?? [];
  if (command === undefined || hasShebang(program)) return undefined;
  const text = Deno.readTextFileSync(program);
  const isForDeno = JAVASCRIPT_FILE.test(program) && /\bDeno\./.test(text);
  return isForDeno ? "-S deno run" : command;
}
