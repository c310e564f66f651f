/**
 * Locates the errors for which the simulator refuses to start a program. The
 * simulator reports only the text of such an error.
 *
 * @module
 */
import { messageOf } from "@glomers/maelstrom/basics";
import { type Program } from "@glomers/maelstrom";
import { type LoadedProgram, ProgramError } from "@glomers/cluster/loader";
import { RunError } from "@glomers/common";
import { placeIn } from "./program.ts";

/** The error that a program threw while it started a node in one run. */
export class StartupErrors {
  #thrown: Error | undefined;

  /** Wraps a program to record the errors of its modules and its function. */
  watch<P extends LoadedProgram>(loaded: P): P {
    const watched = (program: Program): Program => (node) => {
      try {
        return program(node);
      } catch (error) {
        this.#rethrow(error);
      }
    };
    return {
      ...loaded,
      withVariables: async (includesLocals) =>
        this.watch(await loaded.withVariables(includesLocals)),
      withAwaits: async () => this.watch(await loaded.withAwaits()),
      instantiate: (scope, probe) => {
        try {
          const program = loaded.instantiate(scope, probe);
          return program instanceof Promise
            ? program.then(watched, (error) => this.#rethrow(error))
            : watched(program);
        } catch (error) {
          this.#rethrow(error);
        }
      },
    };
  }

  /**
   * Makes the error point to the program's own code. Error reports show only
   * the top stack frame, which could otherwise be inside the library.
   */
  #rethrow(error: unknown): never {
    if (error instanceof Error) {
      this.#thrown ??= error;
      const place = placeIn(error.stack ?? "");
      if (place !== undefined) {
        error.stack =
          `${error}\n    at ${place.file}:${place.line}:${place.column}`;
      }
    }
    throw error;
  }

  /**
   * Adds the program's line to a run's error, if the startup error caused it or
   * its text names one.
   */
  locate(error: unknown): unknown {
    const message = messageOf(error);
    const thrown = this.#thrown;
    if (thrown === undefined || !message.includes(thrown.message)) {
      const place = error instanceof RunError ? placeIn(message) : undefined;
      return place ? new ProgramError(message, place) : error;
    }
    if (thrown instanceof ProgramError) return thrown;
    return new ProgramError(message, placeIn(thrown.stack ?? ""));
  }
}
