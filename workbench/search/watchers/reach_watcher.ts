/**
 * Collects the types of message, the handlers and the situations of one run.
 *
 * @module
 */
import { type JournalSink, situationsIn } from "@glomers/cluster";
import { truncate } from "@glomers/common";
import { MAX_NAME_LENGTH, MAX_NAMES, type RunReach } from "../reach.ts";

export class ReachWatcher {
  readonly #nodes: ReadonlySet<string>;
  readonly #sent = new Set<string>();
  readonly #reached = new Set<string>();
  /** Whether a message has arrived for each handler. */
  readonly #handlers = new Map<string, boolean>();
  #idleHandlers = 0;
  #isTruncated = false;

  constructor(nodeIds: readonly string[]) {
    this.#nodes = new Set(nodeIds);
  }

  readonly onMessage: JournalSink = ({ type: event, packet }) => {
    if (event === "send") {
      if (!this.#nodes.has(packet.dest) || !this.#nodes.has(packet.src)) return;
      this.#add(this.#sent, packet.body.type);
    } else if (event === "recv" && this.#idleHandlers > 0) {
      const { type } = packet.body;
      if (this.#handlers.get(type) !== false || !this.#nodes.has(packet.dest)) {
        return;
      }
      this.#handlers.set(type, true);
      this.#idleHandlers--;
    }
  };

  readonly onHandler = (type: string): void => {
    if (this.#handlers.has(type) || !this.#hasRoom(this.#handlers)) return;
    this.#handlers.set(type, false);
    this.#idleHandlers++;
  };

  onLog(text: string): void {
    for (const name of situationsIn(text)) this.#add(this.#reached, name);
  }

  #add(names: Set<string>, name: string): void {
    if (names.has(name)) return;
    const short = truncate(`${name}`, MAX_NAME_LENGTH);
    this.#isTruncated ||= short !== `${name}`;
    if (!names.has(short) && this.#hasRoom(names)) names.add(short);
  }

  #hasRoom({ size }: { size: number }): boolean {
    this.#isTruncated ||= size >= MAX_NAMES;
    return size < MAX_NAMES;
  }

  get reach(): RunReach {
    return {
      sent: [...this.#sent],
      reached: [...this.#reached],
      handlers: [...this.#handlers],
      isTruncated: this.#isTruncated,
    };
  }
}
