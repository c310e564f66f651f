/**
 * Finds the line of a program that sent each message.
 *
 * @module
 */
import { type Token, tokTypes } from "acorn";
import { isClient } from "@glomers/checkers/history";
import { lineOf, parseModule, stripTypes } from "@glomers/cluster/loader";
import { type JournalEvent } from "@glomers/cluster";
import { senderStack } from "@glomers/search";
import { type ProgramSource } from "../run/protocol.ts";
import { placeIn } from "./program.ts";

/**
 * Returns the innermost line of the main module on the current stack, unless
 * another module of the program made the call.
 */
function callingLine(main: string): number | undefined {
  const place = placeIn(senderStack());
  return place?.file === main ? place.line : undefined;
}

/** The source lines of a run's messages. */
export class SendLines {
  /** The line in the main module, by journal ID. */
  readonly byMessage = new Map<number, number>();
  readonly #main: string;
  readonly #replyLines: ReadonlyMap<string, number>;

  constructor({ main, files }: ProgramSource) {
    this.#main = main;
    this.#replyLines = linesOfTypeLiterals(files[main] ?? "", main);
  }

  /** Records a message. The journal calls this while the sender is running. */
  onMessage({ type, packet }: JournalEvent): void {
    if (type !== "send" || isClient(packet.src)) return;
    // The library sends a reply after the handler has returned, so the stack no
    // longer contains the program. The reply's type identifies its line
    // instead.
    const line = isClient(packet.dest)
      ? this.#replyLines.get(packet.body.type)
      : callingLine(this.#main);
    if (line !== undefined) this.byMessage.set(packet.id, line);
  }
}

/**
 * Finds the object literals with a constant `type`, such as
 * `{ type: "read_ok" }`, and returns their lines by type. A type is omitted if
 * its string occurs anywhere else in the code.
 */
function linesOfTypeLiterals(
  source: string,
  file: string,
): Map<string, number> {
  const code = stripTypes(source, file);
  const tokens: Token[] = [];
  parseModule(code, file, tokens);
  const texts = tokens.map(({ start, end }) =>
    code.slice(start, end).replace(/^["']|["']$/g, "")
  );
  const lines = new Map<string, number>();
  for (const [i, token] of tokens.entries()) {
    const text = texts[i];
    const isType = token.type === tokTypes.string && texts[i - 1] === ":" &&
      texts[i - 2] === "type";
    if (isType && texts.indexOf(text) === texts.lastIndexOf(text)) {
      lines.set(text, lineOf(token));
    }
  }
  return lines;
}
