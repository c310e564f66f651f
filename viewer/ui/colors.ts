/** The page's colours, for those who draw. @module */
import { type RefObject } from "preact";
import { useEffect, useState } from "preact/hooks";
import { type Fault } from "../run/document.ts";
import { onThemeChange } from "./theme.ts";

/** As the style sheet names them. */
const NAMES = [
  "page",
  "stage",
  "ink",
  "soft",
  "wire",
  "line",
  "news",
  "on-news",
  "link",
  "good",
  "bad",
  "hand",
  "hand-wash",
  "amber",
  "hatch",
  "luck",
  "luck-wash",
] as const;

export type Colours = Readonly<Record<typeof NAMES[number], string>>;

/** A fault's colour, and that of its wash: a hand's is told from chance. */
export const coloursOfFault = (
  { byHand }: Pick<Fault, "byHand">,
  colours: Colours,
): readonly [colour: string, wash: string] =>
  byHand
    ? [colours.hand, colours["hand-wash"]]
    : [colours.luck, colours["luck-wash"]];

/**
 * As they are for now, and again when it gets dark or light.
 *
 * @param ref where they are drawn: the stage's colours are its own
 * @param mood whatever else changes them
 */
export function useColours(
  ref?: RefObject<HTMLElement>,
  mood?: string,
): Colours {
  const [colours, set] = useState(() => coloursOf(document.body));
  useEffect(() => {
    const read = () => set(coloursOf(ref?.current ?? document.body));
    if (ref !== undefined) read();
    return onThemeChange(read);
  }, [ref, mood]);
  return colours;
}

/** As the style sheet has them for now: light or dark. Forces a layout. */
export const coloursOf = (element: Element): Colours =>
  variablesOf(element, NAMES);

/** What variables of the style sheet are worth for now, as colours. */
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
