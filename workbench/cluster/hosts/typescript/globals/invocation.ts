/**
 * The arguments and environment variables that a simulated program and its
 * packages see. They come from the run alone, never from this machine.
 *
 * @module
 */
import process from "node:process";
import {
  nodeArguments,
  nodeEnvironment,
  type RunOptions,
} from "../../../options/run_options.ts";
import { currentScope, type NodeScope } from "./node_scope.ts";

/** The runtime and the script in `process.argv`. Real paths would vary. */
const COMMAND = ["deno", "simulated-node"];

interface Invocation {
  readonly args: string[];
  readonly argv: string[];
  readonly env: Record<string, string | undefined>;
}

const real: Invocation = {
  args: Deno.args,
  argv: process.argv,
  // `process.env` would call the replacement of `Deno.env`.
  env:
    globalThis.Deno?.permissions.querySync({ name: "env" }).state === "granted"
      ? Deno.env.toObject()
      : {},
};
/** Each incarnation has its own copy, because a program may change it. */
const copies = new WeakMap<NodeScope, Invocation>();
let run: RunOptions | undefined;

/** Sets the run of a TypeScript program, or restores the worker's own values. */
export function invokeWith(options: RunOptions | undefined): void {
  run = options;
}

function current(): Invocation {
  const scope = currentScope();
  const options = run;
  if (options === undefined || scope === undefined) return real;
  return copies.getOrInsertComputed(scope, () => {
    const args = [...nodeArguments(options)];
    return { args, argv: [...COMMAND, ...args], env: nodeEnvironment(options) };
  });
}

/** Returns an object that follows the running node, even if a module keeps it. */
function following<K extends keyof Invocation>(
  name: K,
  empty: Invocation[K],
): Invocation[K] {
  return new Proxy(empty, {
    get: (_, key) => Reflect.get(current()[name], key),
    set: (_, key, value) =>
      Reflect.set(current()[name], key, name === "env" ? `${value}` : value),
    has: (_, key) => Reflect.has(current()[name], key),
    deleteProperty: (_, key) => Reflect.deleteProperty(current()[name], key),
    ownKeys: () => Reflect.ownKeys(current()[name]),
    getOwnPropertyDescriptor: (_, key) =>
      Reflect.getOwnPropertyDescriptor(current()[name], key),
  });
}

const env = following("env", {});

/** The replacements for properties of `process`. */
export const processInvocation: Pick<typeof process, "argv" | "argv0" | "env"> =
  {
    argv: following("argv", []),
    argv0: COMMAND[0],
    env,
  };

/** The replacements for properties of `Deno`. */
export const denoInvocation: Pick<typeof Deno, "args" | "env"> = {
  args: following("args", []),
  env: {
    get: (name) => env[name],
    has: (name) => env[name] !== undefined,
    set: (name, value) => void (env[name] = value),
    delete: (name) => void delete env[name],
    toObject: () => ({ ...env }) as Record<string, string>,
  },
};
