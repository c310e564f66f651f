/**
 * The tables of figures that `sweep` and `simulate --seeds` print.
 *
 * @module
 */
import { fillLines } from "@glomers/common";
import {
  type ByFigure,
  type Column,
  conclusionsOf,
  figuresIn,
  labelOf,
  legendOf,
  type Spread,
  SPREAD_LEGEND,
  spreadEntry,
  type Sweep,
  tableOf,
} from "@glomers/search/sweep";
import { escapeControls, indent } from "@glomers/terminal";
import { row } from "./summary.ts";

/** The width of a table and its legend, in characters. */
const WIDTH = 100;
/** The width above which the labels are listed once, and replaced by numbers. */
const MAX_LABEL_WIDTH = 56;
const GAP = "  ";

const widthOf = (lines: readonly string[]): number =>
  Math.max(0, ...lines.map(({ length }) => length));

const wrap = (text: string, width: number = WIDTH): string =>
  text.split("\n").flatMap((line) => fillLines(line.split(" "), width)).join(
    "\n",
  );

/** Joins two columns of lines, and aligns the second. */
function beside(left: readonly string[], right: readonly string[]): string[] {
  const width = widthOf(left);
  return left.map((line, i) => line.padEnd(width) + GAP + right[i]);
}

const labelLines = ({ heading, entries }: Column): string[] => [
  heading,
  ...entries.map(([text]) => escapeControls(text).replaceAll(/\s/g, " ")),
];

/** Aligns the values on their last digits, with the suffixes after them. */
function resultLines({ heading, entries }: Column): string[] {
  const suffixes = entries.map(([, suffix]) => suffix ? ` ${suffix}` : "");
  const suffixWidth = widthOf(suffixes);
  const lines = [
    heading,
    ...entries.map(([value], i) => value + suffixes[i].padEnd(suffixWidth)),
  ];
  const width = widthOf(lines);
  return lines.map((line) => line.padStart(width));
}

/** Lays out the table in as many parts as it needs, each with the labels. */
function formatTable(sweep: Sweep, verbose: boolean): string[] {
  const { labels, results } = tableOf(sweep, verbose);
  const sections: string[][] = [];
  let margin = labels.map(labelLines).reduce(beside);
  if (widthOf(margin) > MAX_LABEL_WIDTH) {
    sections.push(
      sweep.rows.map((row, i) => wrap(`row ${i + 1}: ${labelOf(row)}`)),
    );
    margin = [
      "row",
      ...sweep.rows.flatMap((
        { ratios },
        i,
      ) => [`${i + 1}`, ...ratios ? ["  ratio"] : []]),
    ];
  }
  let part = margin;
  for (const column of results.map(resultLines)) {
    if (widthOf(beside(part, column)) > WIDTH) {
      sections.push(part);
      part = margin;
    }
    part = beside(part, column);
  }
  return [...sections, part].map((lines) =>
    lines.map((line) => line.trimEnd()).join("\n")
  );
}

/** Formats the problems first, so that the table stays on the screen. */
export function formatSweep(sweep: Sweep, verbose: boolean): string {
  const details = sweep.rows.map((row) => {
    const lines = row.problems.flatMap(({ text, replay }) => [
      wrap(text, WIDTH - GAP.length),
      `replay: ${replay}`,
    ]);
    if (verbose) lines.push(`all seeds: ${row.replay}`);
    return lines.length > 0 &&
      `${wrap(labelOf(row))}\n${indent(lines.join("\n"))}`;
  });
  return [
    ...details,
    ...formatTable(sweep, verbose),
    wrap(legendOf(sweep).join("\n")),
    !verbose &&
    "--verbose adds the other latencies, the bytes and the idle traffic.",
    wrap(conclusionsOf(sweep).join("\n")),
  ].filter(Boolean).join("\n\n");
}

/** Formats the figures of a single program and setting, one per line. */
export function formatSpreads(
  figures: ByFigure<Spread>,
  verbose: boolean,
): string {
  const lines = figuresIn([{ figures }], verbose).flatMap((figure) =>
    row(
      figure.heading,
      spreadEntry(figure, figures[figure.key]).join(" ").trim(),
    )
  );
  return [...lines, SPREAD_LEGEND].join("\n");
}
