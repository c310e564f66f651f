/**
 * Detects that a program was denied access to a resource, such as a file.
 *
 * @module
 */
import { refusals } from "@glomers/cluster/web-guard";
import type { Unusable } from "../verdict.ts";

const MAX_PERMISSION_ERRORS = 100;

const PERMISSION_ADVICE =
  "A simulated program cannot use the network, processes, facts about this " +
  "machine, or files other than its own and those of its packages, because a " +
  "seed cannot reproduce them. Use the node's messages, disk and arguments instead.";

/** Matches the name of a package in `node_modules` or in Deno's cache. */
const PACKAGE =
  /.*\/node_modules\/((?:@[^/]+\/)?[^/]+)\/|\/npm\/[^/]+\/((?:@[^/]+\/)?[^/]+)\/\d/;
/** Matches a stack frame in a file, as opposed to one of the runtime. */
const FILE_FRAME = /[ (](?:file:)?\//;

/** Formats a stack frame to follow an error, with its package if it has one. */
function describePlace(frame: string): string {
  const name = PACKAGE.exec(frame)?.slice(1).join("");
  return `${
    name === undefined ? "" : `in the package ${name}, `
  }${frame.trim()}`;
}

/** Names the function of the runtime that threw an error, and its caller. */
function describeCall({ stack }: Error): string {
  const frames = `${stack}`.split("\n").filter((line) => /^ +at /.test(line));
  const caller = frames.findIndex((frame) => FILE_FRAME.test(frame));
  if (caller < 0) return "";
  const name = /(\w+)\]? \(/.exec(frames[caller - 1] ?? "")?.[1];
  return `${name ? ` for ${name}()` : ""}, ${describePlace(frames[caller])}`;
}

const whyDenied = (path: string, access: string) =>
  `${path} used a resource that the simulation does not provide: ${access}\n` +
  "To keep using this resource, make the file executable " +
  "with a shebang line, and pass it to `simulate --bin`, which starts it as a process.";

/** An import that the worker could not read. */
export interface DeniedImport {
  readonly specifier: string;
  readonly isRequired: boolean;
}

const whyNotLoaded = (path: string, { specifier, isRequired }: DeniedImport) =>
  `${path} cannot load "${specifier}". ` +
  (isRequired
    ? "A simulation cannot find the file of a call of require(). Use a static " +
      '`import` instead, and add `with { type: "json" }` for a JSON file.'
    : "Check the name, and use a static `import` if the name is computed.");

/** Finds permission errors and the guard's errors in a program's output. */
export class DenialDetector {
  /** The most recent denied access of the current run, with advice. */
  found: Unusable | undefined;
  #program = "";
  /** The distinct messages of the latest permission errors of all runs. */
  readonly #errors: { access: string; call: string; denied?: DeniedImport }[] =
    [];

  reset(program: string): void {
    this.#program = program;
    this.found = undefined;
  }

  addPermissionError(error: Error, denied?: DeniedImport): void {
    // Omit the runtime's advice, because a user cannot pass flags to a worker.
    const access = error.message.replace(/, run again.*/s, "");
    if (
      access === "" || this.#errors.some((known) => known.access === access)
    ) return;
    this.#errors.push({ access, call: describeCall(error), denied });
    if (this.#errors.length > MAX_PERMISSION_ERRORS) this.#errors.shift();
  }

  readonly scan = (text: string): void => {
    const error = this.#errors.findLast(({ access }) => text.includes(access));
    const refusal = refusals().find((entry) => text.includes(entry.text));
    if (error?.denied && !refusal) {
      this.found = { unusable: whyNotLoaded(this.#program, error.denied) };
      return;
    }
    // A refusal already names its own alternative.
    const access = refusal
      ? `${refusal.text}, ${describePlace(refusal.where)}.`
      : error && `${error.access}${error.call}.\n${PERMISSION_ADVICE}`;
    if (access) this.found = { unusable: whyDenied(this.#program, access) };
  };
}
