/**
 * What nodes forgot when they were killed, until somebody told them again.
 *
 * @module
 */
import { type Spread } from "../workloads/values/values.ts";
import { ARRIVED, type RunDocument } from "../run/document.ts";
import { type Stretch } from "../playback/step_function.ts";

/** By node, and by the position of the value. */
export type Forgotten = readonly ReadonlyMap<number, readonly Stretch[]>[];

/** Who is told nothing again, and has it in the end, had kept it on disk. */
export function forgottenBy(run: RunDocument, spread: Spread): Forgotten {
  return run.nodes.map((name, node) => {
    const gaps = new Map<number, Stretch[]>();
    const kills = run.faults.filter(({ kind, nodes }) =>
      kind === "kill" && nodes.includes(name)
    );
    if (kills.length === 0) return gaps;
    const told = toldTo(run, spread, name);
    for (const { start: death, end: birth = Infinity } of kills) {
      const again = new Map<number, number>();
      for (const { at, rows } of told) {
        if (at < birth) continue;
        for (const row of rows) again.getOrInsert(row, at);
      }
      for (const [row, { had, lackedBy }] of spread.values.entries()) {
        // What it did not know then it can't forget.
        const last = gaps.get(row)?.at(-1)?.end ?? -Infinity;
        if (!(had[node] < death) || last > death) continue;
        const end = again.get(row) ??
          (lackedBy.includes(node) ? Infinity : birth);
        if (end > birth) gaps.getOrInsert(row, []).push({ start: birth, end });
      }
    }
    return gaps;
  });
}

/** Which values arrived at a node, in order of time. */
function toldTo(
  { messages }: RunDocument,
  { words = [] }: Spread,
  name: string,
) {
  if (messages === undefined) return [];
  const { names, to, ended, fate } = messages;
  const id = names.indexOf(name);
  return words.flatMap((rows, i) =>
    rows && to[i] === id && fate[i] === ARRIVED ? [{ at: ended[i], rows }] : []
  ).toSorted((a, b) => a.at - b.at);
}
