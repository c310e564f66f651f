/**
 * Lists the sources of other projects' results for docs/data/results.md.
 *
 * @module
 */
import { markdown } from "@glomers/terminal";
import { type Published, published } from "@glomers/cluster/workloads";

/** Returns the table of sources as Markdown. */
export function sources(): string {
  const all: readonly Published[] = Object.values(published);
  const rows = all.map((source) => [
    source.challenge,
    `[${source.author}](${source.address})`,
    `${source.msgsPerOp}`,
    source.median === undefined ? "" : `${source.median} / ${source.max}`,
    source.note,
  ]);
  const head = ["challenge", "author", "msgs/op", "median / max, ms", "design"];
  return markdown(head, rows);
}
