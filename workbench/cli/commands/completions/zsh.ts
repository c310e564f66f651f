/**
 * Generates the completion script for zsh.
 *
 * @module
 */
import { quoted } from "@glomers/flags";
import {
  type CommandCandidates,
  type FlagCandidates,
  PROGRAMS,
} from "./candidates.ts";

/** Returns a script that can be sourced, or saved as `_glomers` in `$fpath`. */
export function zshScript(commands: readonly CommandCandidates[]): string {
  const described = commands.flatMap(({ names, summary }) =>
    names.map((name) => `${name}:${summary}`)
  );
  return `#compdef ${PROGRAMS}
# Completes the last item of a comma-separated list, or else a file name.
_glomers_values() {
  compset -P '*,'
  compadd -- "$@" || _files
}
_glomers() {
  if ((CURRENT == 2)); then
    local -a described=(${quoted(described)})
    _describe command described || _files
    return
  fi
  shift words
  ((CURRENT--))
  case $words[1] in
${commands.map(commandCase).join("\n")}
  *) _files ;;
  esac
}
if [[ $zsh_eval_context[-1] == loadautofunc ]]; then
  _glomers "$@"
else
  compdef _glomers ${PROGRAMS}
fi`;
}

function commandCase({ names, flags, positionals }: CommandCandidates): string {
  const specs = [...flags.flatMap(flagSpecs), `*${valueSpec(positionals)}`];
  return [
    `  ${names.join("|")}) _arguments -S`,
    ...specs.map((spec) => quoted([spec])),
  ].join(" \\\n    ") + " ;;";
}

function flagSpecs({ spellings, summary, values }: FlagCandidates): string[] {
  const description = `[${summary.replaceAll(/[[\]:\\]/g, "\\$&")}]`;
  return spellings.map((flag) => {
    if (values === undefined) return `${flag}${description}`;
    const separator = flag.startsWith("--") ? "=" : "+";
    return `*${flag}${separator}${description}${valueSpec(values)}`;
  });
}

function valueSpec(values: readonly string[]): string {
  return `:value:{_glomers_values ${quoted(values)}}`;
}
