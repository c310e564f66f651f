/**
 * The solutions that the scenarios measure. Each entry becomes a row in the
 * tables.
 *
 * @module
 */
import { type Subject } from "../subjects.ts";

/** Creates an entry that runs a program under a workload. */
const solution = (workload: string, program: string, flags = ""): Subject => ({
  name: `${program.replace(/.*\//, "")}`,
  flags: `-w ${workload} --program ${program} ${flags}`.trim(),
});

/**
 * Returns a copy of an entry that passes the given arguments to the node
 * program.
 */
const withArguments = (
  subject: Subject,
  ...nodeArguments: string[]
): Subject => ({
  ...subject,
  name: [subject.name, ...nodeArguments].join(" "),
  nodeArguments,
});

const IN_MEMORY = "--allow-loss-on-kill";
const broadcast = solution("broadcast", "broadcast.ts", IN_MEMORY);
const linKv = solution("lin-kv", "beyond/lin_kv.ts", "--disk");
const CONVERGENCE = "--check-convergence";

export const solutions: readonly Subject[] = [
  solution("echo", "echo.ts"),
  solution("unique-ids", "unique_ids.ts"),
  withArguments(broadcast, "--no-durable"),
  withArguments(broadcast, "--no-durable", "--max-wait", "0"),
  withArguments(broadcast, "--no-durable", "--max-wait", "1000"),
  solution("broadcast", "broadcast.ts"),
  ...["g-counter", "pn-counter"].map((workload) => ({
    ...solution(workload, "counter.ts", CONVERGENCE),
    name: `counter.ts, ${workload}`,
  })),
  solution("kafka", "kafka.ts", CONVERGENCE),
  solution(
    "txn-rw-register",
    "txn.ts",
    `${CONVERGENCE} --consistency-models ` +
      "causal-cerone,strong-session-read-committed",
  ),
  withArguments(
    solution("g-set", "beyond/g_set.ts", IN_MEMORY),
    "--no-durable",
  ),
  linKv,
  withArguments(linKv, "--election-timeout", "4000"),
  solution("txn-list-append", "beyond/list_append.ts", CONVERGENCE),
];
