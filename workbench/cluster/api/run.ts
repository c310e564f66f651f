/**
 * Performs and checks one run on this machine, with real, traced or simulated
 * nodes.
 *
 * @module
 */
export { virtualBuiltIns } from "../globals/virtual_built_ins.ts";
export { ProcessNode } from "../nodes/process_node.ts";
export { loadCustomModules, runProcesses, simulate } from "../run/run.ts";
export { openTracer } from "../tracer/open_tracer.ts";
