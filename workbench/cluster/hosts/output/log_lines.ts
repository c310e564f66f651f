/**
 * Splits a log into lines, in bounded memory.
 *
 * @module
 */
import { Lines } from "@glomers/common";

/**
 * The length, in characters, at which a line is returned even though its
 * newline has not arrived.
 */
const MAX_PENDING = 1 << 20;

// deno-lint-ignore no-control-regex
const COLOR = /\x1b\[[\d;]*m/g;

/** Removes the escape sequences that color a log. */
export const withoutColors = (text: string): string => text.replace(COLOR, "");

export class LogLines {
  #lines = new Lines();

  /**
   * Appends bytes and returns any newly completed lines, without their
   * newlines.
   */
  add(bytes: Uint8Array): string[] {
    const lines = this.#lines.add(bytes);
    return this.#lines.rest.length > MAX_PENDING
      ? [...lines, ...this.flush()]
      : lines;
  }

  /** The text after the last newline. */
  get rest(): string {
    return this.#lines.rest;
  }

  /** Removes and returns the unterminated line, if there is one. */
  flush(): string[] {
    const { rest } = this.#lines;
    this.#lines = new Lines();
    return rest === "" ? [] : [rest];
  }
}
