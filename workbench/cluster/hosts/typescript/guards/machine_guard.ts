/**
 * Blocks simulated programs from using the APIs of Deno and Node.js that a seed
 * cannot reproduce, and connects the others to the running node. A blocked
 * access throws an error that suggests an alternative. The guard covers
 * globals, imports of built-in modules and `require`, both in the program and
 * in its dependencies.
 *
 * The workbench itself needs some of these APIs, so it saves references to them
 * before the guard is installed.
 *
 * @module
 */
import { registerHooks, syncBuiltinESMExports } from "node:module";
import process from "node:process";
import { Script } from "node:vm";
import { hostFeatures } from "../globals/host_features.ts";
import { denoInvocation } from "../globals/invocation.ts";
import { currentScope } from "../globals/node_scope.ts";
import { replace } from "../globals/patch.ts";
import { virtualBuiltIns } from "../globals/virtual_built_ins.ts";
import { installVirtualGlobals } from "../globals/virtual_globals.ts";
import { compileWebAssemblyAtOnce } from "../globals/web_assembly.ts";
import { simulatedLibrary } from "../loader/simulated_library.ts";
import {
  type Alternative,
  CLOCK,
  type Functions,
  guardedFunction,
  guardFunctions,
  guardWeb,
  refuse,
  subtleCrypto,
  SYNCHRONOUS_CRYPTO,
} from "./web_guard.ts";

const RANDOMNESS = "crypto.getRandomValues()";
const LOG = "node.log() or console.error()";

/** Patterns of guarded names, each with the alternative to suggest. */
type Guarded = readonly (readonly [names: RegExp, instead: Alternative])[];

/** The modules that programs get a copy of, with the names to guard. */
const builtIns: Readonly<Record<string, Guarded>> = {
  "node:crypto": [
    [/^(random|generate|pseudoRandom|p?rng$)/, RANDOMNESS],
    // These use random keys, padding or nonces.
    [/DiffieHellman|ECDH|^(publicEncrypt|sign|createSign|Sign)$/, RANDOMNESS],
    [
      /^(checkPrime|hkdf|pbkdf2|scrypt)$/,
      "the variant whose name ends in Sync",
    ],
  ],
  "node:inspector": [[/^Session$/, undefined]],
  "node:perf_hooks": [
    [/^(eventLoopUtilization|monitorEventLoopDelay|timerify)$/, CLOCK],
    [/Observer$/, undefined],
  ],
  "node:process": [
    [/^getBuiltinModule$/, "import"],
    [/^(stdin|_*abort|chdir|dlopen|binding|loadEnvFile|p?pid)$/, undefined],
    [/^(cwd|execPath|title|report)$|[eE]xit$|[kK]ill$/, undefined],
    [/[uU]sage$|Memory$|^_?getActive/, undefined],
  ],
  "node:sqlite": [[/^DatabaseSync$/, undefined]],
  "node:timers": [],
  "node:timers/promises": [],
  "node:v8": [[/[hH]eap|Profiler|Coverage|^setFlags|^queryObj/, undefined]],
  // A new context has its own, unguarded Date and Math.
  "node:vm": [[/^(create|runIn|runInNew)Context$/, "runInThisContext()"]],
};

/**
 * The guarded parts of the `Deno` namespace. APIs that need a permission are
 * not listed, because Deno itself blocks them.
 */
const denoApis: Guarded = [
  [/^std(out|err)$/, LOG],
  [/^(stdin|p?pid|memoryUsage|cpuUsage|exit|exitCode|cron)$/, undefined],
  [/^(cwd|execPath|mainModule)$|internal/, undefined],
  [/SignalListener$/, undefined],
];

const builtIn = (name: string): object => process.getBuiltinModule(name) ?? {};

/** Formats a property access: `.name` or `[symbol]`. */
const place = (key: string | symbol): string =>
  typeof key === "string" ? `.${key}` : `[${key.description}]`;

/** Returns a placeholder that throws on any property access or call. */
function guardedValue(name: string, instead: Alternative): object {
  return new Proxy(Function, {
    get: () => refuse(name, instead),
    apply: () => refuse(`${name}()`, instead),
    construct(target) {
      refuse(`new ${name}()`, instead);
      return target;
    },
  });
}

/**
 * Returns a copy of an object with some properties guarded or replaced. The
 * other properties forward to the original, so they reflect later changes.
 */
function guardedObject<T extends object>(
  real: T,
  title: string,
  guarded: Guarded,
  replacements: object = {},
): T {
  const copy: T = Object.create(Object.getPrototypeOf(real));
  for (const key of Reflect.ownKeys(real)) {
    const found = guarded.find(([names]) => names.test(String(key)));
    const name = title + place(key);
    const { value, enumerable } = Object.getOwnPropertyDescriptor(real, key) ??
      {};
    Object.defineProperty(copy, key, {
      configurable: true,
      enumerable,
      ...(found !== undefined && typeof value === "function"
        ? { writable: true, value: guardedFunction(value, name, found[1]) }
        : {
          get() {
            if (found !== undefined) refuse(name, found[1]);
            return Reflect.get(real, key);
          },
          set(to: unknown) {
            Reflect.set(real, key, to);
          },
        }),
    });
  }
  return Object.defineProperties(
    copy,
    Object.getOwnPropertyDescriptors(replacements),
  );
}

/**
 * Converts a module name for messages: `node:timers/promises` becomes
 * `timers.promises`.
 */
const titleOf = (module: string) =>
  module.replace("node:", "").replace("/", ".");

/**
 * The copies of the built-in modules, which exist after {@linkcode install}.
 */
const guardedModules = new Map<string, object>();

/**
 * Returns the guarded version of a built-in module, or undefined if it needs no
 * guard.
 */
const guardedModule = (name: string): object | undefined =>
  guardedModules.get(name);

/**
 * Returns the guarded version of a module's export, without triggering the
 * guard.
 */
function guardedExport(module: string, name: string): unknown {
  const found = builtIns[module].find(([names]) => names.test(name));
  const copy = guardedModules.get(module) ?? {};
  const { value } = Object.getOwnPropertyDescriptor(copy, name) ?? {};
  return found === undefined || typeof value === "function"
    ? Reflect.get(copy, name)
    : guardedValue(`${titleOf(module)}.${name}`, found[1]);
}

/**
 * The key of the global symbol through which generated modules reach this
 * module.
 */
const GLOBAL_KEY = "glomers: machine guard";

/** Generates the source of a module that replaces a built-in module. */
function sourceOf(name: string): string {
  const names = Object.getOwnPropertyNames(builtIn(name))
    .filter((key) => key !== "default");
  const module = JSON.stringify(name);
  return [
    `const { guardedExport, guardedModule } = globalThis[Symbol.for("${GLOBAL_KEY}")];`,
    `const module = guardedModule(${module});`,
    `export { module as default, module as "module.exports" };`,
    ...names.map((key, i) =>
      `const x${i} = guardedExport(${module}, "${key}");\n` +
      `export { x${i} as "${key}" };`
    ),
  ].join("\n");
}

/**
 * Generates a module that exports the node library, for the shared modules that
 * import "glomers".
 */
const sourceOfLibrary = (): string =>
  [
    `const { library } = globalThis[Symbol.for("${GLOBAL_KEY}")];`,
    `export const { ${Object.keys(simulatedLibrary).join(", ")} } = library;`,
  ].join("\n");

/** Additional functions and classes to guard, grouped by owner. */
const functions: Functions = [
  ...subtleCrypto(SYNCHRONOUS_CRYPTO),
  [
    // Deno loads this module without calling the module hooks.
    builtIn("node:worker_threads"),
    "worker_threads.",
    "Worker MessageChannel BroadcastChannel",
    undefined,
  ],
  [
    Script.prototype,
    "vm.Script.",
    "runInContext runInNewContext",
    "runInThisContext()",
  ],
];

/** Makes a guarded `exit` end the running node, if there is one. */
function connectExit(owner: Pick<typeof Deno, "exit">): void {
  const guarded = owner.exit;
  owner.exit = (status) => {
    const node = currentScope()?.process;
    node?.exit((status ?? node.exitCode ?? 0) & 0xff);
    return guarded(status);
  };
  const ofWorker = Object.getOwnPropertyDescriptor(owner, "exitCode");
  Object.defineProperty(owner, "exitCode", {
    set(status: number): void {
      const node = currentScope()?.process;
      if (node) node.exitCode = status;
      else ofWorker?.set?.call(owner, status);
    },
  });
}

/** Makes `process.stdout` the stdout of the running node, if there is one. */
function connectStdout(): void {
  const { stdout, stdout: { write } } = process;
  stdout.write = (output: string | Uint8Array, ...rest: unknown[]): boolean => {
    const node = currentScope()?.process;
    if (!node) return Reflect.apply(write, stdout, [output, ...rest]);
    node.print(output);
    const callback = rest.at(-1);
    if (typeof callback === "function") queueMicrotask(() => callback());
    return true;
  };
}

/**
 * Installs the virtual globals and the guards. The guards take effect after
 * `start` of `web_guard.ts` is called. Call this function only once.
 */
export function install(): void {
  installVirtualGlobals();
  compileWebAssemblyAtOnce();
  const replacements = virtualBuiltIns();
  for (const [name, guarded] of Object.entries(builtIns)) {
    guardedModules.set(
      name,
      guardedObject(builtIn(name), titleOf(name), guarded, replacements[name]),
    );
  }
  // The generated modules must not appear to be inside node_modules, because
  // Deno would then look for them on disk instead of calling the load hook.
  // It would do the same for a name that could be that of a CommonJS file.
  const prefix = new URL("/glomers/guarded/", import.meta.url).href;
  const suffix = ".mjs";
  const shared = { guardedExport, guardedModule, library: simulatedLibrary };
  Reflect.set(globalThis, Symbol.for(GLOBAL_KEY), shared);
  registerHooks({
    resolve(specifier, context, next) {
      const name = `node:${specifier.replace(/^node:/, "")}`;
      if (name === "node:async_hooks") {
        // Binding slows timers down, so it begins only when it is needed.
        const { AsyncLocalStorage } = process.getBuiltinModule(name);
        hostFeatures.bindContext = (callback) =>
          AsyncLocalStorage.bind(callback);
      }
      if (guardedModules.has(name)) {
        return {
          url: prefix + encodeURIComponent(name) + suffix,
          shortCircuit: true,
        };
      }
      return specifier === "glomers"
        ? { url: prefix + specifier + suffix, shortCircuit: true }
        : next(specifier, context);
    },
    load(url, context, next) {
      if (url.endsWith(".json") && context.conditions.includes("require")) {
        // Once a hook exists, Deno would evaluate the file as JavaScript.
        return { ...next(url, context), format: "json" };
      }
      if (!url.startsWith(prefix)) return next(url, context);
      const name = decodeURIComponent(url.slice(prefix.length, -suffix.length));
      const source = name === "glomers" ? sourceOfLibrary() : sourceOf(name);
      return { format: "module", source, shortCircuit: true };
    },
  });
  guardWeb();
  guardFunctions(functions);
  syncBuiltinESMExports();
  replace(
    globalThis,
    "Deno",
    guardedObject(Deno, "Deno", denoApis, {
      ...denoInvocation,
      refTimer() {},
      unrefTimer() {},
    }),
  );
  replace(globalThis, "process", guardedModule("node:process"));
  // In the npm package, the bare name refers to the original object.
  connectExit(globalThis.Deno);
  connectExit(globalThis.process);
  connectStdout();
  // Node's default listener reads `process.pid`, which is guarded.
  process.removeAllListeners("warning");
  process.on("warning", (warning) => console.error(`${warning}`));
}
