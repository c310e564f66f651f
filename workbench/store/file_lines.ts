/**
 * Reads large files line by line.
 *
 * @module
 */
import { createReadStream } from "node:fs";
import { Lines } from "@glomers/common";

/**
 * Calls `onLine` for each line of a file, with LF or CRLF endings. The callback
 * is synchronous because awaiting each of millions of lines would dominate the
 * running time.
 */
export async function eachLineIn(
  path: string,
  onLine: (line: string) => void,
): Promise<void> {
  const lines = new Lines();
  const emit = (line: string) =>
    onLine(line.endsWith("\r") ? line.slice(0, -1) : line);
  for await (const bytes of createReadStream(path)) {
    for (const line of lines.add(bytes)) emit(line);
  }
  if (lines.rest !== "") emit(lines.rest);
}
