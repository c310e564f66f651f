/**
 * Recognizes the data races that Go reports in a node's log.
 *
 * @module
 */
import { type LoggedProblem, type MemoryAccess } from "@glomers/checkers/run";
import { type TraceFormat } from "./stack_traces.ts";

const ACCESS = /^(?:previous )?(?<kind>(?:atomic )?(?:read|write)) at 0x/i;
const FRAME = /^ {2}(?<name>\S.*)\n {6}(?<file>.+\.go):(?<line>\d+)/gm;
/** Matches the package in the name of a function. */
const PACKAGE = /^(?:[\w.-]+\/)*[\w-]+/;
/** Matches the files of the runtime and of downloaded modules. */
const LIBRARY = /\/src\/(?:runtime|internal)\/|@v\d|\/vendor\//;
/**
 * Maelstrom's library stores the node's name without a lock, which a program
 * cannot change. A peer's early message is enough to race with that write,
 * so the race is only counted beside the verdict.
 */
const LIBRARY_INIT = "maelstrom/demo/go.(*Node).Init()";

/** The report of a program that was built with `-race`. */
export const raceReport: TraceFormat = {
  start: /^WARNING: DATA RACE$/,
  // Other goroutines may log in the middle of a report.
  continues: (line) => !/^(?:={18}$|panic: |fatal error: )/.test(line),
  parse(lines) {
    const stacks = lines
      .filter((line) => /^$|^ {2}/.test(line) || ACCESS.test(line))
      .join("\n").split("\n\n").filter((stack) => ACCESS.test(stack));
    const accesses = stacks.flatMap(accessIn);
    const location = accesses.at(0)?.location;
    return stacks.some((stack) => stack.includes(LIBRARY_INIT))
      ? {
        text: "data race with the node library's init",
        location,
        hasEscaped: true,
      }
      : { text: "data race", location, accesses };
  },
};

/** Locates an access in the node's own code, or else in a library. */
function accessIn(stack: string): MemoryAccess[] {
  const frames = [...stack.matchAll(FRAME)].map(({ groups = {} }) => groups);
  const frame = frames.find(({ name, file }) =>
    name.startsWith("main.") ||
    !LIBRARY.test(file) && !file.includes(`/src/${PACKAGE.exec(name)}/`)
  ) ?? frames.at(0);
  const kind = ACCESS.exec(stack)?.groups?.kind.toLowerCase();
  if (frame === undefined || kind === undefined) return [];
  return [{ kind, location: { file: frame.file, line: Number(frame.line) } }];
}

/** Checks whether a logged problem proves that a program has a data race. */
export const isDataRace = (
  { accesses, text }: Pick<LoggedProblem, "accesses" | "text">,
): boolean =>
  accesses !== undefined || text.startsWith("fatal error: concurrent map ");
