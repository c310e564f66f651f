/**
 * The interface between the loader and a simulated node. It has its own module,
 * so that commands that compile nothing do not need the compiler's packages.
 *
 * @module
 */
import { type Node, type Program } from "@glomers/maelstrom";
import { type SourceLocation } from "@glomers/checkers/findings";
import { type NodeScope } from "../globals/node_scope.ts";

/** The default export of a program, for one incarnation of a node. */
export type ProgramInstance = Program & {
  /** The class from the program's copy of the library. @default ours */
  readonly Node?: typeof Node;
};

/** A compiled program. */
export interface LoadedProgram {
  /**
   * Descriptions of the modules that all nodes share, other than the node
   * library and the runtime's built-in modules.
   */
  readonly shared: readonly string[];
  /** The entries of `shared` that are the user's own files. */
  readonly uncompiled?: readonly string[];
  /**
   * Evaluates fresh copies of the modules, and returns the default export. The
   * result is a promise only if a module waits at its top level.
   *
   * @throws whatever the modules throw
   * @throws {ProgramError} if the default export is not a function
   */
  instantiate(
    scope: NodeScope,
    probe?: object,
  ): ProgramInstance | Promise<ProgramInstance>;
  /**
   * Compiles the same text again, with code that reports to the probe that
   * `instantiate` receives. The result is cached.
   */
  withVariables(includesLocals?: boolean): Promise<InstrumentedProgram>;
  /** Does the same for a probe that is an `AwaitRecorder`. */
  withAwaits(): Promise<InstrumentedProgram>;
}

/** A program whose instances need a {@linkcode ProgramProbe}. */
export interface InstrumentedProgram extends LoadedProgram {
  /** The program's own modules. */
  readonly files: ReadonlyMap<string, Registrations>;
}

/** Facts about the calls in a module that register handlers and timers. */
export interface Registrations {
  /** The lines that register a function on behalf of their caller. */
  readonly wrapperLines: ReadonlySet<number>;
  /** The line of each handler in a `serve` call, by "LINE_OF_CALL TYPE". */
  readonly handlerLines: ReadonlyMap<string, number>;
}

/** A variable. Its place has the form "FILE:LINE". */
export type ExposedVariable = readonly [
  name: string,
  place: string,
  read: () => unknown,
];

export type PrivateField = readonly [
  name: string,
  read: (instance: object) => unknown,
];

/** A statement or an expression that a call has reached. */
export interface CallSite {
  /** The name of the function. */
  readonly name: string;
  readonly file: string;
  readonly line: number;
  readonly lastLine: number;
}

/** An `await` in a function. */
export interface AwaitSite {
  readonly location: SourceLocation;
  /** What its expression appears to wait for, such as "a reply". */
  readonly waitsFor: string;
  /** Whether it is in a loop that may wait there for more work. */
  readonly mayBeIdle: boolean;
}

/** The object that code with exposed variables calls. */
export interface ProgramProbe {
  /** A replacement for the global, which lets the probe avoid traps. */
  readonly Proxy: ProxyConstructor;
  /** Checks whether a function with these arguments is setting up the node. */
  isSetUp(...parameters: unknown[]): boolean;
  /** @param self reads `this`, if the function is a constructor */
  addVariables(
    variables: readonly ExposedVariable[],
    self?: () => unknown,
  ): void;
  /** Records the position of the call that `call` identifies, and returns `result`. */
  reach(
    call: unknown,
    site: CallSite,
    variables: () => readonly ExposedVariable[],
    result?: unknown,
  ): unknown;
  addClass(type: { prototype: object }, fields: readonly PrivateField[]): void;
}
