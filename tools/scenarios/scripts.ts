/**
 * The scripts that scenarios look at. A new script is a new row.
 *
 * @module
 */
import { type Subject } from "../subjects.ts";

/** A script on the workload that it is for. */
const on = (workload: string, program: string, flags = ""): Subject => ({
  name: `${program.replace(/.*\//, "")}`,
  flags: `-w ${workload} --program ${program} ${flags}`.trim(),
});

/** The same with arguments for the node. */
const told = (subject: Subject, ...nodeArguments: string[]): Subject => ({
  ...subject,
  name: [subject.name, ...nodeArguments].join(" "),
  nodeArguments,
});

const broadcast = on("broadcast", "broadcast.ts");
const linKv = on("lin-kv", "beyond/lin_kv.ts", "--disk");
const CONVERGENCE = "--check-convergence";

export const scripts: readonly Subject[] = [
  on("echo", "echo.ts"),
  on("unique-ids", "unique_ids.ts"),
  broadcast,
  told(broadcast, "--max-wait", "0"),
  told(broadcast, "--max-wait", "1000"),
  told(broadcast, "--durable"),
  ...["g-counter", "pn-counter"].map((workload) => ({
    ...on(workload, "counter.ts", CONVERGENCE),
    name: `counter.ts, ${workload}`,
  })),
  on("kafka", "kafka.ts", CONVERGENCE),
  on(
    "txn-rw-register",
    "txn.ts",
    `${CONVERGENCE} --consistency-models ` +
      "causal-cerone,strong-session-read-committed",
  ),
  on("g-set", "beyond/g_set.ts"),
  linKv,
  told(linKv, "--election-timeout", "4000"),
  on("txn-list-append", "beyond/list_append.ts", CONVERGENCE),
];
