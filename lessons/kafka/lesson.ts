import { type Lesson, stepsIn } from "../lesson.ts";

const lightLoad =
  "-w kafka --node-count 3 --rate 10 --time-limit 5 --latency 10";
const mediumLoad =
  "-w kafka --node-count 3 --rate 20 --time-limit 10 --latency 10";
const slowNetwork = "-w kafka --node-count 5 --concurrency 2n --rate 100 " +
  "--time-limit 10 --latency 50";
const partitioned =
  `${mediumLoad} --nemesis partition --nemesis-interval 3 --availability 0.96`;
const manyFaults = `${mediumLoad} --latency-dist exponential --p-loss 0.05 ` +
  "--nemesis kill,pause,partition --nemesis-interval 2";

export const kafka: Lesson = {
  id: "kafka",
  challenge: "5",
  title: "Kafka-style log",
  themes: ["partial failures", "latencies", "consistency models"],
  summary:
    "Make nodes agree on a single order of messages despite crashes and " +
    "partitions.",
  tradeOff: "Sends wait while a node cannot reach the store, because no node " +
    "can decide the order alone. Polls can be stale, because nodes " +
    "serve them from memory.",
  exercise: {
    program: "lessons/kafka/your_own.ts",
    challenge: "5b",
  },
  steps: stepsIn("kafka", [
    {
      id: "1_each_its_own",
      title: "Nodes must agree on offsets",
      claims: [
        {
          trial: "Three nodes",
          title: "Three nodes assign the same offset to different messages",
          flags: lightLoad,
          seed: "log/1",
          fails: "inconsistent-offsets",
        },
        {
          trial: "One node",
          title: "A single node keeps a correct log",
          flags:
            "-w kafka --node-count 1 --rate 10 --time-limit 5 --latency 10",
          seed: "log",
          valid: 5,
        },
      ],
    },
    {
      id: "2_one_node_for_all",
      title: "A single leader and split brain",
      claims: [
        {
          trial: "Kill nodes",
          title: "All messages are lost when the leader is killed",
          flags: `${mediumLoad} --nemesis kill --nemesis-interval 3`,
          seed: "log/2",
          fails: "lost-write",
        },
        {
          trial: "Partition the network",
          title: "A node that cannot reach the leader cannot serve clients",
          flags: partitioned,
          seed: "log/1",
          fails: "unavailable",
        },
        {
          trial: "No faults",
          title: "The program is correct and needs few messages",
          flags: mediumLoad,
          seed: "log",
          valid: 5,
          below: { msgsPerOp: 1.5 },
        },
      ],
    },
    {
      id: "3_a_key_for_each_message",
      title: "Claiming offsets with compare-and-set",
      claims: [
        {
          trial: "Kills, pauses and partitions",
          title: "The log stays correct under these faults",
          flags: manyFaults,
          seed: "log",
          valid: 10,
        },
        {
          trial: "Duplicate messages",
          title: "A duplicated request causes a message to be appended twice",
          flags: "-w kafka --node-count 3 --rate 20 --time-limit 10 " +
            "--latency 20 --latency-dist exponential --p-duplicate 0.1",
          seed: "log/9",
          fails: "duplicate",
        },
        {
          trial: "Five nodes, two keys",
          title: "Contention forces one send to try 16 times",
          flags: "-w kafka --node-count 5 --rate 20 --time-limit 5 " +
            "--latency 50 --key-count 2",
          seed: "log",
          valid: 1,
          above: { max: 1500 },
        },
        {
          trial: "Five nodes, 50 ms latency",
          title: "The program needs 15 messages per operation",
          flags: slowNetwork,
          seed: "log",
          valid: 1,
          above: { msgsPerOp: 14 },
        },
      ],
    },
    {
      id: "4_one_log_of_all",
      title: "A replicated state machine",
      claims: [
        {
          trial: "Five nodes, 50 ms latency",
          title: "Commands share a slot, but polls are slow",
          flags: slowNetwork,
          seed: "log",
          valid: 1,
          below: { msgsPerOp: 5 },
          above: { median: 300 },
        },
        {
          trial: "Duplicate messages",
          title: "A duplicated command is applied twice",
          flags: `${mediumLoad} --p-duplicate 0.05`,
          seed: "log/3",
          fails: "duplicate",
        },
        {
          trial: "Partition the network",
          title: "A node that cannot reach the owner cannot append",
          flags: partitioned,
          seed: "log/1",
          fails: "unavailable",
        },
        {
          trial: "Kills, pauses and partitions",
          title: "No acknowledged message is lost",
          flags: manyFaults,
          seed: "log",
          valid: 10,
        },
      ],
    },
    {
      id: "5_kafka",
      title: "Deduplication and exactly-once appends",
      program: "kafka.ts",
      claims: [
        {
          trial: "All faults at once",
          title: "Every acknowledged message is appended exactly once",
          flags: `${manyFaults} --p-duplicate 0.05`,
          seed: "log",
          valid: 10,
        },
        {
          trial: "Partition the network",
          title: "A node that cannot reach the owner writes to the log itself",
          flags: partitioned,
          seed: "log",
          valid: 10,
          above: { max: 1000 },
        },
        {
          trial: "Five nodes, 50 ms latency",
          title: "Polls are local, and the cost is a ninth of that in step 3",
          flags: slowNetwork,
          seed: "log",
          valid: 1,
          below: { msgsPerOp: 2, median: 100 },
        },
      ],
    },
  ]),
};
