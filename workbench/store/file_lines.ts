/**
 * The lines of a run's files.
 *
 * @module
 */
import { createReadStream } from "node:fs";
import { Lines } from "../../checkers/util/lines.ts";

/**
 * Reads a file line by line, also one that an editor has saved with CRLF. Files
 * of a run have millions of lines: to wait for each would take most of the time.
 */
export async function eachLineIn(
  path: string,
  take: (line: string) => void,
): Promise<void> {
  const lines = new Lines();
  const end = (line: string) =>
    take(line.endsWith("\r") ? line.slice(0, -1) : line);
  for await (const bytes of createReadStream(path)) {
    for (const line of lines.add(bytes)) end(line);
  }
  if (lines.rest !== "") end(lines.rest);
}
