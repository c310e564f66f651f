/** Writes logs in format 1, as earlier releases did. */
import { crc32 } from "node:zlib";

const encoder = new TextEncoder();
const hex = (n: number): string => n.toString(16).padStart(8, "0");

export function inFormat1(
  owner: string,
  records: readonly unknown[],
): Uint8Array {
  const header = { format: "maelstrom-log", owner, version: 1 };
  const lines = [header, ...records].map((value) => {
    const json = JSON.stringify(value);
    return `${hex(encoder.encode(json).length)} ${hex(crc32(json))} ${json}\n`;
  });
  return encoder.encode(lines.join(""));
}
