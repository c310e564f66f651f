/**
 * Locates the errors for which the simulator refuses to start a program. The
 * simulator reports only the text of such an error.
 *
 * @module
 */
import { messageOf } from "../../lib/errors.ts";
import { type Program } from "../../lib/maelstrom.ts";
import { placeIn, ProgramError } from "./program.ts";

/** The error that a program threw while it set up a node in one run. */
export class StartupErrors {
  #thrown: Error | undefined;

  /** Wraps a program to record the error that it throws. */
  watch(program: Program): Program {
    return (node) => {
      try {
        return program(node);
      } catch (error) {
        if (error instanceof Error) this.#thrown ??= error;
        throw error;
      }
    };
  }

  /** Adds the program's line to a run's error, if the startup error caused it. */
  locate(error: unknown): unknown {
    const message = messageOf(error);
    const thrown = this.#thrown;
    if (thrown === undefined || !message.includes(thrown.message)) return error;
    return new ProgramError(message, placeIn(thrown.stack ?? ""));
  }
}
