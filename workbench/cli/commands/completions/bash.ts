/**
 * Generates the completion script for bash.
 *
 * @module
 */
import { type CommandCandidates, PROGRAMS } from "./candidates.ts";

/** Returns the script. If no word matches, bash completes file names. */
export function bashScript(commands: readonly CommandCandidates[]): string {
  return `_glomers() {
  local current=$2 previous=$3 words= word
  COMPREPLY=()
  for word in "\${COMP_WORDS[@]:0:COMP_CWORD}"; do
    if [[ $word == -- ]]; then return; fi
  done
  # bash splits --flag=value into three words.
  if [[ $previous == = ]]; then previous=\${COMP_WORDS[COMP_CWORD-2]}; fi
  if ((COMP_CWORD == 1)); then
    words="${commands.flatMap(({ names }) => names).join(" ")}"
  else
    case \${COMP_WORDS[1]} in
${commands.map(commandCase).join("\n")}
    esac
  fi
  # Complete the last item of a comma-separated list.
  local item=\${current##*,}
  COMPREPLY=($(compgen -P "\${current%"$item"}" -W "$words" -- "$item"))
}
complete -o default -F _glomers ${PROGRAMS}`;
}

function commandCase({ names, flags, positionals }: CommandCandidates): string {
  const branch = (pattern: string, words: readonly string[]) =>
    `      ${pattern}) words="${words.join(" ")}" ;;`;
  return [
    `    ${names.join("|")})`,
    "      case $previous:$current in",
    branch("*:-*", flags.flatMap(({ spellings }) => spellings)),
    ...flags.flatMap(({ spellings, values }) =>
      values === undefined
        ? []
        : spellings.map((flag) => branch(`${flag}:*`, values))
    ),
    branch("*", positionals),
    "      esac ;;",
  ].join("\n");
}
