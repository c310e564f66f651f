/**
 * What one start of a node prints to stdout, held to the protocol: for processes
 * and for simulated modules alike.
 *
 * @module
 */
import { truncate } from "../../../checkers/util/truncate.ts";
import { messageOf } from "../../../lib/errors.ts";
import { type Body } from "../../../lib/maelstrom.ts";
import { stringifyJson } from "../../../checkers/util/json.ts";
import { Lines } from "../../../checkers/util/lines.ts";
import { isObject } from "../../../lib/shapes.ts";
import { type NodeEvents } from "./node_host.ts";
import { type Envelope, parseEnvelope } from "./node_output.ts";

/** The maximum length of a node's output line that a message quotes. */
export const MAX_QUOTED_LINE = 400;

/** A line longer than this is no message: 64 MiB. */
const MAX_LINE = 64 << 20;
/** More messages than this in one second are a flood. */
const MAX_MESSAGES_PER_SECOND = 250_000;

export class NodeStdout {
  #lines = new Lines();
  #second = 0;
  #count = 0;
  /** Whether it has printed anything. */
  hasPrinted = false;
  /** Whether it has broken the protocol: the rest is not looked at. */
  #hasFailed = false;

  /**
   * @param fail told what is wrong, after the node's name, and in which line
   * @param now ms
   */
  constructor(
    private readonly id: string,
    private readonly sent: NodeEvents["sent"],
    private readonly fail: (what: string, line?: string) => void,
    private readonly now: () => number,
  ) {}

  add(bytes: Uint8Array): void {
    if (this.#hasFailed) return;
    const lines = this.#lines.add(bytes);
    this.hasPrinted = true;
    if (this.#lines.restLength > MAX_LINE) {
      return this.#refuse(`printed a line longer than ${MAX_LINE} bytes`);
    }
    const second = Math.floor(this.now() / 1000);
    if (second !== this.#second) [this.#second, this.#count] = [second, 0];
    this.#count += lines.length;
    if (this.#count > MAX_MESSAGES_PER_SECOND) {
      return this.#refuse(
        `floods the network: ${this.#count} messages within one second`,
      );
    }
    for (const line of lines) {
      if (this.#hasFailed) return;
      this.#receive(line);
    }
  }

  /** The node is gone: its last line needs no newline. */
  end(): void {
    const { rest } = this.#lines;
    this.#lines = new Lines();
    if (rest !== "" && !this.#hasFailed) this.#receive(rest);
  }

  #receive(line: string): void {
    let message: Envelope;
    try {
      message = parseEnvelope(line);
    } catch (error) {
      return this.#refuse(
        `printed a line to stdout that is ${messageOf(error)}`,
        line,
      );
    }
    const { src, dest, body } = message;
    // A client's request may be passed on in the client's name, as Maelstrom's
    // own raft.py does: the reply then goes straight to the client.
    if (src !== this.id && !src.startsWith("c")) {
      const hint = dest === this.id
        ? '. Check whether "src" and "dest" are swapped'
        : "";
      return this.#refuse(
        `sent a message in the name of "${src}"${hint}`,
        line,
      );
    }
    try {
      this.sent(src, dest, asBody(body), stringifyJson(body));
    } catch (error) {
      this.#refuse(
        `sent a message that can't be delivered: ${messageOf(error)}`,
        line,
      );
    }
  }

  #refuse(what: string, line?: string): void {
    this.#hasFailed = true;
    this.#lines = new Lines(); // it is told what is wrong
    this.fail(what, line);
  }

  /** What it printed that is no message yet, and what to do. */
  get unheard(): string | undefined {
    const text = this.#lines.rest;
    if (text !== "") {
      return `Node ${this.id} has printed ${text.length} characters that no ` +
        `newline ends, so they are no message yet: print each message with a ` +
        `newline, then flush.\n  Its last line: ${
          truncate(text, MAX_QUOTED_LINE)
        }`;
    }
    if (this.hasPrinted) return undefined;
    return `Node ${this.id} has printed nothing to stdout. If it does print, ` +
      `its output waits in a buffer: flush stdout after each message`;
  }
}

/** To clients and services, a body without a type says nothing. */
const asBody = (body: unknown): Body =>
  isObject(body) && isBody(body) ? body : { type: "" };

const isBody = (body: Record<string, unknown>): body is Body =>
  typeof body.type === "string";
