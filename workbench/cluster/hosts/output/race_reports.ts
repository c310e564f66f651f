/**
 * Recognizes the data races that Go reports in a node's log.
 *
 * @module
 */
import { type LoggedProblem, type MemoryAccess } from "@glomers/checkers/run";
import { type Frame, ownCodeIn } from "./go_frames.ts";
import { type TraceFormat } from "./stack_traces.ts";

const ACCESS = /^(?:previous )?(?<kind>(?:atomic )?(?:read|write)) at 0x/i;
const FRAME = /^ {2}(\S.*)\n {6}(.+\.go):(\d+)/gm;
/** Matches a method of the node in Maelstrom's library. */
const NODE_METHOD = /maelstrom\/demo\/go\.\(\*Node\)\.(\w+)\(\)$/;

/** The report of a program that was built with `-race`. */
export const raceReport: TraceFormat = {
  start: /^WARNING: DATA RACE$/,
  // Other goroutines may log in the middle of a report.
  continues: (line) => !/^(?:={18}$|panic: |fatal error: )/.test(line),
  parse(lines) {
    const stacks = lines
      .filter((line) => /^$|^ {2}/.test(line) || ACCESS.test(line))
      .join("\n").split("\n\n").filter((stack) => ACCESS.test(stack));
    if (stacks.some(isLibraryInit)) return undefined;
    const accesses = stacks.flatMap(accessIn);
    return { text: "data race", location: accesses.at(0)?.location, accesses };
  },
};

/** Lists the frames of a stack, starting with the innermost. */
const framesOf = (stack: string): Frame[] =>
  [...stack.matchAll(FRAME)].map(([, name, file, line]) => ({
    name,
    file,
    line: Number(line),
  }));

/**
 * Checks whether Maelstrom's library was decoding or storing the node IDs. It
 * holds no lock then, which a program cannot change, and a peer's early message
 * is enough to race with it. The program's own handler of `init` is not exempt.
 */
function isLibraryInit(stack: string): boolean {
  const names = framesOf(stack).map(({ name }) => name);
  return names.some((name, depth) => {
    const method = NODE_METHOD.exec(name)?.[1];
    const isDecoding = names[depth - 1] === "encoding/json.Unmarshal()";
    return method === "Init" || method === "handleInitMessage" && isDecoding;
  });
}

/** Locates an access in the node's own code, or else in a library. */
function accessIn(stack: string): MemoryAccess[] {
  const frames = framesOf(stack);
  const frame = frames.find(ownCodeIn(frames)) ?? frames.at(0);
  const kind = ACCESS.exec(stack)?.groups?.kind.toLowerCase();
  if (frame === undefined || kind === undefined) return [];
  return [{ kind, location: { file: frame.file, line: frame.line } }];
}

/** Checks whether a logged problem proves that a program has a data race. */
export const isDataRace = (
  { accesses, text }: Pick<LoggedProblem, "accesses" | "text">,
): boolean =>
  accesses !== undefined || text.startsWith("fatal error: concurrent map ");
