/**
 * Selects the benchmark results that appear in docs/data/results.md. The other
 * results are only printed to the terminal.
 *
 * @module
 */

/**
 * A benchmark area, a pattern that selects one of its rows by name, and the
 * label for that row in results.md.
 */
export type Selection = readonly [area: string, figure: RegExp, label: string];

/** Selects the results of fuzzing one protocol. */
function protocolRows(area: string, name: string, limit: number): Selection[] {
  return [`${name}: bugs found within ${limit} CPU s`, `${name}: false alarms`]
    .map((figure) => [area, new RegExp(`^${figure}`), figure]);
}

/**
 * The results to list in each section of results.md. If a pattern matches
 * several rows, the first row is used.
 */
export const documented: Readonly<Record<string, readonly Selection[]>> = {
  "Solutions": [
    [
      "broadcast",
      /^3d, default, \d+ seeds: messages/,
      "3d, simulated: messages",
    ],
    [
      "broadcast",
      /^3d, default, \d+ seeds: median/,
      "3d, simulated: median stable latency",
    ],
    [
      "broadcast",
      /^3d, default, \d+ seeds: max/,
      "3d, simulated: maximum stable latency",
    ],
    [
      "broadcast",
      /^3d, default, real.*: messages/,
      "3d, real processes: messages",
    ],
    [
      "broadcast",
      /^3d, default, real.*: median/,
      "3d, real processes: median stable latency",
    ],
    [
      "broadcast",
      /^3d, default, real.*: max/,
      "3d, real processes: maximum stable latency",
    ],
    [
      "broadcast",
      /^3d, --max-wait 0.*: messages/,
      "3d with `--max-wait 0`: messages",
    ],
    [
      "broadcast",
      /^3d, --max-wait 0.*: median/,
      "3d with `--max-wait 0`: median stable latency",
    ],
    [
      "broadcast",
      /^3d, --max-wait 0.*: max/,
      "3d with `--max-wait 0`: maximum stable latency",
    ],
    ["broadcast", /^3e, .*: messages/, "3e with `--max-wait 1300`: messages"],
    [
      "broadcast",
      /^3e, .*: median/,
      "3e with `--max-wait 1300`: median stable latency",
    ],
    [
      "broadcast",
      /^3e, .*: max/,
      "3e with `--max-wait 1300`: maximum stable latency",
    ],
    ["broadcast", /^3d, --durable: messages/, "3d with `--durable`: messages"],
    [
      "broadcast_scale",
      /^400 nodes: most/,
      "broadcast, 400 nodes: maximum peers per node",
    ],
    ["counter", /^4: messages/, "4: messages, worst seed"],
    ["kafka", /^5c: messages/, "5c: messages, worst seed"],
    [
      "kafka",
      /^5 nodes under partitions/,
      "kafka, 5 nodes under partitions: messages, mean of the seeds",
    ],
    ["txn", /^6c, .*: messages/, "6c: messages"],
    ["txn", /^6c .*p99/, "6c, real processes: 99th percentile latency"],
  ],
  "Node library": [
    [
      "library",
      /^200,000 echoes through/,
      "200,000 echo requests through one process",
    ],
    [
      "library",
      /^200,000 echoes, /,
      "200,000 echo requests, relative to a bare read-and-print loop",
    ],
    ["library", /^request to reply/, "median round trip of one request"],
    ["library", /init_ok/, "time from process start to `init_ok`"],
  ],
  "Slow networks": ["g-counter at 1000 ms", "kafka at 500 ms"].flatMap((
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
  "Test runner": [
    ["network", /^4 processes[^:]*$/, "throughput between four real processes"],
    ["modules", /^3b, .* Go/, "one simulated run of 3b with a node in Go"],
    [
      "memory",
      /^6c[^,]*100,000 operations$/,
      "memory per 100,000 operations of 6c",
    ],
    ["report", /^3d, .*first/, "initial rendering time of the report for 3d"],
  ],
  "Comparison with Porcupine": [
    [
      "porcupine",
      /^100,000 .* on 10 keys: CPU/,
      "100,000 register operations on 10 keys: CPU time",
    ],
    [
      "porcupine",
      /^100,000 .* on 1,000 keys: CPU/,
      "100,000 register operations on 1,000 keys: CPU time",
    ],
    [
      "porcupine",
      /^1,000,000 .* on 10 keys: CPU/,
      "1,000,000 register operations on 10 keys: CPU time",
    ],
    [
      "porcupine",
      /^1,000,000 .* on 10 keys: peak/,
      "1,000,000 register operations on 10 keys: peak memory",
    ],
    [
      "porcupine",
      /^1,000,000 .* on 1,000 keys: CPU/,
      "1,000,000 register operations on 1,000 keys: CPU time",
    ],
    [
      "porcupine",
      /^1,000,000 .* on 1,000 keys: peak/,
      "1,000,000 register operations on 1,000 keys: peak memory",
    ],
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
    ["porcupine_hard", /^a stack.*: CPU/, "a stack with 12 clients: CPU time"],
    [
      "porcupine_hard",
      /^a stack.*: peak/,
      "a stack with 12 clients: peak memory",
    ],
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
  "Checkers": [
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
      "kafka_growth",
      /^1,000,000 Kafka/,
      "1,000,000 Kafka operations: peak memory",
    ],
  ],
  "Simulation": [
    ["simulation", /^3d /, "speed of 3d"],
    ["simulation", /^5b /, "speed of 5b, the slowest challenge"],
    [
      "simulate",
      /^3d, the whole/,
      "the whole `simulate` command for 3d: CPU time",
    ],
    ["simulate", /^a tiny/, "a tiny `lin-kv` run: CPU time"],
  ],
  "Distance from the limits": [
    ["speed", /^fuzzing/, "`fuzz` on a plain Raft: messages per CPU second"],
    ["speed", /5b without/, "`simulate --no-report` of 5b: CPU time"],
    ["speed", /5b by default/, "`simulate` of 5b: CPU time"],
    ["speed", /one echo request/, "`simulate` of one echo request: CPU time"],
    ["speed", /start to init_ok/, "a traced Python node's start: CPU time"],
    [
      "speed",
      /^3d in traced/,
      "3d in traced Python, without the starts: CPU time",
    ],
    [
      "speed",
      /on 1,000 keys/,
      "`check` of 100,000 register operations on 1,000 keys: CPU time",
    ],
    [
      "speed",
      /operations by default/,
      "`check` of 100,000 register operations without `--no-report`: CPU time",
    ],
    [
      "speed",
      /^30 minutes/,
      "30 minutes of Kafka at 1,000 requests per second: peak memory",
    ],
  ],
  "Growth at ten times the input": [
    [
      "porcupine",
      /^registers on 1,000 keys,.*: CPU/,
      "checking registers: CPU time",
    ],
    [
      "porcupine",
      /^registers on 1,000 keys,.*: peak/,
      "checking registers: peak memory",
    ],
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
  "Fuzzing": ["Raft", "Viewstamped Replication", "Multi-Paxos"]
    .flatMap((name) => protocolRows("fuzzing", name, 30)),
  "Fuzzing an executable": protocolRows("fuzzing_etcd", "etcd's Raft", 120),
  "Fuzzing our solutions": [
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
};
