/**
 * The faults that an option imposes on a whole run, such as message loss or a
 * small disk. Their rows in the table have the column `fault`.
 *
 * @module
 */
import { counted } from "@glomers/common";
import { type StandingFault } from "./option.ts";
import {
  defaultsOf,
  isSet,
  OPTION_ROWS,
  type OptionRow,
  type OptionValues,
} from "./rows.ts";

export type FaultRow = OptionRow & { readonly fault: StandingFault };

export const FAULT_ROWS: readonly FaultRow[] = OPTION_ROWS.filter(
  (row): row is FaultRow => row.fault !== undefined,
);

/** The values under which the network and the clocks have no standing fault. */
export const CALM_VALUES: Partial<OptionValues> = defaultsOf(
  FAULT_ROWS.filter(({ fault }) => fault.target !== "disks"),
);

/** Returns the standing faults that a run has. */
export const standingFaultsOf = (run: Partial<OptionValues>): FaultRow[] =>
  FAULT_ROWS.filter((row) => isSet(row, run));

/** Names the limit that `--capacity` sets. */
export const describeCapacity = (capacity: number): string =>
  `a capacity of ${counted(capacity, "message")} per second`;

/** Names the standing faults of a run, as in `2% message loss`. */
export const describeStandingFaults = (run: Partial<OptionValues>): string[] =>
  standingFaultsOf(run).map(({ key, fault }) => fault.describe(run[key]));
