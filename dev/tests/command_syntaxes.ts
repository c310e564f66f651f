/**
 * The syntax of every command, including the maintainers' tools.
 *
 * @module
 */
import { syntax as bench } from "../bench/main.ts";
import { syntax as ladder } from "../tools/ladder.ts";
import { syntax as limits } from "../tools/limits.ts";
import { syntax as mutants } from "../tools/mutants.ts";
import { syntax as scenarios } from "../tools/scenarios.ts";
import { syntax as soak } from "../tools/soak.ts";
import { userCommands } from "@glomers/cli";
import { challengeSyntax } from "@glomers/cli/commands";
import { type Command } from "@glomers/flags/command";

const modules = await Promise.all(
  userCommands.map(({ load }) => load()),
);

export const allSyntaxes: readonly Command[] = [
  ...modules.map(({ command }) => command.syntax),
  challengeSyntax,
  soak,
  mutants,
  limits,
  ladder,
  scenarios,
  bench,
];
