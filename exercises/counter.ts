/**
 * The exercise for challenge 4: grow-only counter.
 *
 * @module
 */
import { type Exercise, type Request } from "./exercise.ts";
import { keyValueRequests } from "./services.ts";

const requests: readonly Request[] = [
  {
    type: "add",
    fields: ["delta"],
    description: "Add `delta`, a non-negative integer, to the counter. Reply " +
      "with `add_ok`.",
  },
  {
    type: "read",
    fields: [],
    description: "Reply with `read_ok` and the counter's total in the field " +
      "`value`.",
  },
];

const threeNodes = "-w g-counter --node-count 3 --rate 20 --time-limit 3 " +
  "--latency 2";

export const counter: Exercise = {
  id: "counter",
  challenge: "4",
  title: "Grow-only counter",
  starter: "exercises/starters/counter.ts",
  solution: "counter.ts",
  lesson: "counter",
  stages: [
    {
      id: "4",
      title: "Grow-only counter",
      task: [
        "Three nodes share one counter, which starts at 0. Clients add to " +
        "it and read it through any node. A read may be out of date while " +
        "clients are adding, but it must never be too high. Ten seconds after the last addition, every " +
        "node is read again and must return a total that counts each " +
        "acknowledged addition exactly once.",
        "The nodes can keep the counter in `seq-kv`, a key-value service " +
        "that receives requests like a node. It is sequentially consistent: " +
        "all nodes see the writes in the same order, and each node sees its " +
        "own writes, but a read may return an old value.",
        "Partitions sometimes separate the nodes from each other. Every " +
        "node can always reach `seq-kv`, and nodes do not crash.",
      ],
      requests,
      services: keyValueRequests("seq-kv"),
      hints: [
        "What happens if two nodes read the same total, and each writes " +
        "back its own result?",
        "A compare-and-set (`cas`) fails if another node has changed the " +
        "value, so it prevents lost updates. Stale reads are a separate " +
        "problem: `seq-kv` may keep returning an old value to a node that " +
        "does not write.",
        "To add, read the total and `cas` it to the new total, and start " +
        "again if the `cas` fails. Before each read, write a value that you " +
        "have never written before to another key. After that write, " +
        "`seq-kv` returns an up-to-date total to this node, although " +
        "sequential consistency alone does not guarantee that.",
      ],
      claims:
        "-w g-counter --node-count 3 --rate 200 --time-limit 40 --latency 5 --nemesis partition",
      stricter:
        "every read is at most the sum of the additions that have begun",
      seeds: 60,
      benchmark: {
        flags: threeNodes,
        seeds: 1,
        reference: { msgsPerOp: 2.13, median: 0, max: 5 },
      },
    },
  ],
};
