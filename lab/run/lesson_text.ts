/**
 * Finds the places where a lesson's HTML refers to its runs.
 *
 * @module
 */

/**
 * Splits a page at the position of its list of runs. The list follows the last
 * code sample of the introduction, or the whole introduction if it has none.
 */
export function splitAtRunList(html: string): readonly [string, string] {
  const [introduction] = html.split("<h2", 1);
  const program = introduction.lastIndexOf('<pre class="program">');
  const at = program >= 0
    ? html.indexOf("</pre>", program) + "</pre>".length
    : introduction.length;
  return [html.slice(0, at), html.slice(at)];
}

/**
 * Returns the first timestamp that the page mentions for a claim's run,
 * converted to ms. A claim is one of the lesson's example runs.
 *
 * @param claim the claim's zero-based index
 */
export function firstMentionedTime(
  html: string,
  claim: number,
): number | undefined {
  const [, time] =
    new RegExp(`href="#at=([\\d.]+)&amp;claim=${claim + 1}"`).exec(html) ?? [];
  return time === undefined ? undefined : parseRoundedTime(time);
}

/**
 * Converts a rounded time in seconds to the latest time in ms that rounds to it,
 * so that an event described as "at 4.31 s" has already happened.
 */
export function parseRoundedTime(seconds: string): number {
  const { length } = seconds.split(".")[1] ?? "";
  const half = 500 / 10 ** length;
  return Number(seconds) * 1000 + half * 0.99;
}
