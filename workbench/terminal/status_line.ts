/**
 * A progress line at the bottom of a terminal, which is erased before other
 * output is printed.
 *
 * Drawing the line does not save the cursor position, disable wrapping or
 * change any other terminal state. Other output therefore wraps and scrolls
 * normally, and the terminal remains usable if the program is killed.
 *
 * @module
 */
import { escapeControls } from "./print.ts";
import {
  fileOf,
  setStatusEraser,
  terminalColumns,
  writeTrusted,
} from "./standard_streams.ts";

/** The terminal on which the line is drawn. */
export interface Terminal {
  readonly isTTY: boolean;
  /** The width of the terminal, in characters. */
  readonly columns: number;
  write(text: string): void;
}

/**
 * The default terminal. It writes to stderr synchronously, so that the status
 * line and other output appear in the order in which they were written.
 */
const stderr: Terminal = {
  get isTTY() {
    return fileOf("stderr").isTerminal();
  },
  get columns() {
    return terminalColumns();
  },
  write(text) {
    writeTrusted("stderr", text);
  },
};

/** A single line of text that is redrawn in place. */
export class StatusLine {
  #isShown = false;

  /** @param terminal defaults to stderr; nothing is drawn unless it is a TTY */
  constructor(private readonly terminal: Terminal = stderr) {}

  /** Whether the output is a terminal. */
  get isVisible(): boolean {
    return this.terminal.isTTY;
  }

  /**
   * Replaces the line. Long text is truncated, because a wrapped line could not
   * be erased.
   */
  draw(text: string): void {
    if (!this.isVisible) return;
    const { columns } = this.terminal;
    this.terminal.write(
      `\r\x1b[K${escapeControls(text).slice(0, columns - 1)}`,
    );
    this.#isShown = true;
    if (this.terminal === stderr) setStatusEraser(() => this.erase());
  }

  /** Erases the line and leaves the cursor in the first column. */
  erase(): void {
    if (this.#isShown) this.terminal.write("\r\x1b[K");
    this.#isShown = false;
  }
}
