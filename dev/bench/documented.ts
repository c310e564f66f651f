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

/** Selects the results of fuzzing one protocol. */
function rateRows(area: string): Selection[] {
  return [
    "failures per CPU second",
    "bugs found within 30 CPU s",
    "false alarms",
  ]
    .map((figure) => named(area, figure));
}

/** A way to run broadcast.ts: a pattern for the names of its rows, and a label. */
type Setting = readonly [pattern: string, label: string];

const DEFAULT: Setting = ["3d, default, \\d+ seeds", "3d"];
const REAL_PROCESSES: Setting = ["3d, default, real", "3d, real processes"];
const LOWEST_LATENCY: Setting = ["3d, --max-wait 0", "3d with `--max-wait 0`"];
const FEWEST_MESSAGES: Setting = ["3e, ", "3e with `--max-wait 1300`"];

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
      "100 ms. Simulated figures are medians of 11 seeds, and real " +
      "processes run once. Only messages between servers count. A " +
      "value's stable latency is the time until every read contains " +
      "it.",
    selections: [
      ...broadcastRows(REAL_PROCESSES, limitsOf("3d")),
      [
        "broadcast",
        /^3d, --durable: messages/,
        "3d with `--durable`: messages",
      ],
    ],
  },
  {
    title: "Solutions and those of other authors",
    method:
      "Our figures are medians of 11 seeds, from fly.io's commands in the " +
      "simulator. [The other figures](#sources) come from Maelstrom, on " +
      "which [ours differ from these](../results.md#on-maelstrom).",
    selections: [
      messagesRow("1"),
      messagesRow("2"),
      messagesRow("3d", published.star),
      ...broadcastRows(DEFAULT, published.star).slice(1),
      ...broadcastRows(LOWEST_LATENCY, published.direct),
      ...broadcastRows(FEWEST_MESSAGES, published.batches),
      messagesRow("4"),
      messagesRow("5c", published.log),
      messagesRow("6c", published.transactions),
    ],
  },
  {
    title: "Solutions under load",
    method: "The first figure is simulated, and the second is the elapsed " +
      "time of transactions at 1,000 requests per second.",
    selections: [
      [
        "broadcast_scale",
        /^400 nodes: most/,
        "broadcast, 400 nodes: maximum peers per node",
      ],
      ["txn", /^6c .*p99/, "6c, real processes: 99th percentile latency"],
    ],
  },
  {
    title: "Slow networks",
    method: "Three simulated nodes serve 50 requests per second, with " +
      "exponentially distributed latency of the given mean. [Late " +
      "replies](../solutions.md#late-replies) can break a run on " +
      "Maelstrom.",
    selections: ["g-counter at 1000 ms", "kafka at 500 ms"].flatMap((
      setting,
    ) =>
      [
        "late replies",
        "requests that did not succeed",
        "runs that end during a service request",
      ]
        .map((
          figure,
        ): Selection => [
          "slow_networks",
          new RegExp(`^${setting}: ${figure}`),
          `${setting}, 100 seeds: ${figure}`,
        ])
    ),
  },
  {
    title: "Node library",
    method: "Requests are piped through `echo.ts`, and the shortest elapsed " +
      "time of several runs counts. The bare loop reads, parses and " +
      "prints in Deno without the library.",
    selections: [
      ["library", /^200,000 echoes, .* bare/, "200,000 echo requests"],
      ["library", /^request to reply/, "median round trip of one request"],
      ["library", /init_ok/, "time from process start to `init_ok`"],
    ],
  },
  {
    title: "Node library and Maelstrom's Go library",
    method: "The same requests are piped through an echo node in Go.",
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
      "invalid.",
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
    title: "Simulation",
    method: "Each row measures the whole command once.",
    selections: [
      [
        "simulate",
        /^3d, the whole/,
        "the whole `simulate` command for 3d: CPU time",
      ],
      [
        "kafka_long_run",
        /^30 minutes/,
        "30 minutes of Kafka at 1,000 requests per second: peak memory",
      ],
    ],
  },
  {
    title: "Overhead of the fuzzer and the tracer",
    method: "The minimal simulator runs the same program 1,500 times with a " +
      "disk, partitions, restarts and a linearizability check, and " +
      "does nothing else. The cost of a start is derived from runs " +
      "with one node and with 25.",
    selections: [
      [
        "speed",
        /^fuzzing/,
        "`fuzz` on a plain Raft: messages per CPU second (higher is better)",
      ],
      ["speed", /start to init_ok/, "a traced Python node's start: CPU time"],
    ],
  },
  {
    title: "A traced message",
    method: "A trivial C node makes four system calls per message. Its cost " +
      "is divided by that of one stop in a minimal tracer, and the " +
      "lowest of three runs counts. The target is 7.",
    selections: [named("tracer", "a message of four system calls: CPU time")],
  },
  {
    title: "Traced executables",
    method: "Five nodes of a small program run 30 simulated seconds of " +
      "broadcast. That time is divided by the time that the simulation " +
      "takes, including the start of the nodes, so higher is better. The " +
      "fastest of three runs counts. This load is light; the next section " +
      "has ordinary nodes at fly.io's rates.",
    selections: ["Python", "Node.js", "Go", "Rust", "Java"].map((runtime) =>
      named("tracer", `broadcast, five nodes in ${runtime}`)
    ),
  },
  {
    title: "Checks of Go answers",
    method: "Ordinary answers with Maelstrom's Go library pass their stages " +
      "after an edit. The wall time includes both builds and the check for " +
      "races. Each figure is the median of three runs.",
    selections: [
      ...["3c", "3d", "4", "5b", "6b", "7b"].map((id) => `the check of ${id}`),
      "all six checks",
      "simulating fly.io's 6b",
    ].map((figure) => named("stages", figure)),
  },
  {
    title: "The first command",
    method:
      "The README's `fuzz` example runs twice in a new clone, with Deno " +
      "installed. The first run includes downloads from a nearby npm mirror. " +
      "Each figure is the median wall time of three clones.",
    selections: ["the first run", "the second run", "cold against warm"]
      .map((figure) => named("first_command", figure)),
  },
  {
    title: "Fuzzing",
    method: "Bugs are planted one at a time in six protocols, on which the " +
      "fuzzer was tuned. A search continues after a failure, and the rate " +
      "is the geometric mean over the bugs, so higher is better. A false " +
      "alarm is a failure of the correct program.",
    selections: rateRows("fuzzing"),
  },
  {
    title: "Fuzzing held-out protocols",
    method: "The same method is applied to two protocols on which the fuzzer " +
      "was not tuned. A bug counts as found if two of three searches find it.",
    selections: rateRows("fuzzing_held_out"),
  },
  {
    title: "Fuzzing an executable",
    method: "A native Go node around etcd's Raft library has mistakes in the " +
      "integration. One counts as found if three of five searches find it.",
    selections: ["bugs found within 120 CPU s", "false alarms"]
      .map((figure) => named("fuzzing_etcd", `etcd's Raft: ${figure}`)),
  },
  {
    title: "Fuzzing our solutions",
    method: "The solutions reveal their state to the fuzzer, which was " +
      "tuned on these bugs. Startup is not counted.",
    selections: [
      "mutants of our solutions",
      "subtle bugs in our Raft",
    ]
      .map((
        bugs,
      ): Selection => [
        "fuzzing_mutants",
        new RegExp(`^${bugs}`),
        `${bugs} found within 30 CPU s`,
      ]),
  },
];
