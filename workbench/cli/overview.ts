/**
 * Formats the list of commands that appears at the top of the `--help` output.
 *
 * @module
 */
import { calledAs, isOneProgram } from "@glomers/flags/command";
import {
  exerciseCommands,
  maintainerCommands,
  workbenchCommands,
} from "./command_table.ts";

type Row = readonly [command: string, summary: string];

/** Lists all commands, one line each, as the user would type them. */
export function overview(): string {
  const program = calledAs("");
  const isPackage = isOneProgram();
  const typed = (name: string) =>
    isPackage || name === "lab"
      ? `${program} ${name}`
      : `${program} workbench ${name}`;
  const [create, ...inProject] = exerciseCommands.map((
    { name, summary },
  ): Row => [`${program} ${name}`, summary]);
  const forLearners: Row[] = [
    create,
    [`${program} STAGE`, "In that project, check a stage, such as 3c"],
    ...inProject,
  ];
  const forUsers: Row[] = [
    [`${program} CHALLENGE ...`, "Run fly.io's challenges, such as 1 or 3b"],
    [`${program} beyond`, "Run Maelstrom's workloads under faults"],
    ...workbenchCommands.filter((entry) => !exerciseCommands.includes(entry))
      .map((
        { name, summary },
      ): Row => [typed(name), summary]),
    [`${program} help`, "Print this list and the challenges"],
  ];
  const forMaintainers = isPackage
    ? []
    : maintainerCommands.map(({ name, summary }): Row => [
      `${program} ${name}`,
      summary,
    ]);
  const width = Math.max(...forUsers.map(([command]) => command.length));
  const section = (title: string, rows: readonly Row[]) =>
    rows.length === 0 ? [] : [
      title,
      ...rows.map(([command, summary]) =>
        `  ${command.padEnd(width)}  ${summary}`
      ),
      "",
    ];
  return [
    ...section("Commands for solving the challenges yourself:", forLearners),
    ...section("Commands:", forUsers),
    ...section("Commands for maintainers of this project:", forMaintainers),
    `For the flags of a command, add --help, as in ${typed("test")} --help.`,
  ].join("\n");
}
