/**
 * Explains the exit of a node whose library could not read a long message.
 *
 * @module
 */
import { type Packet } from "../../network/journal.ts";
import { isGoMessage } from "./message_logs.ts";

/** The longest line that Go's `bufio.Scanner` and asyncio read by default. */
const LIMIT = 65_536;
/** The most bytes that one UTF-16 code unit takes in UTF-8. */
const MAX_EXPANSION = 3;

const GO_ERROR = "bufio.Scanner: token too long";
const ASYNCIO_ERROR = /Separator is (?:not )?found, (?:and|but) chunk/;

/** The first message of an incarnation that exceeds that limit. */
export class LongLine {
  #description: string | undefined;

  /** Records the delivery of a line, which does not include its newline. */
  received(packet: Packet, line: string): void {
    if (line.length * MAX_EXPANSION < LIMIT || this.#description) return;
    const { length } = new TextEncoder().encode(line);
    if (length < LIMIT) return;
    this.#description =
      `It had received a message of type ${packet.body.type} from ` +
      `${packet.src} with ${length.toLocaleString("en")} bytes`;
  }

  /** Returns sentences about that message, if the log shows that it was fatal. */
  explain(log: readonly string[]): string | undefined {
    if (this.#description === undefined) return undefined;
    const limit = `${LIMIT.toLocaleString("en")} bytes`;
    // A program that ignores the error of `Run` logs nothing after its messages.
    if (
      log.some((line) => line.includes(GO_ERROR)) ||
      isGoMessage(log.at(-1) ?? "")
    ) {
      return `${this.#description}, but Maelstrom's library for Go reads only lines below ${limit}. ` +
        "Send only what the receiver lacks, or split the data among several messages or keys.";
    }
    return log.some((line) => ASYNCIO_ERROR.test(line))
      ? `${this.#description}, but asyncio reads at most ${limit} per line by default. ` +
        "Pass a higher limit to its StreamReader."
      : undefined;
  }
}
