/**
 * What a lesson's page, as HTML, says of the runs beside it.
 *
 * @module
 */

/**
 * The page in two parts, between which its runs are offered: right below the
 * program, or before the first command where the page shows no program.
 */
export function partedAtTrials(html: string): readonly [string, string] {
  const [opening] = html.split("<h2", 1);
  const program = opening.lastIndexOf('<pre class="program">');
  const command = html.indexOf("<details>");
  const at = program >= 0
    ? html.indexOf("</pre>", program) + "</pre>".length
    : command >= 0
    ? command
    : html.length;
  return [html.slice(0, at), html.slice(at)];
}

/**
 * The moment, in ms, that the page speaks of first in the run of a claim.
 *
 * @param claim from 0
 */
export function momentTold(html: string, claim: number): number | undefined {
  const [, time] =
    new RegExp(`href="#at=([\\d.]+)&amp;claim=${claim + 1}"`).exec(html) ?? [];
  return time === undefined ? undefined : momentOf(time);
}

/**
 * The last moment, in ms, that is written as these seconds: what the text says of
 * "4.31 s" has happened by then.
 */
export function momentOf(seconds: string): number {
  const { length } = seconds.split(".")[1] ?? "";
  const half = 500 / 10 ** length;
  return Number(seconds) * 1000 + half * 0.99;
}
