/**
 * Finds the line of a program that sent each message.
 *
 * @module
 */
import { isClient } from "../../checkers/history.ts";
import { type JournalEvent } from "../../workbench/cluster/network/journal.ts";
import { type ProgramSource } from "../run/protocol.ts";
import { javaScript, placeIn } from "./program.ts";
import { linesOfTypeLiterals } from "./syntax.ts";

/** A stack depth that reaches from the journal to the program. */
const STACK_DEPTH = 40;

/**
 * Returns the innermost line of the main module on the current stack, unless
 * another module of the program made the call.
 */
export function callingLine(main: string): number | undefined {
  const limit: unknown = Reflect.get(Error, "stackTraceLimit");
  Reflect.set(Error, "stackTraceLimit", STACK_DEPTH);
  const { stack = "" } = new Error();
  Reflect.set(Error, "stackTraceLimit", limit);
  const place = placeIn(stack);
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
    this.#replyLines = linesOfTypeLiterals(javaScript(files[main] ?? "", main));
  }

  /** Records a message. The journal calls this while the sender is running. */
  onMessage({ type, packet }: JournalEvent): void {
    if (type !== "send" || isClient(packet.src)) return;
    // The library sends a reply after the handler has returned, so the stack no
    // longer contains the program. The reply's type identifies its line instead.
    const line = isClient(packet.dest)
      ? this.#replyLines.get(packet.body.type)
      : callingLine(this.#main);
    if (line !== undefined) this.byMessage.set(packet.id, line);
  }
}
