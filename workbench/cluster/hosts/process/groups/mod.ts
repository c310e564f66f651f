/**
 * The process groups of this operating system.
 *
 * @module
 */
import { IS_WINDOWS } from "@glomers/common/platform";
import * as posix from "./posix.ts";
import { type ProcessGroups } from "./process_groups.ts";
import * as windows from "./windows.ts";

export type { PipedProcess, Watchdog } from "./process_groups.ts";

const groups: ProcessGroups = IS_WINDOWS ? windows : posix;

export const { signalGroup, spawnPiped, startWatchdog } = groups;
