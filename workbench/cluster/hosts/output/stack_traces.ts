/**
 * The formats in which JavaScript, Java, Python, Go, Rust and Ruby print an
 * exception.
 *
 * @module
 */
import { type SourceLocation } from "@glomers/checkers/findings";
import { type MemoryAccess } from "@glomers/checkers/run";
import { panicLocation } from "./goroutines.ts";
import { isLibraryFile } from "./library_files.ts";
import { beginsReport, isFailedCall } from "./uncaught.ts";

/** The content of a stack trace. */
interface Trace {
  /** The exception's class and message. */
  readonly text: string;
  /** The innermost frame that belongs to the node's own code. */
  readonly location?: SourceLocation;
  /**
   * The log line that contains the exception's message, if that line precedes
   * the stack frames.
   */
  readonly header?: string;
  readonly accesses?: readonly MemoryAccess[];
  /** Whether the log shows that the node's own code did not catch it. */
  readonly hasEscaped?: boolean;
}

/** A language's format for stack traces. */
export interface TraceFormat {
  /** Matches the first line that identifies a trace. */
  readonly start: RegExp;
  /** Checks whether a line belongs to the trace that begins with `lines`. */
  continues(line: string, lines: readonly string[]): boolean;
  /** @param before the log lines that immediately precede the trace */
  parse(lines: readonly string[], before: readonly string[]): Trace | undefined;
}

/**
 * Extracts source locations from lines, using a pattern with the named groups
 * `file`, `line` and optionally `column`.
 */
function locationsIn(
  lines: readonly string[],
  pattern: RegExp,
): SourceLocation[] {
  return lines.flatMap((text) => {
    const { file, line, column } = pattern.exec(text)?.groups ?? {};
    if (file === undefined) return [];
    return [{
      file: file.replace(/^file:\/\//, ""),
      line: Number(line),
      ...column !== undefined && { column: Number(column) },
    }];
  });
}

/** Matches a stack frame in the format of V8, the JVM, Firefox or Safari. */
const FRAME = /^\s+at .*(?:\)|:\d+)(?: \{)?$|^[^\s@]*@\S+:\d+:\d+$/;
const SCRIPT_LOCATION =
  /(?:\(|@|at (?:async )?)(?<file>[^()@]+?):(?<line>\d+):(?<column>\d+)\)?(?: \{)?$/;
const JVM_LOCATION = /\((?<file>[\w$]+\.\w+):(?<line>\d+)\)$/;
const JVM_LIBRARY = /^\s+at (?:java|javax|jdk|sun|kotlin|scala|clojure|com)\./;
const EXCEPTION =
  /(?:^|\s)((?:[\w$]+\.)*[\w$]*(?:Error|Exception)(?: \[\w+\])?(?::.*)?)$/;
/**
 * Matches an error whose class name does not end in "Error" or "Exception".
 * Such a line is recognized only directly before the stack frames.
 */
const NAMED_ERROR = /(?:^|\s)([A-Z]\w*: .*)$/;
/**
 * Matches files that are not the node's own code: runtime modules, bundles,
 * installed packages, and the workbench.
 */
const FOREIGN_SCRIPT =
  /^[a-z]{2,}:|\/node_modules\/|\/workbench\/(?:cluster|lab|search)\/(?!tests\/)/;

/** Extracts the source location from a frame of a JavaScript stack trace. */
export function frameLocation(frame: string): SourceLocation | undefined {
  return locationsIn([frame], SCRIPT_LOCATION).at(0);
}

/** Checks whether a line is a frame of a JavaScript or JVM stack trace. */
export const isFrame = (line: string): boolean => FRAME.test(line);

/** Returns the innermost JavaScript frame in the node's own code. */
export function ownScriptLocation(
  frames: readonly string[],
): SourceLocation | undefined {
  return locationsIn(frames, SCRIPT_LOCATION)
    .find(({ file }) => !FOREIGN_SCRIPT.test(file) && !isLibraryFile(file));
}

const javaScriptOrJvm: TraceFormat = {
  start: FRAME,
  continues: (line) =>
    FRAME.test(line) || /^Caused by: |^\s+\.\.\. /.test(line),
  parse(lines, before) {
    const header = before.findLast((line) => EXCEPTION.test(line)) ??
      before.at(-1) ?? "";
    const text = (EXCEPTION.exec(header) ?? NAMED_ERROR.exec(header))?.[1];
    if (text === undefined) return undefined;
    const classes = locationsIn(lines, JVM_LOCATION);
    const ownClasses = locationsIn(
      lines.filter((line) => !JVM_LIBRARY.test(line)),
      JVM_LOCATION,
    );
    return {
      text,
      header,
      hasEscaped: beginsReport(header),
      location: ownScriptLocation(lines) ?? ownClasses[0] ?? classes[0],
    };
  },
};

/** Matches the line that `lib/` logs for a thrown value such as a string. */
const THROWN_VALUE =
  /^(?:\S*: (?:handling .*?|\w+)|uncaught|unhandled rejection): (a value without a stack trace:.*)$/;

/** The simulator adds a frame for the `throw` statement, if it knows it. */
const thrownValue: TraceFormat = {
  start: THROWN_VALUE,
  continues: isFrame,
  parse: ([line, ...frames]) => ({
    text: line.replace(THROWN_VALUE, "$1"),
    location: ownScriptLocation(frames),
    hasEscaped: true,
  }),
};

/** Matches the line that `lib/` logs if the program's function throws. */
const STARTUP_ERROR = /^can't start: (.*) \((at .*)\)$/;

const startupError: TraceFormat = {
  start: STARTUP_ERROR,
  continues: () => false,
  parse([line]) {
    const [, text, frame] = STARTUP_ERROR.exec(line) ?? [];
    return { text, location: ownScriptLocation([frame]) };
  },
};

const PYTHON_START =
  /Traceback \(most recent call last\):$|^ {2}File ".+", line \d+$/;
/** Matches the line between an exception and the one that it led to. */
const PYTHON_CHAIN = /^(?:During handling of the|The) above exception\b/;
const PYTHON_LOCATION = /^\s+File "(?<file>[^"]+)", line (?<line>\d+)/;
const PYTHON_LIBRARY = /^<|\/lib\/python[\d.]*\/|-packages\/|\/glomers_shim\//;
/** Matches the node library, which may be ours or one that the user wrote. */
const PYTHON_NODE_LIBRARY = /(?:^|\/)maelstrom\.py$/;
const namesException = (line: string): boolean =>
  /^\S/.test(line) && !PYTHON_START.test(line) && !PYTHON_CHAIN.test(line);

const python: TraceFormat = {
  start: PYTHON_START,
  // The name of an exception ends the trace, unless a chain continues it.
  continues: (line, lines) =>
    line === "" || PYTHON_CHAIN.test(line) ||
    !namesException(lines.findLast(Boolean) ?? ""),
  parse(lines, before) {
    const text = lines.findLast(namesException);
    if (text === undefined) return undefined;
    const frames = locationsIn(lines, PYTHON_LOCATION)
      .filter(({ file }) => !PYTHON_LIBRARY.test(file));
    const caller = frames.findLast(({ file }) =>
      !PYTHON_NODE_LIBRARY.test(file)
    );
    // The mistake may be in the node library or in the call, so name both.
    const origin = isFailedCall(text) ? caller : frames.at(-1);
    return {
      text: caller && origin !== caller
        ? `${text} (raised at maelstrom.py:${origin?.line})`
        : text,
      location: caller ?? origin,
      hasEscaped: before.some(beginsReport),
    };
  },
};

/** Matches the margin of a line within an exception group. */
const GROUP_MARGIN = /^ +\| ?/;
/** Matches the line that precedes each member of a group, or follows the last. */
const GROUP_SEPARATOR = /^ +\+-.*$/m;

/** A group counts as its first member that is not just a failed call. */
const pythonGroup: TraceFormat = {
  start: /^ +\+ Exception Group Traceback /,
  continues: (line) => GROUP_MARGIN.test(line) || GROUP_SEPARATOR.test(line),
  parse(lines, before) {
    const members = lines.join("\n").split(GROUP_SEPARATOR).slice(1)
      .map((member) =>
        member.split("\n").map((line) => line.replace(GROUP_MARGIN, ""))
      )
      .flatMap((member) => python.parse(member, before) ?? [])
      .filter(({ text }) => !/ sub-exceptions?\)$|^and \d+ more /.test(text));
    return members.find(({ text }) => !isFailedCall(text)) ?? members.at(0);
  },
};

const GO_TRACE_LINE =
  /^$|^\t|^goroutine |^\[signal |^created by |^runtime stack:|^\S+\(.*\)$/;

const go: TraceFormat = {
  start: /^(?:panic|fatal error): /,
  continues: (line) => GO_TRACE_LINE.test(line),
  parse: (lines) => ({
    text: lines[0],
    location: panicLocation(lines.join("\n")),
  }),
};

const RUST_LOCATION = / (?<file>\S+\.rs):(?<line>\d+):(?<column>\d+):?$/;

const rust: TraceFormat = {
  start: /^thread '.*' (?:\(\d+\) )?panicked at /,
  continues: (_, lines) => lines.length === 1 && lines[0].endsWith(":"),
  parse(lines) {
    // Before Rust 1.73, the message was quoted in the first line.
    const message = lines[1] ?? /panicked at '(.*)', /.exec(lines[0])?.[1];
    return {
      text: message === undefined ? "panic" : `panic: ${message}`,
      location: locationsIn(lines, RUST_LOCATION)[0],
      hasEscaped: true,
    };
  },
};

const RUBY_ERROR =
  /^(?<file>\S+\.rb):(?<line>\d+):in .+?': (?<message>.*) \((?<name>[\w:]+)\)$/;

const ruby: TraceFormat = {
  start: RUBY_ERROR,
  continues: (line) => line.startsWith("\tfrom "),
  parse(lines) {
    const { name, message } = RUBY_ERROR.exec(lines[0])?.groups ?? {};
    return {
      text: `${name}: ${message}`,
      location: locationsIn(lines, RUBY_ERROR)[0],
    };
  },
};

/**
 * Returns the origin of a log line. Rust prints the location of a panic before
 * its message, and JavaScript prints stack frames after it.
 */
export function locationOfReport(
  lineBefore: string,
  frames: readonly string[],
): SourceLocation | undefined {
  return rust.start.test(lineBefore)
    ? locationsIn([lineBefore], RUST_LOCATION).at(0)
    : ownScriptLocation(frames);
}

/** All formats that are recognized. */
export const traceFormats: readonly TraceFormat[] = [
  javaScriptOrJvm,
  thrownValue,
  startupError,
  pythonGroup,
  python,
  go,
  rust,
  ruby,
];
