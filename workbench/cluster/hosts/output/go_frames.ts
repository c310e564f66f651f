/**
 * Distinguishes the frames of a Go program's own code from those of libraries,
 * by the folders that their files come from.
 *
 * @module
 */
import { type SourceLocation } from "@glomers/checkers/findings";

/** A call in the stack of a goroutine. */
export interface Frame extends SourceLocation {
  /** The function, with the path of its package. */
  readonly name: string;
}

/** Matches the path of the package in the name of a function. */
const PACKAGE = /^(?:[^/([]+\/)*[^./([]+/;
/** Matches downloaded modules, and the file that the check for races adds. */
const FOREIGN_FILE = /@v\d|(?:^|\/)vendor\/|\bglomers_pauses\.go$/;
/** Matches the runtime's files, which also define functions of other packages. */
const RUNTIME_FILE = /^(.*\/src\/)(?:runtime|internal\/runtime\/\w+)\/[^/]+$/;
/**
 * Matches the first folder of a path that `-trimpath` has shortened, unless it
 * is a domain name, which no standard package has.
 */
const TRIMMED_FOLDER = /^[^/.:]+\//;
/** Matches the functions through which Go enters a goroutine's own function. */
const ENTRY = /^(?:runtime|sync)\./;

/** Checks whether a function belongs to Maelstrom's library for Go. */
export const isMaelstroms = (name: string): boolean =>
  name.startsWith("github.com/jepsen-io/");

const isDependency = ({ name, file }: Frame): boolean =>
  isMaelstroms(name) || FOREIGN_FILE.test(file);

/**
 * Returns the folder that may be the `src` of a Go installation, because a
 * frame's file is in `src/PACKAGE/`, or is one of the runtime's.
 */
function sourceRootOf({ name, file }: Frame): string | undefined {
  const folder = file.slice(0, file.lastIndexOf("/"));
  const path = PACKAGE.exec(name)?.[0] ?? "";
  return folder.endsWith(`/src/${path}`)
    ? folder.slice(0, -path.length)
    : RUNTIME_FILE.exec(file)?.[1];
}

/**
 * Returns a frame that shows where the program's own files are. Without one of
 * the package `main`, that is the outermost call that can be the program's.
 */
function landmarkIn(frames: readonly Frame[]): Frame | undefined {
  const candidates = frames.filter((frame) => !isDependency(frame));
  return candidates.find(({ name }) => /^main\.main(?:\(\))?$/.test(name)) ??
    candidates.findLast(({ name }) => name.startsWith("main.")) ??
    candidates.findLast(({ name }) => !ENTRY.test(name));
}

/**
 * Returns a function that checks whether a frame is in the program's own code.
 * Names cannot decide that, because a module may be named like a standard
 * package, and a closure that is inlined takes the name of its caller.
 *
 * @param frames all calls of one report, innermost first in each stack
 */
export function ownCodeIn(frames: readonly Frame[]): (frame: Frame) => boolean {
  const ownFile = landmarkIn(frames)?.file ?? "";
  const standardRoots = [...new Set(frames.map(sourceRootOf))]
    .filter((root) => root !== undefined)
    .filter((root) => !ownFile.startsWith(root));
  const isStandard = ({ file }: Frame): boolean => {
    const trimmed = TRIMMED_FOLDER.exec(file)?.[0];
    return trimmed === undefined
      ? standardRoots.some((root) => file.startsWith(root))
      : !ownFile.startsWith(trimmed);
  };
  return (frame) => !isDependency(frame) && !isStandard(frame);
}
