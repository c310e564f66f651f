import { type Lesson, stepsIn } from "../lesson.ts";

const threeNodes =
  "-w g-counter --node-count 3 --rate 10 --time-limit 5 --latency 10";
const slowNetwork =
  "-w g-counter --node-count 5 --rate 50 --time-limit 5 --latency 50";

export const counter: Lesson = {
  id: "counter",
  challenge: "4",
  title: "Counter",
  themes: ["consistency models", "partial failures"],
  summary: "Learn what a consistency model guarantees and how to count each " +
    "update exactly once when replies can be lost.",
  tradeOff: "Reads can be stale, because nodes serve them from memory. " +
    "Additions wait while a node cannot reach the store.",
  exercise: {
    program: "lessons/counter/your_own.ts",
    challenge: "4",
  },
  steps: stepsIn("counter", [
    {
      id: "1_read_then_write",
      title: "Lost updates",
      claims: [
        {
          trial: "Three nodes",
          title: "Nodes overwrite each other's updates",
          flags: threeNodes,
          seed: "count/4",
          fails: "wrong",
        },
        {
          trial: "One node, one client",
          title: "Without concurrency, no update is lost",
          flags:
            "-w g-counter --node-count 1 --rate 10 --time-limit 5 --latency 10",
          seed: "count",
          valid: 10,
        },
        {
          trial: "Three nodes, no latency",
          title: "Stale reads cause lost updates too",
          flags:
            "-w g-counter --node-count 3 --rate 10 --time-limit 5 --latency 0",
          seed: "count/4",
          fails: "wrong",
        },
      ],
    },
    {
      id: "2_compare_and_set",
      title: "Compare-and-set and stale reads",
      claims: [{
        trial: "Three nodes",
        title: "No update is lost, but two nodes read a stale sum",
        flags: threeNodes,
        seed: "count/1",
        fails: "wrong",
      }],
    },
    {
      id: "3_write_before_read",
      title: "Retries can apply an update twice",
      claims: [
        {
          trial: "Drop 5% of messages",
          title: "A reply is lost, so an addition is counted twice",
          flags: `${threeNodes} --p-loss 0.05`,
          seed: "count/3",
          fails: "wrong",
        },
        {
          trial: "A healthy network",
          title: "Every node reads the latest sum",
          flags: threeNodes,
          seed: "count",
          valid: 10,
        },
        {
          trial: "Five nodes, 50 ms latency",
          title: "Contention makes some additions take seconds",
          flags: slowNetwork,
          seed: "count",
          valid: 1,
          above: { max: 2000 },
        },
      ],
    },
    {
      id: "4_one_key_each",
      title: "Idempotent writes and the G-counter",
      claims: [
        {
          trial: "Drop 5% of messages",
          title: "A retried write is counted only once",
          flags: `${threeNodes} --p-loss 0.05`,
          seed: "count",
          valid: 20,
        },
        {
          trial: "Five nodes, 50 ms latency",
          title: "Nodes no longer contend for a key",
          flags: slowNetwork,
          seed: "count",
          valid: 1,
          below: { max: 201 },
          above: { msgsPerOp: 8 },
        },
        {
          trial: "Reorder messages",
          title: "An older total overwrites a newer one",
          flags: "-w g-counter --node-count 3 --concurrency 2n --rate 20 " +
            "--time-limit 3 --latency 50 --latency-dist exponential",
          seed: "count/136",
          fails: "wrong",
        },
      ],
    },
    {
      id: "5_gossip",
      title: "Versions, group commit and gossip",
      program: "counter.ts",
      claims: [
        {
          trial: "All faults at once",
          title: "Every acknowledged addition is counted exactly once",
          flags: "-w g-counter --node-count 3 --concurrency 2n --rate 20 " +
            "--time-limit 10 --latency 50 --latency-dist exponential " +
            "--p-loss 0.05 --p-duplicate 0.05 " +
            "--nemesis partition,kill,pause --nemesis-interval 2",
          seed: "count",
          valid: 10,
        },
        {
          trial: "Partition the network",
          title: "An isolated node replies immediately with a stale sum",
          flags: "-w g-counter --node-count 5 --rate 50 --time-limit 10 " +
            "--latency 50 --nemesis partition --nemesis-interval 2 " +
            "--availability total",
          seed: "count",
          valid: 5,
          below: { median: 1 },
        },
        {
          trial: "Five nodes, 50 ms latency",
          title: "Reads need no messages, and additions share writes",
          flags: slowNetwork,
          seed: "count",
          valid: 1,
          below: { msgsPerOp: 2, median: 1 },
        },
      ],
    },
  ]),
};
