/**
 * Logs a hint if a service never answers, as when a node is run by hand.
 *
 * @module
 */
import { type Runtime } from "../node/runtime.ts";

/** How long a service may take to send its first reply, in ms. */
const FIRST_REPLY_TIME = 3000;

/** Warns once about each service that is called again but has never replied. */
export class SilentServices {
  readonly #runtime: Runtime;
  /** When to report each service, or Infinity after a reply or a report. */
  readonly #deadlines = new Map<string, number>();

  constructor(runtime: Runtime) {
    this.#runtime = runtime;
  }

  called(service: string): void {
    const now = this.#runtime.now();
    const deadline = this.#deadlines.get(service);
    if (deadline === undefined) {
      this.#deadlines.set(service, now + FIRST_REPLY_TIME);
    } else if (now >= deadline) {
      this.#deadlines.set(service, Infinity);
      this.#runtime.warn?.(
        `${service} has not answered any request in ` +
          `${FIRST_REPLY_TIME / 1000} s. Services exist only when Maelstrom ` +
          "or glomers runs the node.",
      );
    }
  }

  replied(service: string): void {
    if (this.#deadlines.has(service)) this.#deadlines.set(service, Infinity);
  }
}
