/**
 * Formats the help of commands and flags, for the terminal and for the docs.
 *
 * @module
 */
import { fillLines } from "@glomers/common";
import { type Command, formatFlag, helpFlag } from "./arguments.ts";
import { calledAs } from "./called_as.ts";
import { type Flag, type Flags, offered, type UsageError } from "./flags.ts";

/** Returns the default of a flag as its help shows it, or an empty string. */
export const defaultOf = (flag: Flag<unknown>): string =>
  flag.defaultText ??
    (flag.value === undefined || flag.default === undefined
      ? ""
      : flag.write(flag.default));

/** The width of the help's first column. */
const COLUMN = 27;
/** The width of the help. */
const WIDTH = 80;

/** Formats the full help of a command, which `--help` prints. */
export function usage(command: Command): string {
  const groups = Object.entries(command.flagGroups ?? {});
  const rest = groups.length === 0 ? "Flags" : "Other flags";
  const flagsByTitle = Map.groupBy(
    offered({ ...command.flags, ...helpFlag }),
    ([name]) => groups.find(([, names]) => names.includes(name))?.[0] ?? rest,
  );
  return [
    ...introduction(command),
    ...[...groups.map(([title]) => title), rest].flatMap((title) =>
      section(title, formatFlagRows(flagsByTitle.get(title) ?? []))
    ),
  ].join("\n");
}

/** Formats the one-screen help of a command, which `-h` prints. */
export function shortUsage(command: Command): string {
  const { flags, commonFlags } = command;
  if (commonFlags === undefined) return usage(command);
  const rows = formatFlagRows(
    Object.entries(commonFlags).map((
      [name, help],
    ) => [name, { ...flags[name], help }]),
  );
  return [
    ...introduction(command),
    ...section("Common flags", rows),
    "",
    "Use --help after the command to list all of its flags.",
  ].join("\n");
}

/** Returns the lines of the synopsis, the description and the examples. */
function introduction(command: Command): string[] {
  const { name, synopsis, description, examples = [] } = command;
  const line = `Usage: ${calledAs(name)} ${synopsis}`;
  return [
    line.length > WIDTH ? line.replace(" [FLAGS]", "\n       [FLAGS]") : line,
    ...description ? ["", ...wrap(plain(description), WIDTH)] : [],
    ...section(
      "Examples",
      examples.map((args) => `  ${calledAs(name)} ${args}`.trimEnd()),
    ),
  ];
}

function section(title: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : ["", `${title}:`, ...lines];
}

/** Formats flags as rows of the help. */
export function formatFlagRows(
  flags: Iterable<readonly [name: string, flag: Flag<unknown>]>,
): string[] {
  return Array.from(flags, ([name, flag]) => {
    const words = plain(flag.help);
    const value = plain(defaultOf(flag));
    return formatHelpRow(
      `${flag.short === undefined ? "      " : "  "}${formatFlag(name, flag)}`,
      value === "" ? words : `${words} (default: ${value})`,
    );
  });
}

/** Formats a name and its description as a row of the help. */
export function formatHelpRow(left: string, text: string): string {
  const right = wrap(plain(text), WIDTH - COLUMN);
  const [first, ...others] = left.length >= COLUMN ? ["", ...right] : right;
  return [
    `${left.padEnd(COLUMN)}${first}`.trimEnd(),
    ...others.map((line) => " ".repeat(COLUMN) + line),
  ].join("\n");
}

const plain = (markdown: string) => markdown.replaceAll("`", "");

const wrap = (text: string, width: number): string[] =>
  fillLines(text.split(" "), width);

/** Formats flags as a Markdown list, with descriptions and defaults. */
export function formatFlagList(flags: Flags): string {
  return offered(flags).map(([name, flag]) => {
    const text = defaultOf(flag);
    const isWords = flag.defaultText !== undefined || /^[\d.]*$/.test(text);
    const see = flag.see === undefined ? "" : `; see ${flag.see}`;
    const byDefault = text === ""
      ? ""
      : `. Default: ${isWords ? text : `\`${text}\``}`;
    return `- \`${formatFlag(name, flag)}\`: ${flag.help}${see}${byDefault}`;
  }).join("\n");
}

/** Formats a usage error, with a pointer to the help. */
export function formatUsageError(
  command: string,
  { message }: UsageError,
): string {
  return `${command}: ${message}\nRun ${command} --help for usage.`;
}
