/**
 * Selects the benchmark results that appear in docs/data/results.md. The other
 * results are only printed to the terminal.
 *
 * @module
 */
import {
  challenges,
  type Published,
  published,
} from "@glomers/cluster/workloads";

/** A limit or another author's figure, in the unit of our measurement. */
interface Reference {
  readonly name: string;
  readonly value: number;
}

/**
 * A benchmark area, a pattern that selects one of its rows by name, and the
 * label for that row in results.md. If the pattern matches several rows, the
 * first row is used.
 */
export type Selection = readonly [
  area: string,
  figure: RegExp,
  label: string,
  reference?: Reference,
];

/** A table of results.md, with the paragraph that says how it is measured. */
export interface Section {
  readonly title: string;
  readonly method: string;
  readonly selections: readonly Selection[];
}

/** Selects a row whose name also serves as its label. */
const named = (
  area: string,
  figure: string,
): Selection => [area, new RegExp(`^${figure}`), figure];

const costRows = (
  area: string,
  work: string,
): Selection[] => [
  named(area, `${work}: CPU time`),
  named(area, `${work}: peak memory`),
];

/** A way to run broadcast.ts: a pattern for the names of its rows, and a label. */
type Setting = readonly [pattern: string, label: string];

const DEFAULT: Setting = ["3d, default, \\d+ seeds", "3d"];
const REAL_PROCESSES: Setting = ["3d, default, real", "3d, real processes"];
const IN_MEMORY: Setting = ["3d, --no-durable, ", "3d with `--no-durable`"];
const LOWEST_LATENCY: Setting = [
  "3d, --no-durable --max-wait 0",
  "3d with `--no-durable --max-wait 0`",
];
const FEWEST_MESSAGES: Setting = [
  "3e, ",
  "3e with `--no-durable --max-wait 1300`",
];

type BroadcastFigures = Required<
  Pick<Published, "author" | "msgsPerOp" | "median" | "max">
>;

function limitsOf(stage: string): BroadcastFigures {
  const limits = challenges.find(({ id }) => id === "3d")?.targets?.[stage];
  if (limits === undefined) throw new Error(`Stage ${stage} has no limits.`);
  return { author: "fly.io", ...limits };
}

function broadcastRows(
  [pattern, label]: Setting,
  other: BroadcastFigures,
): Selection[] {
  return Object.entries({
    "messages": other.msgsPerOp,
    "median stable latency": other.median,
    "maximum stable latency": other.max,
  }).map((
    [figure, value],
  ) => [
    "broadcast",
    new RegExp(`^${pattern}.*: ${figure}`),
    `${label}: ${figure}`,
    { name: other.author, value },
  ]);
}

const messagesRow = (stage: string, other?: Published): Selection => [
  "messages",
  new RegExp(`^${stage}:`),
  `${stage}: messages`,
  other && { name: other.author, value: other.msgsPerOp },
];

/** The sections of results.md, in order. */
export const documented: readonly Section[] = [
  {
    title: "Broadcast and fly.io's limits",
    method: "The command of challenge 3d runs 25 nodes with a latency of " +
      "100 ms. These figures come from one run of real processes. " +
      "Only messages between servers count. A " +
      "value's stable latency is the time until every read contains " +
      "it.",
    selections: broadcastRows(REAL_PROCESSES, limitsOf("3d")),
  },
  {
    title: "Solutions and those of other authors",
    method:
      "Our figures are medians of 11 seeds, from fly.io's commands in the " +
      "simulator with Maelstrom's timing. [The other figures](#sources) come from Maelstrom, on " +
      "which [ours differ from these](../results.md#on-maelstrom). The figure " +
      "for 5c probably comes from Maelstrom 0.2.3, whose clients reassign their " +
      "keys eight times as often, so it is not strictly comparable.",
    selections: [
      messagesRow("1"),
      messagesRow("2"),
      messagesRow("3d", published.star),
      ...broadcastRows(DEFAULT, published.star).slice(1),
      ...broadcastRows(IN_MEMORY, published.star),
      ...broadcastRows(LOWEST_LATENCY, published.direct),
      ...broadcastRows(FEWEST_MESSAGES, published.batches),
      messagesRow("4"),
      messagesRow("5c", published.log),
      messagesRow("6c", published.transactions),
    ],
  },
  {
    title: "Node library and Maelstrom's Go library",
    method:
      "Requests are piped through `echo.ts` and through an echo node in Go. " +
      "The shortest elapsed time of several runs counts.",
    selections: [
      ["library", /^200,000 echoes, .* Go/, "200,000 echo requests"],
    ],
  },
  {
    title: "Porcupine: ordinary histories",
    method: "`check --no-report` and " +
      "[Porcupine](https://github.com/anishathalye/porcupine) 1.3.1 " +
      "read the same valid history, in which ten clients read, write " +
      "and compare-and-set five values. Up to 100,000 operations, the " +
      "programs take turns and the median of five rounds counts. " +
      "Larger histories are measured once. Porcupine would need about " +
      "10 GB for a million operations on ten keys, so that history is " +
      "compared with its cost on 1,000 keys.",
    selections: [
      ...costRows("porcupine", "10,000 register operations on 10 keys"),
      named(
        "porcupine",
        "10,000 register operations on 10 keys, with a report: CPU time",
      ),
      ...costRows("porcupine", "100,000 register operations on 10 keys"),
      ...costRows("porcupine", "100,000 register operations on 1,000 keys"),
      ...costRows("porcupine", "1,000,000 register operations on 10 keys"),
      ...costRows("porcupine", "1,000,000 register operations on 1,000 keys"),
    ],
  },
  {
    title: "Porcupine: hard histories",
    method: "Each history has one register or stack, and is measured once. " +
      "Porcupine has ten seconds of CPU time. If it times out, the " +
      "true ratio is lower than the one shown.",
    selections: [
      [
        "porcupine_hard",
        /^1,000 .*stale read: CPU/,
        "1,000 operations, 5% indeterminate, a stale read: CPU time",
      ],
      [
        "porcupine_hard",
        /^2,000 .*: CPU/,
        "2,000 operations by 20 clients, 20% indeterminate: CPU time",
      ],
      [
        "porcupine_hard",
        /^10,000 .*20 clients.*: CPU/,
        "10,000 operations by 20 clients, 5% indeterminate: CPU time",
      ],
      [
        "porcupine_hard",
        /^10,000 .*10 clients.*: CPU/,
        "10,000 operations by 10 clients, 5% indeterminate: CPU time",
      ],
      [
        "porcupine_hard",
        /^a stack.*: CPU/,
        "a stack with 12 clients: CPU time",
      ],
      [
        "porcupine_hard",
        /^a stack.*: peak/,
        "a stack with 12 clients: peak memory",
      ],
    ],
  },
  {
    title: "Porcupine: a custom model",
    method: "Both checkers use a model of a store like etcd, with eight " +
      "clients. The method is that of the hard histories. Our time " +
      "includes explaining a violation, whereas Porcupine only prints " +
      "a verdict.",
    selections: [
      "none indeterminate",
      "none indeterminate, a late stale read",
      "1% indeterminate, a late stale read",
      "5% indeterminate, an early stale read",
      "5% indeterminate, seed a",
      "5% indeterminate, seed b",
      "5% indeterminate, seed c",
    ].map((history) =>
      named("porcupine_custom", `1,144 operations, ${history}: CPU time`)
    ),
  },
  {
    title: "Porcupine: verdicts",
    method: "Both checkers decide the same small histories, valid and " +
      "invalid. Each has a successful read, without which only Porcupine " +
      "gives a verdict.",
    selections: [
      [
        "porcupine_verdicts",
        /^cas-register/,
        "different verdicts on 3,000 random register histories",
      ],
      [
        "porcupine_verdicts",
        /^fifo-queue/,
        "different verdicts on 1,000 random queue histories",
      ],
      [
        "porcupine_verdicts",
        /^stack/,
        "different verdicts on 1,000 random stack histories",
      ],
    ],
  },
  {
    title: "Checking and merely parsing",
    method: "The baseline is a Deno loop that parses each line of the same " +
      "file and checks nothing. Transactions are checked for " +
      "serializability, with `--no-report`. The programs take turns " +
      "and the median of five rounds counts, except that the first " +
      "row is the mean of 20 runs. By default, a long valid history " +
      "gets its report only on request.",
    selections: [
      ["check", /^one operation/, "one operation: CPU time"],
      [
        "check",
        /list-append transactions: CPU/,
        "100,000 `list-append` transactions: CPU time",
      ],
      [
        "check",
        /list-append transactions as EDN/,
        "100,000 `list-append` transactions as EDN: CPU time",
      ],
      [
        "check",
        /rw-register transactions: CPU/,
        "100,000 `rw-register` transactions: CPU time",
      ],
      [
        "check",
        /rw-register transactions as EDN/,
        "100,000 `rw-register` transactions as EDN: CPU time",
      ],
      [
        "check",
        /operations by default/,
        "`check` of 100,000 register operations without `--no-report`: CPU time",
      ],
    ],
  },
  {
    title: "Growth at ten times the input",
    method: "Checks of 1,000,000 operations are compared with checks of " +
      "100,000, and 200 simulated seconds with 20. Each is measured " +
      "once. A ratio of 10 means linear growth.",
    selections: [
      [
        "list_append_growth",
        /^list-append as JSONL,.*: CPU/,
        "checking `list-append`: CPU time",
      ],
      [
        "list_append_growth",
        /^list-append as JSONL,.*: peak/,
        "checking `list-append`: peak memory",
      ],
      [
        "rw_register_growth",
        /^rw-register as JSONL,.*: CPU/,
        "checking `rw-register`: CPU time",
      ],
      [
        "rw_register_growth",
        /^rw-register as JSONL,.*: peak/,
        "checking `rw-register`: peak memory",
      ],
      ["kafka_growth", /^Kafka,.*: CPU/, "checking Kafka: CPU time"],
      ["kafka_growth", /^Kafka,.*: peak/, "checking Kafka: peak memory"],
      ["simulate", /^simulating 5b,.*: CPU/, "simulating 5b: CPU time"],
      ["simulate", /^simulating 5b,.*: peak/, "simulating 5b: peak memory"],
    ],
  },
  {
    title: "Traced executables",
    method: "Five nodes of a small program run 30 simulated seconds of " +
      "broadcast. That time is divided by the time that the simulation " +
      "takes, including the start of the nodes, so higher is better. The " +
      "fastest of three runs counts. This load is light. At 1,000 requests " +
      "per second, a simulation can be slower than real time.",
    selections: ["Python", "Node.js", "Go", "Rust", "Java"].map((runtime) =>
      named("tracer", `broadcast, five nodes in ${runtime}`)
    ),
  },
  {
    title: "Fuzzing",
    method: "Bugs are planted one at a time in two protocols on which the " +
      "fuzzer was not tuned. A bug counts as found if most of its searches " +
      "find it, which depends on the speed of the machine. A false alarm is " +
      "a failure of the correct program.",
    selections: ["bugs found within 30 CPU s", "false alarms"].map((figure) =>
      named("fuzzing_held_out", figure)
    ),
  },
];
