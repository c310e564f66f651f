/**
 * Writes generated histories to files, as JSONL or EDN.
 *
 * @module
 */
import { closeSync, openSync, writeFileSync } from "node:fs";
import { type EDNVal, toEDNString } from "edn-data";
import { type Op } from "@glomers/checkers/history";

/** The number of characters that are collected for one write. */
const CHUNK_LENGTH = 1 << 20;

/**
 * Converts a value to EDN as Jepsen would record it, with strings as keywords.
 */
function ednValue(value: unknown): EDNVal {
  if (Array.isArray(value)) return value.map(ednValue);
  if (typeof value === "string") return { key: value };
  if (typeof value === "number" || value === null) return value;
  throw new TypeError(`cannot write ${JSON.stringify(value)} as EDN`);
}

function ednLine(event: Op): string {
  const fields = Object.entries(event)
    .map(([name, value]) => `:${name} ${toEDNString(ednValue(value))}`);
  return `{${fields.join(", ")}}`;
}

/** Writes one event per line. The extension of the path selects the format. */
export function writeHistory(path: string, events: Iterable<Op>): void {
  const format = path.endsWith(".edn") ? ednLine : JSON.stringify;
  const file = openSync(path, "w");
  try {
    let chunk = "";
    for (const event of events) {
      chunk += format(event) + "\n";
      if (chunk.length < CHUNK_LENGTH) continue;
      writeFileSync(file, chunk);
      chunk = "";
    }
    writeFileSync(file, chunk);
  } finally {
    closeSync(file);
  }
}
