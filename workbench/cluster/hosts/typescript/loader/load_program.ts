/**
 * Loads a node program so that every incarnation of every node gets its own
 * copy of the program's modules, as a process would. A program is compiled
 * once, and starting a node only evaluates the modules' top-level code.
 *
 * @module
 */
import { type Program } from "@glomers/maelstrom";
import { type Instrumentation } from "./compile_module.ts";
import {
  type InstrumentedProgram,
  type LoadedProgram,
} from "./loaded_program.ts";
import { exportedNames, ModuleGraph, type ModuleHost } from "./module_graph.ts";
import { ModuleRegistry } from "./module_instance.ts";
import { ProgramError } from "./program_error.ts";

/**
 * Compiles a program.
 *
 * @param main the file whose default export is the program's function
 * @throws {ProgramError} if the program cannot be loaded
 */
export async function loadProgram(
  main: string,
  host: ModuleHost,
): Promise<LoadedProgram> {
  // The files may change before the program is compiled again.
  const texts = new Map<string, string>();
  const read = (file: string) => {
    const text = texts.get(file) ?? host.read(file);
    texts.set(file, text);
    return text;
  };
  const cachingHost = { ...host, read };
  const instrumented = new Map<Instrumentation, Promise<InstrumentedProgram>>();
  const withVariables = (
    includesLocals = false,
  ): Promise<InstrumentedProgram> =>
    instrumented.getOrInsertComputed(
      includesLocals ? "locals" : "variables",
      load,
    );
  const load = async (instrumentation?: Instrumentation) => ({
    ...await compile(main, cachingHost, instrumentation),
    withVariables,
  });
  return await load(host.breakpoints);
}

async function compile(
  main: string,
  host: ModuleHost,
  instrumentation: Instrumentation | undefined,
): Promise<Omit<InstrumentedProgram, "withVariables">> {
  const graph = new ModuleGraph(host, instrumentation);
  const module = await graph.load(main);
  const noProgram = () =>
    new ProgramError(
      `${main} must export a function as its default export, for example ` +
        "`export default function (node: Node) { ... }`.",
      { file: main },
    );
  if (!exportedNames(module).includes("default")) throw noProgram();
  return {
    shared: [...graph.shared],
    uncompiled: graph.uncompiled,
    files: graph.registrations,
    instantiate(scope, probe) {
      const registry = new ModuleRegistry(host, graph, scope, probe);
      const defaultExport = (): Program => {
        const value = registry.getterOf(module, "default")();
        if (typeof value !== "function") throw noProgram();
        return value as Program;
      };
      return registry.evaluate(module)?.then(defaultExport) ?? defaultExport();
    },
  };
}
