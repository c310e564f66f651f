/**
 * Keeps a program's `console` output off stdout, which carries the protocol.
 *
 * @module
 */
import { object, string } from "../protocol/shapes.ts";

const envelope = object({ src: string, dest: string, body: object({}) });

/** The methods that never write to stdout. All others are redirected. */
const SAFE_METHODS = [
  "assert",
  "context",
  "createTask",
  "error",
  "trace",
  "warn",
];

/**
 * Sends the output of `console` to the log, except for the protocol messages of
 * a program that prints them itself.
 *
 * @param nodeId returns the ID of this node, which is empty before `init`
 */
export function redirectConsole(
  log: (...values: unknown[]) => void,
  nodeId: () => string,
): void {
  const print = console.log.bind(console);
  let onStderr: Console | undefined;
  for (const [name, member] of Object.entries(console)) {
    // A capitalized member is a class.
    const isMethod = typeof member === "function" && /^[a-z]/.test(name);
    if (!isMethod || SAFE_METHODS.includes(name)) continue;
    Reflect.set(console, name, (...values: unknown[]): unknown => {
      onStderr ??= createStderrConsole();
      const method = Reflect.get(onStderr ?? {}, name) ?? log;
      return Reflect.apply(method, onStderr, values);
    });
  }
  console.log = console.info = console.debug = (...values: unknown[]) => {
    if (printedMessages(values, nodeId())) print(...values);
    else log(...values);
  };
}

/**
 * Creates a console that writes only to stderr, or returns undefined in Deno 1.
 * Importing `node:console` instead would slow down the start of every node.
 */
function createStderrConsole(): Console | undefined {
  const process = Reflect.get(globalThis, "process");
  const module = process?.getBuiltinModule?.("node:console");
  return module && new module.Console(process.stderr);
}

/**
 * Returns the lines that `console.log` would print, if they are messages to
 * send. A message that another sender addressed to this node is being printed
 * for debugging.
 */
export function printedMessages(
  [first, ...rest]: readonly unknown[],
  id: string,
): string[] | undefined {
  if (typeof first !== "string" || !/^\s*[{%]/.test(first)) return undefined;
  try {
    const lines = format(first, rest).trim().split("\n");
    const areMessages = lines.every((line) => {
      const value: unknown = JSON.parse(line);
      return envelope.test(value) && (value.src === id || value.dest !== id);
    });
    return areMessages ? lines : undefined;
  } catch {
    return undefined; // The text is not JSON.
  }
}

/** Formats values like `console.log`, closely enough to recognize JSON. */
function format(template: string, values: readonly unknown[]): string {
  const unused = [...values];
  const text = template.replace(/%(?:s|d|i|f|j)/g, (specifier) => {
    if (unused.length === 0) return specifier;
    const value = unused.shift();
    return specifier === "%j" ? JSON.stringify(value) : String(value);
  });
  return [text, ...unused.map(String)].join(" ");
}
