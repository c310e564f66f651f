/**
 * Rewrites a module for wasi-threads so that the simulator can schedule its
 * threads. The instructions `memory.atomic.wait32` and `memory.atomic.notify`
 * become calls to the host, because a real wait would block the simulator. Only
 * one thread runs at a time, so the memory no longer needs to be shared.
 *
 * @module
 */
import {
  BinaryReader,
  encodeList,
  encodeNumber,
  encodePart,
  encodeText,
  HEADER,
  section,
  sectionsOf,
} from "./binary_format.ts";
import { opcode, readInstruction } from "./instructions.ts";

/** The name of the new imports' module, and of the section with the limits. */
export const THREADS = "glomers_threads";

/** The kinds of import and export. */
const [FUNCTION, MEMORY] = [0, 2];
/** The flags of a memory's limits. */
const [HAS_MAXIMUM, SHARED] = [1, 2];
const [I32, I64, FUNCTION_TYPE] = [0x7f, 0x7e, 0x60];

/** The new imports. Each takes its instruction's operands and static offset. */
const CALLS = [
  { name: "wait", code: opcode.wait32, parameters: [I32, I32, I64, I32] },
  { name: "notify", code: opcode.notify, parameters: [I32, I32, I32] },
];

/**
 * Returns a module whose threads wait by calling the host. A module without a
 * shared memory is returned unchanged.
 *
 * @throws {Error} if a module with threads uses an unsupported feature
 */
export function withSimulatedThreads(
  module: Uint8Array<ArrayBuffer>,
): Uint8Array<ArrayBuffer> {
  const sections = sectionsOf(new BinaryReader(module.subarray(HEADER)));
  const imports = readImports(sections.get(section.imports));
  const types = sections.get(section.types);
  if (imports === undefined || types === undefined) return module;
  const typeCount = types.number();
  const firstNew = imports.entries.length - 1;
  const readFunction = (reader: BinaryReader): number[] =>
    renumber(reader.number(), firstNew);

  const rewriters: Record<number, (reader: BinaryReader) => number[]> = {
    [section.types]: (reader) => [
      ...encodeNumber(typeCount + CALLS.length),
      ...reader.bytes.subarray(reader.at),
      ...CALLS.flatMap(({ parameters }) =>
        [FUNCTION_TYPE].concat(encodePart(parameters), encodePart([I32]))
      ),
    ],
    [section.imports]: () =>
      encodeList(imports.entries.concat(CALLS.map(({ name }, index) => [
        ...encodeText(THREADS),
        ...encodeText(name),
        FUNCTION,
        ...encodeNumber(typeCount + index),
      ]))),
    [section.exports]: (reader) =>
      encodeList(reader.list(() => {
        const [name, kind] = [reader.text(), reader.number()];
        const index = kind === FUNCTION
          ? readFunction(reader)
          : encodeNumber(reader.number());
        return [...encodeText(name), kind, ...index];
      })),
    [section.start]: readFunction,
    [section.elements]: (reader) =>
      encodeList(reader.list(() => {
        const start = reader.at;
        if (reader.number() !== 0) {
          throw new Error("a module with threads must have one static table");
        }
        while (reader.hasMore && readInstruction(reader).code !== opcode.end);
        const head = reader.since(start);
        const length = reader.number();
        const functions = Array.from({ length }, () => readFunction(reader));
        return [...head, ...encodeList(functions)];
      })),
    [section.code]: (reader) =>
      encodeList(reader.list(() => rewriteBody(reader.part(), firstNew))),
  };

  const parts = [[...module.subarray(0, HEADER)]];
  for (const [id, reader] of sections) {
    // Names and debugging information would refer to the old code.
    if (typeof id === "string") continue;
    parts.push([id], encodePart(rewriters[id]?.(reader) ?? [...reader.bytes]));
  }
  const limits = encodePart([...encodeText(THREADS), ...imports.limits]);
  return new Uint8Array([...parts, section.custom, limits].flat());
}

/** Creates the memory of a rewritten module. Other modules have their own. */
export function createMemory(
  module: WebAssembly.Module,
): WebAssembly.Memory | undefined {
  const [limits] = WebAssembly.Module.customSections(module, THREADS);
  if (limits === undefined) return undefined;
  const reader = new BinaryReader(new Uint8Array(limits));
  const [initial, maximum] = [reader.number(), reader.number()];
  return new WebAssembly.Memory({ initial, maximum });
}

/** Reads the imports if they are functions and a shared memory. */
function readImports(
  reader: BinaryReader | undefined,
): { entries: number[][]; limits: number[] } | undefined {
  const entries: number[][] = [];
  let limits: number[] | undefined;
  reader?.number();
  while (reader?.hasMore) {
    const names = [reader.text(), reader.text()].flatMap(encodeText);
    const [kind, type] = [reader.number(), reader.number()];
    if (kind === FUNCTION) {
      entries.push([...names, kind, ...encodeNumber(type)]);
    } else if (kind === MEMORY && type === (SHARED | HAS_MAXIMUM) && !limits) {
      limits = [reader.number(), reader.number()].flatMap(encodeNumber);
      entries.push([...names, kind, HAS_MAXIMUM, ...limits]);
    } else return undefined;
  }
  return limits && { entries, limits };
}

/** Encodes a function's index. The new imports precede all defined functions. */
const renumber = (index: number, firstNew: number): number[] =>
  encodeNumber(index < firstNew ? index : index + CALLS.length);

function rewriteBody(reader: BinaryReader, firstNew: number): number[] {
  // Each group of local variables has a count and a type.
  for (let left = 2 * reader.number(); left > 0; left--) reader.number();
  const body = [...reader.since(0)];
  while (reader.hasMore) {
    const start = reader.at;
    const { code, last } = readInstruction(reader);
    const call = CALLS.findIndex((call) => call.code === code);
    if (call >= 0) {
      body.push(opcode.constant, ...encodeNumber(last));
      body.push(opcode.call, ...encodeNumber(firstNew + call));
    } else if (code === opcode.call) {
      body.push(code, ...renumber(last, firstNew));
    } else body.push(...reader.since(start));
  }
  return encodePart(body);
}
