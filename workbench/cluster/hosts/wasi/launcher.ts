/**
 * Launches the nodes of a run as instances of a WebAssembly module.
 *
 * @module
 */
import { nodeArguments, nodeEnvironment } from "../../options/run_options.ts";
import { type Launcher } from "../launcher.ts";
import {
  connectNode,
  diskOf,
  randomIdle,
  type VirtualWorld,
} from "../virtual_world.ts";
import { MemoryBudget } from "./memory_limit.ts";
import { ModuleNode } from "./module_node.ts";
import { wasiNotes } from "./wasi_notes.ts";

/** The callbacks that observe WebAssembly nodes. */
export interface WasiSettings {
  /** Called just before a WebAssembly node starts or resumes. */
  readonly onModuleRun?: (id: string) => void;
}

const review: Launcher["review"] = ({ findings }, history) =>
  wasiNotes(findings, history);

export function wasiLauncher(
  module: WebAssembly.Module,
  world: VirtualWorld,
  { onModuleRun }: WasiSettings,
): Launcher {
  const { run, scheduler } = world;
  const memoryBudget = new MemoryBudget();
  return {
    idle: randomIdle(run),
    review,
    host(id, runEvents) {
      const { options, events } = connectNode(world, id, runEvents);
      const disk = diskOf(run, options);
      return new ModuleNode(id, scheduler, {
        ...options,
        module,
        onRun: () => onModuleRun?.(id),
        args: nodeArguments(run),
        env: nodeEnvironment(run),
        memoryBudget,
        // A WebAssembly node may write log files, so it gets a disk even
        // without --disk. That disk is erased on every kill.
        disk: run.disk ? disk : { ...disk, wipe: true },
      }, events);
    },
  };
}
