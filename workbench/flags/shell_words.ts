/**
 * Formats words for the user's shell, so that a printed command can be pasted.
 *
 * @module
 */
import { IS_WINDOWS } from "@glomers/common/platform";

/** The way in which a family of shells takes words literally. */
export interface Shell {
  /** Formats an argument of glomers. */
  argument(word: string): string;
  /** Restores an argument that the shell has passed on. */
  restore(argument: string): string;
  /** Formats a path for another command, such as `cd`. */
  path(path: string): string;
  /** Formats a script's path as the first word of a command. */
  command(path: string): string;
  /** Returns the command that enters a folder. */
  changeFolder(path: string): string;
  /** Joins commands that run one after the other. */
  sequence(commands: readonly string[]): string;
  /** Runs a command in a folder, and then returns to the current one. */
  inFolder(path: string, command: string): string;
  /** Returns the command that gives a program a name, if the shells share one. */
  alias(name: string, command: string): string | undefined;
}

/** A word that starts with `=` is not plain, because zsh expands it to a path. */
const PLAIN_IN_POSIX = /^(?!=)[\w@%+=:,./-]+$/;

const posixWord = (word: string): string =>
  PLAIN_IN_POSIX.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;

export const POSIX_SHELL: Shell = {
  argument: posixWord,
  restore: (argument) => argument,
  path: posixWord,
  // Without a `./` prefix, the shell would search PATH for a bare name such as
  // `run.sh`, and would parse `a=b/run.sh` as a variable assignment.
  command: (path) =>
    posixWord(
      !path.includes("/") || /^(-|\w+=)/.test(path) ? `./${path}` : path,
    ),
  changeFolder: (path) => `cd ${posixWord(path)}`,
  sequence: (commands) => commands.join(" && "),
  inFolder: (path, command) => `(cd ${posixWord(path)} && ${command})`,
  alias: (name, command) => `alias ${name}=${posixWord(command)}`,
};

/** PowerShell splits a word such as `-a.b` or `-a:b`. */
const PLAIN_IN_WINDOWS = /^(?!-\w.*[.:])[\w+=:./\\-]+$/;
/**
 * Matches what cmd.exe or PowerShell interprets even between double quotes, a
 * backslash that would escape the closing quote, and the start of our escape.
 */
const ACTIVE_IN_QUOTES = /["“”„%$`\p{Cc}]|\\$|\{(?=U\+)/gu;
/**
 * Matches the operators of cmd.exe. PowerShell removes the quotes from a word
 * without spaces before it lets cmd.exe run `run.cmd`.
 */
const OPERATORS = /[&|<>^!]/g;
const ESCAPE = /\{U\+([\dA-F]{4})?\}/g;

const escaped = (character: string): string =>
  `{U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0")}}`;

const windowsPath = (path: string): string =>
  PLAIN_IN_WINDOWS.test(path)
    ? path
    : `"${path.replace(ACTIVE_IN_QUOTES, escaped)}"`;

/**
 * cmd.exe and PowerShell share only double quotes, and no way to escape a
 * character. An argument therefore spells `&` as `{U+0026}`, for example, which
 * both leave alone. PowerShell drops an empty argument, so that is `{U+}`.
 */
export const WINDOWS_SHELLS: Shell = {
  argument: (word) =>
    word === "" ? '"{U+}"' : windowsPath(word).replace(OPERATORS, escaped),
  restore: (argument) =>
    argument.replace(
      ESCAPE,
      (_, code) => code ? String.fromCharCode(parseInt(code, 16)) : "",
    ),
  path: windowsPath,
  command(path) {
    // PowerShell takes a line that begins with a quote for a string, so the quotes
    // follow the drive.
    const [, start = ".\\", rest] = /^(\w:\\|\\\\|\.\\)?(.*)/s.exec(path)!;
    return start + windowsPath(rest);
  },
  // In cmd.exe, `cd` neither changes the drive nor enters a network path.
  changeFolder: (path) =>
    `${/^(\w:|\\\\)/.test(path) ? "pushd" : "cd"} ${windowsPath(path)}`,
  // PowerShell 5.1 lacks `&&`, so each command gets a line.
  sequence: (commands) => commands.join("\n  "),
  inFolder: (path, command) =>
    WINDOWS_SHELLS.sequence([`pushd ${windowsPath(path)}`, command, "popd"]),
  alias: () => undefined,
};

/** The shell into which the user pastes our commands. */
export const shell: Shell = IS_WINDOWS ? WINDOWS_SHELLS : POSIX_SHELL;

/** Joins words into a command line, with quotes where a shell needs them. */
export const quoted = (words: readonly string[]): string =>
  words.map(shell.argument).join(" ");

/** Matches a word that {@linkcode quoted} has formatted on any system. */
const WORD = /(?:'[^']*'|"[^"]*"|\\'|[^'" ])+/g;

/** Splits the output of {@linkcode quoted} on any system into the original words. */
export const unquoted = (line: string): string[] =>
  (line.match(WORD) ?? []).map((word) =>
    word.startsWith('"')
      ? WINDOWS_SHELLS.restore(word.slice(1, -1))
      : word.replaceAll(/'([^']*)'|\\(')/g, "$1$2")
  );
