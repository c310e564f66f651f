/**
 * Reads the page's colors from the style sheet, for drawing on a canvas.
 * @module
 */
import { type RefObject } from "preact";
import { useEffect, useState } from "preact/hooks";
import { type Fault } from "@glomers/analysis";
import { onThemeChange } from "./theme.ts";

/** The names of the CSS variables that define the colors. */
const NAMES = [
  "page",
  "stage",
  "foreground",
  "soft",
  "wire",
  "line",
  "value",
  "on-value",
  "link",
  "good",
  "bad",
  "manual",
  "manual-wash",
  "amber",
  "hatch",
  "random",
  "random-wash",
] as const;

export type Colors = Readonly<Record<typeof NAMES[number], string>>;

/**
 * Returns a fault's line color and background color, which differ for manual
 * and random faults.
 */
export const faultColors = (
  { byHand }: Pick<Fault, "byHand">,
  colors: Colors,
): readonly [color: string, wash: string] =>
  byHand
    ? [colors.manual, colors["manual-wash"]]
    : [colors.random, colors["random-wash"]];

/**
 * Returns the current colors and updates them when the theme changes.
 *
 * @param ref The element from which the colors are read. The element matters
 * because parts of the page override some colors.
 * @param mood The color scheme. The colors are read again when it changes.
 */
export function useColors(
  ref?: RefObject<HTMLElement | null>,
  mood?: string,
): Colors {
  const [colors, set] = useState(() => colorsOf(document.body));
  useEffect(() => {
    const read = () => set(colorsOf(ref?.current ?? document.body));
    if (ref !== undefined) read();
    return onThemeChange(read);
  }, [ref, mood]);
  return colors;
}

/** Returns an element's current colors. This forces a layout. */
export const colorsOf = (element: Element): Colors =>
  variablesOf(element, NAMES);

/** Resolves CSS variables to their current colors. */
function variablesOf<N extends string>(
  element: Element,
  names: readonly N[],
): Record<N, string> {
  const probe = document.createElement("span");
  element.append(probe);
  const found = names.map((name): [N, string] => {
    probe.style.color = `var(--${name})`;
    return [name, getComputedStyle(probe).color];
  });
  probe.remove();
  return Object.fromEntries(found) as Record<N, string>;
}
