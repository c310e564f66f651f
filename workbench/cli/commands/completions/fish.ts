/**
 * Generates the completion script for fish.
 *
 * @module
 */
import { quoted } from "@glomers/flags";
import {
  type CommandCandidates,
  type FlagCandidates,
  PROGRAMS,
} from "./candidates.ts";

export function fishScript(commands: readonly CommandCandidates[]): string {
  return `function __glomers_command_is
  set -l words (commandline -opc)
  contains -- "$words[2]" $argv
end
# Completes the last item of a comma-separated list, or else a file name.
function __glomers_values
  set -l token (commandline -ct | string replace -r -- '^--[^=]*=' '')
  set -l earlier (string match -r -- '.*,' "$token")
  string match -- "$token*" "$earlier"$argv; or __fish_complete_path "$token"
end
for program in ${PROGRAMS}
${commands.flatMap(commandRules).map(formatRule).join("\n")}
end`;
}

function formatRule(options: readonly string[]): string {
  return `  complete -c $program ${quoted(options)}`;
}

function commandRules(command: CommandCandidates): string[][] {
  const { names, summary, flags, positionals } = command;
  const isFirstWord = ["-n", '__glomers_command_is ""'];
  const isSelected = ["-n", `__glomers_command_is ${names.join(" ")}`];
  return [
    [...isFirstWord, "-f", "-a", names.join(" "), "-d", summary],
    [...isSelected, ...valueOptions(positionals)],
    ...flags.map((flag) => [...isSelected, ...flagOptions(flag)]),
  ];
}

function flagOptions({ spellings, summary, values }: FlagCandidates): string[] {
  return [
    ...spellings.flatMap((flag) =>
      flag.startsWith("--") ? ["-l", flag.slice(2)] : ["-s", flag.slice(1)]
    ),
    ...values === undefined ? [] : ["-r", ...valueOptions(values)],
    "-d",
    summary,
  ];
}

function valueOptions(values: readonly string[]): string[] {
  if (values.length === 0) return [];
  return ["-f", "-a", `(__glomers_values ${quoted(values)})`];
}
