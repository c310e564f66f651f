/**
 * The `help` command, which lists the commands.
 *
 * @module
 */
import { challenges, label } from "@glomers/cluster/workloads";
import { IS_PACKAGE } from "@glomers/bundles/installation";
import { toggle } from "@glomers/flags";
import {
  Arguments,
  calledAs,
  type Command,
  type CommandModule,
  usage,
} from "@glomers/flags/command";
import { allStages } from "@glomers/exercises";
import {
  type CommandEntry,
  type CommandTable,
} from "../dispatch/command_entry.ts";
import { findProjectRoot } from "../project/find_project.ts";

const COLUMNS = 80;

const BARE_TEST =
  "In a clone, test without arguments checks the formatting, lint and types of\n" +
  "  this project, and runs all but its slow tests.";

/** The one row for learners that is shown outside a project. */
const forLearners: CommandEntry = {
  name: "new LANGUAGE DIR",
  summary: "Solve the challenges in the language of your choice",
};

const challengeRow = (table: CommandTable): CommandEntry => ({
  ...table.challengeCommand,
  name: "CHALLENGE ...",
});

const projectRows = (table: CommandTable): CommandEntry[] => [
  { ...table.stageCommand, name: "STAGE" },
  ...table.exerciseCommands.filter(({ name }) => name !== "new"),
];

const syntax: Command = {
  name: "help",
  synopsis: "[COMMAND | --all]",
  examples: ["fuzz", "--all"],
  description: "Lists the main commands, or describes the named one.",
  flags: { "all": toggle("list every command") },
};

export const commandFor = (table: CommandTable): CommandModule => ({
  syntax: {
    ...syntax,
    positionalNames: table.userCommands.map(({ name }) => name),
  },
  async run(args) {
    const listsAll = new Arguments(args, syntax).has("all");
    console.log(listsAll ? await fullOverview(table) : shortOverview(table));
    return 0;
  },
});

/** Returns the flags of the challenge commands, and the list of challenges. */
async function challengeHelp(table: CommandTable): Promise<string> {
  const { command } = await table.challengeCommand.load();
  return [usage(command.syntax), await command.moreHelp?.([])].join("\n\n");
}

/**
 * Lists the commands that are useful in the working directory. The program is
 * named only once, because its path can be long.
 */
function shortOverview(table: CommandTable): string {
  const isInProject = findProjectRoot() !== undefined;
  const commands = isInProject
    ? projectRows(table)
    : [forLearners, challengeRow(table)];
  const ids = challenges.flatMap((challenge) => label(challenge).split(" "));
  const isChallenge = (id: string) => ids.includes(id);
  return [
    `Usage: ${calledAs("")} COMMAND`,
    "",
    ...formatRows([...commands, ...table.mainCommands]),
    "",
    ...formatStages("Challenges:", isChallenge),
    ...formatStages("Only in a project:", (id) => !isChallenge(id)),
    ...isInProject ? [] : [BARE_TEST],
    "help COMMAND describes a command, and help --all lists every command.",
  ].join("\n");
}

/** Lists every command in full, followed by the help of the challenges. */
async function fullOverview(table: CommandTable): Promise<string> {
  const section = (title: string, commands: readonly CommandEntry[]) =>
    [title, ...formatRows(commands, `${calledAs("")} `)].join("\n");
  return [
    section("Commands for solving the challenges yourself:", [
      forLearners,
      ...projectRows(table),
    ]),
    section("Commands:", [
      challengeRow(table),
      ...table.mainCommands,
      ...table.otherCommands,
    ]),
    ...IS_PACKAGE ? [] : [
      section(
        "Commands for maintainers of this project:",
        table.maintainerCommands,
      ),
    ],
    await challengeHelp(table),
  ].join("\n\n");
}

function formatRows(commands: readonly CommandEntry[], prefix = ""): string[] {
  const width = Math.max(...commands.map(({ name }) => name.length));
  return commands.map(({ name, summary }) =>
    `  ${prefix}${name.padEnd(width)}  ${summary}`
  );
}

/** Lists the selected stages by exercise, as in "5a 5b 5c Kafka-style log". */
function formatStages(
  heading: string,
  isSelected: (id: string) => boolean,
): string[] {
  const groups = Map.groupBy(
    allStages.filter(({ stage }) => isSelected(stage.id)),
    ({ exercise }) => exercise.title,
  );
  const lines = [heading];
  for (const [i, [title, stages]] of [...groups].entries()) {
    const ids = stages.map(({ stage }) => stage.id).join(" ");
    const item = ` ${ids} ${title}${i < groups.size - 1 ? "," : ""}`;
    if (`${lines.at(-1)}${item}`.length > COLUMNS) lines.push(" ");
    lines[lines.length - 1] += item;
  }
  return lines;
}
