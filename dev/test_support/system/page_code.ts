/**
 * Extracts code and expected output from documentation pages.
 *
 * @module
 */
const root = new URL("../../../", import.meta.url);

/**
 * Returns the first code block after a page mentions `mine/FILE`.
 *
 * @throws {RangeError} if there is no such block
 */
export function codeOf(page: string, file: string): string {
  const text = Deno.readTextFileSync(new URL(page, root));
  const at = text.indexOf(`\`mine/${file}\``);
  const [, code] = /^```\w+\n(.*?)^```$/ms.exec(text.slice(at)) ?? [];
  if (at < 0 || code === undefined) {
    throw new RangeError(`${page} has no code for mine/${file}`);
  }
  return code;
}

/**
 * Returns a pattern for the output that a page shows for a command. A line
 * `...` matches any omitted lines.
 *
 * @param command the command as it appears on the page, joined into one line
 * @throws {RangeError} if the page does not show the command
 */
export function outputOf(page: string, command: string): RegExp {
  const text = Deno.readTextFileSync(new URL(page, root));
  for (const [, block] of text.matchAll(/^```console\n(.*?)^```$/gms)) {
    const [, ...runs] = block.replaceAll(/ *\\\n */g, " ").split(/^\$ /m);
    const run = runs.find((candidate) => candidate.startsWith(`${command}\n`));
    if (run === undefined) continue;
    const lines = run.slice(command.length + 1).trimEnd().split("\n");
    return new RegExp(
      "^" + lines.map((line) =>
        line === "..." ? "(?:.*\\n)*?" : `${RegExp.escape(line)}\n`
      ).join("") + "$",
    );
  }
  throw new RangeError(`${page} does not show what ${command} prints`);
}
