/**
 * Finds the places where a lesson's HTML refers to the lesson's example runs.
 *
 * @module
 */

/**
 * Splits a lesson page at the point where the list of example runs is inserted.
 * That point is after the last code sample in the introduction, or at the end
 * of the introduction if it has no code samples.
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
 * Converts a rounded time in seconds to ms. Returns a time near the upper end
 * of the rounding interval, so that when playback jumps there, an event that
 * the lesson describes as "at 4.31 s" has already happened.
 */
export function parseRoundedTime(seconds: string): number {
  const { length } = seconds.split(".")[1] ?? "";
  const half = 500 / 10 ** length;
  return Number(seconds) * 1000 + half * 0.99;
}
