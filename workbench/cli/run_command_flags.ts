/**
 * The flags and help that `test` and `simulate` share.
 *
 * @module
 */
import { type Flags, text, toggle } from "@glomers/flags";
import { formatFlagRows } from "@glomers/flags/command";
import {
  workloadFlags,
  workloadIn,
  workloadOf,
} from "@glomers/cluster/options";
import { loadCustomWorkload } from "./custom_workload.ts";

/**
 * The Jepsen flags that are accepted but ignored, each mapped to the reason
 * that its warning gives. A flag with an empty reason produces no warning.
 */
export const jepsenFlagReasons: Readonly<Record<string, string>> = {
  "username": "nodes run as local processes",
  "password": "nodes run as local processes",
  "ssh-private-key": "nodes run as local processes",
  "strict-host-key-checking": "nodes run as local processes",
  "no-ssh": "",
  "leave-db-running": "nodes are always stopped when the run ends",
  "logging-json":
    "messages are always logged as JSON, in the run's journal.jsonl",
};

const takesValue = new Set(["username", "password", "ssh-private-key"]);

/** The definitions of the flags in {@linkcode jepsenFlagReasons}. */
export const jepsenFlags: Flags = Object.fromEntries(
  Object.keys(jepsenFlagReasons).map((name) => [
    name,
    takesValue.has(name)
      ? text({ value: "TEXT", help: "has no effect" })
      : toggle("has no effect"),
  ]),
);

/** The flags of all built-in workloads. */
export const allWorkloadFlags: Flags = Object.fromEntries(
  workloadFlags.map(({ name, flag }) => [name, flag]),
);

/**
 * Formats the flags of the workload that a command line selects, or of all
 * workloads if no workload is selected.
 *
 * @throws {UsageError} if the workload does not exist
 */
export async function workloadHelp(args: readonly string[]): Promise<string> {
  await loadCustomWorkload(args);
  const named = workloadIn(args) === undefined ? undefined : workloadOf(args);
  if (named === undefined) {
    const rows = formatFlagRows(
      workloadFlags.map(({ name, flag, workloads }) => [
        name,
        { ...flag, help: `${workloads.join(", ")}: ${flag.help}` },
      ]),
    );
    return ["Flags of workloads:", "", ...rows].join("\n");
  }
  const rows = formatFlagRows(Object.entries(named.flags ?? {}));
  if (rows.length === 0) return `${named.name} has no flags of its own.`;
  return [`Flags of ${named.name}:`, "", ...rows].join("\n");
}
