/**
 * Collects the stderr of one incarnation of a node.
 *
 * @module
 */
import { truncate } from "@glomers/common";
import { LogLines } from "./log_lines.ts";
import { MAX_QUOTED_LINE } from "./node_stdout.ts";
import { repeatsMessage } from "./message_logs.ts";

/** The number of lines that are shown when the node fails. */
const TAIL = 12;
const GO_CRASH = /^(?:panic|fatal error):/;

export class NodeStderr {
  readonly #lines = new LogLines();
  #tail: string[] = [];

  /** @param log receives each complete line */
  constructor(private readonly log: (line: string) => void) {}

  /** The last lines, or the first lines of a Go panic, which name its cause. */
  get tail(): readonly string[] {
    return this.#tail;
  }

  /** The tail and any unterminated line, formatted to follow an error message. */
  get evidence(): string {
    const tail = [...this.#tail, this.#lines.rest].filter(Boolean);
    // The last line shows how far the node got, even if it only repeats a message.
    const lines = tail.filter((line, i) =>
      i === tail.length - 1 || !repeatsMessage(line)
    )
      .map((line) => `\n    ${truncate(line, MAX_QUOTED_LINE)}`);
    const omission = lines.length < tail.length
      ? ", without logged messages"
      : "";
    return lines.length === 0
      ? ""
      : `\n  The end of its stderr${omission}:${lines.join("")}`;
  }

  add(bytes: Uint8Array): void {
    for (const line of this.#lines.add(bytes)) this.#addLine(line);
  }

  /** Logs the last line if it has no final newline. */
  flush(): void {
    for (const line of this.#lines.flush()) this.#addLine(line);
  }

  #addLine(line: string): void {
    const isFullPanic = this.#tail.length === TAIL &&
      GO_CRASH.test(this.#tail[0]);
    if (GO_CRASH.test(line)) this.#tail = [line];
    else if (line !== "" && !isFullPanic) {
      this.#tail = [...this.#tail, line].slice(-TAIL);
    }
    this.log(line);
  }
}
