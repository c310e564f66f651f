/**
 * Writes the files of a `DiskLog` as earlier releases did.
 *
 * @module
 */

const encoder = new TextEncoder();
const hex = (n: number): string => n.toString(16).padStart(8, "0");
const sizeOf = (text: string): number => encoder.encode(text).length;

function crc32(text: string): number {
  let crc = ~0;
  for (const byte of encoder.encode(text)) {
    crc ^= byte;
    for (let i = 0; i < 8; i++) crc = (crc >>> 1) ^ (crc & 1 ? 0xedb88320 : 0);
  }
  return ~crc >>> 0;
}

/** Returns a line of a log. Its checksum also covers `place`. */
export function logLine(value: unknown, place = ""): string {
  const json = JSON.stringify(value);
  return `${hex(sizeOf(json))} ${hex(crc32(place + json))} ${json}\n`;
}

export function inFormat1(
  owner: string,
  records: readonly unknown[],
): Uint8Array {
  const values = [{ format: "maelstrom-log", owner, version: 1 }, ...records];
  return encoder.encode(values.map((value) => logLine(value)).join(""));
}

/** Returns both files of a log whose records were appended and synced. */
export function inFormat2(
  owner: string,
  records: readonly unknown[],
  generation = 1,
): { log: Uint8Array; "log.synced": Uint8Array } {
  const format = "maelstrom-log-2";
  const header = logLine({ format, owner, version: 1, generation, size: 0 });
  let body = "";
  for (const record of records) {
    body += logLine(record, `${owner} ${generation} ${sizeOf(body)}`);
  }
  return {
    log: encoder.encode(header + body),
    "log.synced": encoder.encode(logLine({ generation, size: sizeOf(body) })),
  };
}
