/**
 * The headings under which `test`, `simulate` and `fuzz` list their flags.
 *
 * @module
 */
import { type Command } from "@glomers/flags/command";

export const runFlagGroups: Command["flagGroups"] = {
  "Workload and node": ["workload", "bin", "program", "env", "vary"],
  "Runs and seeds": [
    "test-count",
    "seed",
    "seeds",
    "duration",
    "runs",
    "keep-going",
    "shard",
    "results",
    "jobs",
    "seed-timeout",
  ],
  "Cluster and load": [
    "node-count",
    "node",
    "nodes",
    "nodes-file",
    "concurrency",
    "time-limit",
    "rate",
    "request-mix",
    "fresh-reads",
    "no-services",
  ],
  "Network": [
    "latency",
    "latency-dist",
    "delivery",
    "down-queue",
    "p-loss",
    "p-duplicate",
    "ordered-links",
  ],
  "Faults": ["nemesis", "nemesis-interval", "clock-skew", "fault-script"],
  "Disks": [
    "disk",
    "wipe",
    "disk-latency",
    "disk-size",
    "p-corrupt",
    "p-crash",
  ],
  "Checks": ["availability", "recovers-within", "failover-within"],
  "Shrinking and replay": [
    "shrink",
    "shrink-runs",
    "shrink-time",
    "break-at",
    "inspect-port",
    "timed-randomness",
    "keep-ops",
    "keep-faults",
    "schedule",
    "journal-hash",
  ],
  "Exhaustive search": [
    "exhaustive",
    "requests",
    "max-drops",
    "max-kills",
    "max-timers",
    "max-steps",
    "warm-up",
  ],
  "Output": [
    "verbose",
    "json",
    "quiet",
    "no-report",
    "as-maelstrom",
    "log-stderr",
    "log-net-send",
    "log-net-recv",
  ],
};
