/**
 * The syntax of every command, including the maintainers' tools.
 *
 * @module
 */
import { syntax as bench } from "../../dev/bench/main.ts";
import { command as lab } from "../../workbench/lab/server/lab.ts";
import { syntax as ladder } from "../../dev/tools/ladder.ts";
import { syntax as limits } from "../../dev/tools/limits.ts";
import { syntax as mutants } from "../../dev/tools/mutants.ts";
import { syntax as scenarios } from "../../dev/tools/scenarios.ts";
import { syntax as soak } from "../../dev/tools/soak.ts";
import { workbenchCommands } from "../../workbench/cli/command_table.ts";
import { challengeSyntax } from "../../workbench/cli/commands/challenges/options.ts";
import { type Command } from "../../workbench/flags/arguments.ts";

const modules = await Promise.all(
  workbenchCommands.flatMap(({ load }) => load?.() ?? []),
);

export const allSyntaxes: readonly Command[] = [
  ...modules.map(({ command }) => command.syntax),
  lab.syntax,
  challengeSyntax,
  soak,
  mutants,
  limits,
  ladder,
  scenarios,
  bench,
];
