/** A map in which the last writer wins. Replace it with your own library. */
import { type Node } from "glomers";
import { replicate } from "./adapter.ts";

type Entry = readonly [version: number, value: number];

const KEYS = ["a", "b", "c"];

/** The value breaks a tie between concurrent writes. */
const isNewer = ([version, value]: Entry, old: Entry = [0, 0]): boolean =>
  version > old[0] || version === old[0] && value > old[1];

export default function map(node: Node): void {
  const entries: Record<string, Entry> = {};
  replicate(node, {
    edit(value) {
      const key = node.pick(KEYS);
      entries[key] = [(entries[key]?.[0] ?? 0) + 1, value];
    },
    read: () => KEYS.map((key) => entries[key]?.[1] ?? null),
    save: () => entries,
    merge(state) {
      for (const [key, entry] of Object.entries(state)) {
        if (isNewer(entry, entries[key])) entries[key] = entry;
      }
    },
  });
}
