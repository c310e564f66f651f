/**
 * Detects that a program was denied access to a resource, such as a file.
 *
 * @module
 */
import { refusals } from "@glomers/cluster/machine-guard";
import type { Unusable } from "./verdict.ts";

const MAX_PERMISSION_ERRORS = 100;

const PERMISSION_ADVICE =
  "A simulated program cannot use files, the network, processes or " +
  "environment variables, because a seed cannot reproduce them. Use the " +
  "node's messages, disk and arguments instead.";

const whyDenied = (path: string, access: string) =>
  `${path} used a resource that the simulation does not provide: ${access}\n` +
  "To keep using this resource, make the file executable " +
  "with a shebang line, and pass it to --bin, which starts it as a process.";

/** Finds permission errors and the guard's errors in a program's output. */
export class DenialDetector {
  /** The most recent denied access of the current run, with advice. */
  found: Unusable | undefined;
  #program = "";
  /** The distinct messages of the latest permission errors of all runs. */
  readonly #errors: string[] = [];

  reset(program: string): void {
    this.#program = program;
    this.found = undefined;
  }

  addPermissionError({ message }: Error): void {
    // Omit the runtime's advice, because a user cannot pass flags to a worker.
    const access = message.replace(/, run again.*/s, "");
    if (access === "" || this.#errors.includes(access)) return;
    if (this.#errors.push(access) > MAX_PERMISSION_ERRORS) this.#errors.shift();
  }

  readonly scan = (text: string): void => {
    const error = this.#errors.findLast((message) => text.includes(message));
    const refusal = refusals().find((entry) => text.includes(entry.text));
    // A refusal already names its own alternative.
    const access = refusal
      ? `${refusal.text}, ${refusal.where}.`
      : error && `${error}.\n${PERMISSION_ADVICE}`;
    if (access) this.found = { unusable: whyDenied(this.#program, access) };
  };
}

/**
 * Calls `observe` with each permission error as it is created, because the
 * program or the library may catch the error and pass on only its text.
 */
export function observePermissionErrors(observe: (error: Error) => void): void {
  // The runtime holds its own reference to the class, so the class cannot be
  // replaced. Its `super()` call can be redirected.
  Object.setPrototypeOf(
    Deno.errors.NotCapable,
    class extends Error {
      constructor(message?: string, options?: ErrorOptions) {
        super(message, options);
        observe(this);
      }
    },
  );
}
