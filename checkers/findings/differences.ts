/**
 * Shortens long values in a way that shows where they differ.
 *
 * @module
 */
import { canonicalJson, sameJson } from "@glomers/common";
import { plain, say, type Sentence, type Token } from "./sentence.ts";
import { displayValue, show } from "./words.ts";

/** The number of elements that are shown on each side of a difference. */
const NEARBY_ELEMENTS = 2;
/** The same for the characters of a value that is not a list. */
const NEARBY_CHARACTERS = 20;

/** The maximum number of elements that remain of a list that repeats them. */
const MAX_KEPT = 8;

const textOf = (value: unknown): string => plain([displayValue(value)]);
const isShortened = (value: unknown): boolean => textOf(value).includes("…");

/**
 * Returns a value for display. If it must be shortened, the part that remains
 * is where it first differs from one of `others`. A list keeps the `elements`.
 */
export function displayAgainst(
  value: unknown,
  others: readonly unknown[],
  elements: readonly unknown[] = [],
): Token | string {
  const isKept = (item: unknown): boolean =>
    elements.some((element) => sameJson(element, item));
  if (Array.isArray(value) && isShortened(value) && value.some(isKept)) {
    const ends = [0, value.length - 1];
    const places = [...value.keys()].filter((i) =>
      ends.includes(i) || isKept(value[i])
    ).slice(0, MAX_KEPT);
    const parts = places.flatMap((place, i) => [
      show(value[place]),
      ...(places[i + 1] ?? value.length) > place + 1 ? ["…"] : [],
    ]);
    return `[${parts.join(",")}]`;
  }
  const other = others.find((other) =>
    other !== undefined && other !== null && !sameJson(other, value)
  );
  return other !== undefined && isShortened(value)
    ? excerpt(value, other)
    : displayValue(value);
}

/** Returns a remark if two of the values differ but are displayed alike. */
export function hiddenDifference(
  values: readonly unknown[],
): Sentence | undefined {
  const alike = Map.groupBy(values.filter(isShortened), textOf);
  for (const [one, ...rest] of alike.values()) {
    const other = rest.find((value) => !sameJson(value, one));
    if (other === undefined) continue;
    const [first, second] = [excerpt(one, other), excerpt(other, one)];
    return say`Two values below look alike, but one has \`${first}\` where the other has \`${second}\`.`;
  }
  return undefined;
}

/** Formats the part of a value around its first difference from another. */
function excerpt(value: unknown, other: unknown): string {
  if (Array.isArray(value) && Array.isArray(other)) {
    const place = firstDifference(value, other);
    const parts = around(
      value.length,
      place,
      NEARBY_ELEMENTS,
      (i) =>
        i === place
          ? plain([displayAgainst(value[i], [other[i]])])
          : show(value[i]),
    );
    return `[${parts.join(",")}]`;
  }
  const text = canonicalJson(value);
  const place = firstDifference(text, canonicalJson(other));
  return around(text.length, place, NEARBY_CHARACTERS, (i) => text[i])
    .join("").toWellFormed();
}

function firstDifference(a: ArrayLike<unknown>, b: ArrayLike<unknown>): number {
  const length = Math.min(a.length, b.length);
  let place = 0;
  while (place < length && sameJson(a[place], b[place])) place++;
  return place;
}

/** Formats the items near `place`, with an ellipsis for each omitted end. */
function around(
  length: number,
  place: number,
  radius: number,
  format: (position: number) => string,
): string[] {
  const start = Math.max(0, place - radius);
  const end = Math.min(length, place + radius + 1);
  return [
    ...start > 0 ? ["…"] : [],
    ...Array.from({ length: end - start }, (_, i) => format(start + i)),
    ...end < length ? ["…"] : [],
  ];
}
