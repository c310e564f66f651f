/**
 * Collects the stderr of one incarnation of a node.
 *
 * @module
 */
import { truncate } from "@glomers/common";
import { LogLines } from "./log_lines.ts";
import { MAX_QUOTED_LINE } from "./node_stdout.ts";
import { repeatsMessage } from "./message_logs.ts";
import { STATE_PREFIX } from "./state_lines.ts";

/** The number of lines that are shown when the node fails. */
const TAIL = 12;
const GO_CRASH = /^(?:panic|fatal error):/;
/** Deno's advice to install our name from npm, where we do not own it. */
const INSTALL_HINT = /deno add \S*glomers/;

const isQuotable = (line: string): boolean =>
  line !== "" && !line.startsWith(STATE_PREFIX) && !INSTALL_HINT.test(line);

/** Only the ends of a long line are searched, because every line is checked. */
const isRoutine = (line: string): boolean =>
  repeatsMessage(
    line.length > 2 * MAX_QUOTED_LINE
      ? line.slice(0, MAX_QUOTED_LINE) + line.slice(-MAX_QUOTED_LINE)
      : line,
  );

export class NodeStderr {
  readonly #lines = new LogLines();
  #tail: string[] = [];
  #hasOmitted = false;

  /** @param log receives each complete line */
  constructor(private readonly log: (line: string) => void) {}

  /** The last lines, or the first lines of a Go panic, which name its cause. */
  get tail(): readonly string[] {
    return [...this.#tail];
  }

  /** The tail and any unterminated line, formatted to follow an error message. */
  get evidence(): string {
    const tail = [...this.#tail, this.#lines.rest].filter(isQuotable);
    // The last line shows how far the node got, even if it only repeats a message.
    const lines = tail.filter((line, i) =>
      i === tail.length - 1 || !repeatsMessage(line)
    )
      .map((line) => `\n    ${truncate(line, MAX_QUOTED_LINE)}`);
    const omission = this.#hasOmitted || lines.length < tail.length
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
    this.remember(line);
    this.log(line);
  }

  /** Adds a line to the tail without logging it. */
  remember(line: string): void {
    const isFullPanic = this.#tail.length === TAIL &&
      GO_CRASH.test(this.#tail[0]);
    if (GO_CRASH.test(line)) this.#tail = [line];
    else if (isQuotable(line) && !isFullPanic) {
      // Logged messages replace each other, so they cannot displace an error.
      if (isRoutine(this.#tail.at(-1) ?? "")) {
        this.#tail.pop();
        this.#hasOmitted = true;
      }
      if (this.#tail.push(line) > TAIL) this.#tail.shift();
    }
  }
}
