/**
 * Abandons a run in which the nodes send messages without bound. Such a run
 * keeps making progress, so the page's inactivity timeout does not end it.
 *
 * @module
 */
import { isClient } from "@glomers/checkers/history";
import { count, moment } from "@glomers/viewer/text";
import { type JournalEvent } from "@glomers/cluster";
import { ProgramError } from "@glomers/cluster/loader";
import { callingLine } from "./send_lines.ts";

/** The number of messages beyond the limit that the error describes. */
const SAMPLE = 100;

export class StormDetector {
  #sent = 0;
  #time = 0;
  readonly #sample: { readonly type: string; readonly line?: number }[] = [];

  /** @param main the path of the program's main module */
  constructor(private readonly limit: number, private readonly main: string) {}

  onMessage({ type, time, packet }: JournalEvent): void {
    if (type !== "send" || isClient(packet.src)) return;
    this.#sent++;
    if (this.#sent <= this.limit || this.#sample.length === SAMPLE) return;
    this.#time = time;
    this.#sample.push({ type: packet.body.type, line: callingLine(this.main) });
  }

  /** @throws {ProgramError} if the nodes have exceeded the limit */
  check(): void {
    if (this.#sample.length < SAMPLE) return;
    const [[type, messages]] = [
      ...Map.groupBy(this.#sample, ({ type }) => type),
    ].sort(([, a], [, b]) => b.length - a.length);
    const [{ line }] = messages;
    const isOneLine = messages.every((message) => message.line === line);
    throw new ProgramError(
      `The run was stopped because the nodes had sent more than ` +
        `${count(this.limit)} messages by ${moment(this.#time)}. Of the last ` +
        `${SAMPLE} messages, ${messages.length} had the type \`${type}\`. ` +
        "Check for messages that are forwarded or resent forever.",
      isOneLine ? { file: this.main, line } : {},
    );
  }
}
