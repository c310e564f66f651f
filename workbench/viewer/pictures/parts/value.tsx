/** The token that shows a value in a picture. @module */

/**
 * The appearance of a value. Each style differs from the others in its outline
 * or decoration as well as in its color.
 */
export type ValueStyle = "current" | "plain" | "stale" | "lost";

export function Value({ text, style }: {
  readonly text: string;
  readonly style: ValueStyle;
}) {
  return <span class="picture-value" data-style={style}>{text}</span>;
}
