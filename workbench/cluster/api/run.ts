/**
 * Performs and checks one run on this machine, with real, traced or simulated
 * nodes.
 *
 * @module
 */
export { virtualBuiltIns } from "../hosts/typescript/globals/virtual_built_ins.ts";
export { ProcessNode } from "../hosts/process/process_node.ts";
export { loadCustomModules, runProcesses, simulate } from "../run/run.ts";
export { openTracer } from "../hosts/tracer/open_tracer.ts";
