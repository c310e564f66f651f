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
import { allStages } from "@glomers/maelstrom/exercises";
import {
  challengeCommand,
  type CommandEntry,
  exerciseCommands,
  mainCommands,
  maintainerCommands,
  otherCommands,
  stageCommand,
  userCommands,
} from "../command_table.ts";
import { findProjectRoot } from "../project/find_project.ts";

const COLUMNS = 80;

const [create, ...projectCommands] = exerciseCommands;

const inProject: readonly CommandEntry[] = [
  { ...stageCommand, name: "STAGE" },
  ...projectCommands,
];

/** The one row for learners that is shown outside a project. */
const forLearners: CommandEntry = {
  name: `${create.name} LANGUAGE DIR`,
  summary: "Solve the challenges in TypeScript, Python, Go or Rust",
};

const challenge: CommandEntry = { ...challengeCommand, name: "CHALLENGE ..." };

const syntax: Command = {
  name: "help",
  synopsis: "[COMMAND | --all]",
  examples: ["fuzz", "--all"],
  positionalNames: userCommands.map(({ name }) => name),
  description: "Lists the main commands, or describes the named one.",
  flags: { "all": toggle("list every command") },
};

export const command: CommandModule = {
  syntax,
  async run(args) {
    const listsAll = new Arguments(args, syntax).has("all");
    console.log(listsAll ? await fullOverview() : shortOverview());
    return 0;
  },
};

/** Returns the flags of the challenge commands, and the list of challenges. */
async function challengeHelp(): Promise<string> {
  const { command } = await challengeCommand.load();
  return [usage(command.syntax), await command.moreHelp?.([])].join("\n\n");
}

/**
 * Lists the commands that are useful in the working directory. The program is
 * named only once, because its path can be long.
 */
function shortOverview(): string {
  const commands = findProjectRoot() === undefined
    ? [forLearners, challenge]
    : inProject;
  const ids = challenges.flatMap((challenge) => label(challenge).split(" "));
  const isChallenge = (id: string) => ids.includes(id);
  return [
    `Usage: ${calledAs("")} COMMAND`,
    "",
    ...formatRows([...commands, ...mainCommands]),
    "",
    ...formatStages("Challenges:", isChallenge),
    ...formatStages("Only in a project:", (id) => !isChallenge(id)),
    "help COMMAND describes a command, and help --all lists every command.",
  ].join("\n");
}

/** Lists every command in full, followed by the help of the challenges. */
async function fullOverview(): Promise<string> {
  const section = (title: string, commands: readonly CommandEntry[]) =>
    [title, ...formatRows(commands, `${calledAs("")} `)].join("\n");
  return [
    section("Commands for solving the challenges yourself:", [
      create,
      ...inProject,
    ]),
    section("Commands:", [
      challenge,
      ...mainCommands,
      ...otherCommands,
    ]),
    ...IS_PACKAGE ? [] : [
      section("Commands for maintainers of this project:", maintainerCommands),
    ],
    await challengeHelp(),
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
