/**
 * Reads the stacks that a Go program prints when it panics or receives SIGQUIT.
 *
 * @module
 */
import { type SourceLocation } from "@glomers/checkers/findings";
import { type Wait } from "../node_host.ts";
import { type Frame, isMaelstroms, ownCodeIn } from "./go_frames.ts";

/** Every Go executable contains this text. */
export const GO_MARK = " Go buildinf:";

interface Goroutine {
  readonly id: number;
  /** What the runtime says that it waits for, such as `chan send`. */
  readonly state: string;
  /** Its calls, innermost first. */
  readonly frames: readonly Frame[];
  /** The `go` statement that started it. */
  readonly start?: Frame;
}

const HEADER = /^goroutine (\d+) [^[]*\[([^\],]+)/m;
const FRAME = /^(created by )?(\S+?)(?:\([^()]*\)| in .*)?\n\t(.+\.go):(\d+)/gm;

/** Matches what the name of a closure adds to that of the function around it. */
const CLOSURE = /\.func\d+$/;

function framesIn(text: string, isStart: boolean = false): Frame[] {
  return [...text.matchAll(FRAME)]
    .filter(([, createdBy]) => (createdBy !== undefined) === isStart)
    .map(([, , name, file, line]) => ({ name, file, line: Number(line) }));
}

const locationOf = ({ file, line }: Frame): SourceLocation => ({ file, line });

/** Returns the innermost line of the node's own code in the trace of a panic. */
export function panicLocation(trace: string): SourceLocation | undefined {
  const frames = framesIn(trace);
  return frames.filter(ownCodeIn(frames)).map(locationOf).at(0);
}

const calls = ({ frames }: Goroutine, pattern: RegExp): boolean =>
  frames.some(({ name }) => pattern.test(name));

function reasonOf(goroutine: Goroutine): string {
  const { state } = goroutine;
  if (calls(goroutine, /\.SyncRPC$/)) return "a reply";
  if (calls(goroutine, /^sync\.\(\*WaitGroup\)\.Wait$/)) return "a WaitGroup";
  if (calls(goroutine, /^sync\.\(\*Cond\)/)) return "a condition";
  if (calls(goroutine, /^sync\.\(\*(?:RW)?Mutex\)/)) return "a lock";
  if (state.startsWith("chan send")) return "a receiver on a channel";
  if (/^chan|^select/.test(state)) return "a channel";
  return state === "sleep" ? "a sleep to end" : "its turn to run";
}

/**
 * Returns the place in the node's code that started a goroutine. If a library did
 * so on its behalf, as `WaitGroup.Go` does, that is the place of the closure.
 */
function originOf(
  { start, frames }: Goroutine,
  isOwn: (frame: Frame) => boolean,
): Frame | undefined {
  if (start === undefined || isOwn(start)) return start;
  const entry = frames.findLast(isOwn);
  return entry && { ...entry, name: entry.name.replace(CLOSURE, "") };
}

/** Lists the goroutines that hold up a request. */
export function waitingGoroutines(dump: string): Wait[] {
  const goroutines = dump.split("\n\n").flatMap((text): Goroutine[] => {
    const [, id, state] = HEADER.exec(text) ?? [];
    const [frames, [start]] = [framesIn(text), framesIn(text, true)];
    return id === undefined ? [] : [{ id: Number(id), state, frames, start }];
  });
  const isOwn = ownCodeIn(goroutines.flatMap(({ frames }) => frames));
  const reader = goroutines.find((each) =>
    calls(each, /^os\.\(\*File\)\.Read$/)
  );
  // The loop that reads stdin starts the handlers, after the line of its read.
  const isHandler = (goroutine: Goroutine): boolean => {
    const origin = originOf(goroutine, isOwn);
    return isMaelstroms(goroutine.start?.name ?? "") ||
      (reader?.frames ?? []).some(({ name, line }) =>
        name === origin?.name && line < origin.line
      );
  };
  return goroutines.flatMap((goroutine) => {
    const waitsFor = reasonOf(goroutine);
    const frames = goroutine.frames.filter(isOwn).map(locationOf);
    // The function of a timer should return, and only `main` waits for a group
    // of goroutines that never end.
    const shouldEnd = goroutine.start?.name === "time.goFunc" ||
      waitsFor === "a WaitGroup" && goroutine.id > 1;
    // An idle loop sleeps or receives. But if nothing reads stdin, it may be stuck.
    const mayBeIdle = waitsFor === "a sleep to end" ||
      reader !== undefined && !shouldEnd &&
        !/lock|receiver|reply/.test(waitsFor);
    const isBackground = !isHandler(goroutine) &&
      (reader !== undefined || goroutine.id > 1);
    const isLeftOut = goroutine === reader || frames.length === 0 ||
      mayBeIdle && isBackground;
    return isLeftOut ? [] : [{ waitsFor, isBackground, frames }];
  });
}
