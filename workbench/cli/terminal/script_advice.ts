import { type FaultScript, formatFaultScript } from "@glomers/cluster/faults";
import { displayPath } from "@glomers/cluster/options";

/** Asks the user to save a fault script that a replay command refers to. */
export const adviseSaving = ({ file, steps }: FaultScript): string =>
  `Before replaying, save this fault script as ${displayPath(file)}:\n\n` +
  formatFaultScript(steps).trimEnd();
