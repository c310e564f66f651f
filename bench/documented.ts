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
type Selection = readonly [area: string, figure: RegExp, label: string];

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
      "broadcast",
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
  "Workbench": [
    ["network", /^4 processes[^:]*$/, "throughput between four real processes"],
    ["simulation", /^3d /, "simulation speed of 3d"],
    ["simulation", /^5b /, "simulation speed of 5b, the slowest challenge"],
    ["modules", /^3b, .* Go/, "one simulated run of 3b with a node in Go"],
    [
      "memory",
      /^5c[^,]*100,000 operations$/,
      "memory per 100,000 operations of 5c",
    ],
    [
      "memory",
      /^6c[^,]*100,000 operations$/,
      "memory per 100,000 operations of 6c",
    ],
    ["report", /^3d, .*first/, "initial rendering time of the report for 3d"],
  ],
  "Checkers": [
    [
      "txn_checker",
      /^list-append, 100,000 .*CPU/,
      "CPU time for 100,000 valid `list-append` transactions",
    ],
    [
      "txn_checker",
      /^rw-register, 100,000 .*CPU/,
      "CPU time for 100,000 valid `rw-register` transactions",
    ],
    [
      "txn_checker",
      /^list-append, strict-serializable, 1,000,000: CPU/,
      "CPU time for 1,000,000 `list-append` transactions",
    ],
    [
      "txn_checker",
      /^rw-register, strict-serializable, 1,000,000: CPU/,
      "CPU time for 1,000,000 `rw-register` transactions",
    ],
    [
      "kafka_checker",
      /^1,000,000 messages/,
      "CPU time for 1,000,000 Kafka messages",
    ],
    [
      "linearizable",
      /^10,000 operations/,
      "10,000 register operations by 10 clients",
    ],
    [
      "linearizable",
      /^1,000,000 operations/,
      "1,000,000 register operations by 10 clients",
    ],
  ],
};
