import { type Lesson, stepsIn } from "../lesson.ts";

const threeNodes = "-w unique-ids --node-count 3 --rate 100 --time-limit 5";
const partitioned =
  `${threeNodes} --nemesis partition --nemesis-interval 2 --availability total`;
const killed = `${threeNodes} --nemesis kill --nemesis-interval 1`;

export const uniqueIds: Lesson = {
  id: "unique_ids",
  challenge: "2",
  title: "Unique IDs",
  themes: ["partial failures", "consistency models"],
  summary: "Generate IDs that stay unique despite restarts and clock jumps, " +
    "and see what coordination costs.",
  tradeOff:
    "IDs are not ordered. In return, every node can generate IDs on its " +
    "own, even during a partition.",
  exercise: {
    program: "lessons/unique_ids/your_own.ts",
    challenge: "2",
  },
  steps: stepsIn("unique_ids", [
    {
      id: "1_count",
      title: "Nodes share no memory",
      claims: [
        {
          trial: "One node",
          title: "A single node never repeats an ID",
          flags: "-w unique-ids --node-count 1 --rate 100 --time-limit 5",
          seed: "lesson",
          valid: 5,
        },
        {
          trial: "Three nodes",
          title: "All three nodes return the ID 1",
          flags: threeNodes,
          seed: "lesson/1",
          fails: "duplicated",
        },
      ],
    },
    {
      id: "2_name_and_count",
      title: "A restart erases a node's memory",
      claims: [
        {
          trial: "Partition the network",
          title: "IDs stay unique without any network traffic",
          flags: partitioned,
          seed: "lesson",
          valid: 10,
        },
        {
          trial: "Kill nodes",
          title: "A restarted node counts from 1 again",
          flags: killed,
          seed: "lesson/8",
          fails: "duplicated",
        },
      ],
    },
    {
      id: "3_name_and_time",
      title: "Clocks can jump backward",
      claims: [
        {
          trial: "Kill nodes",
          title: "With accurate clocks, IDs stay unique across restarts",
          flags: killed,
          seed: "lesson",
          valid: 20,
        },
        {
          trial: "Kill nodes and skew their clocks",
          title: "A node repeats an ID after a restart and a clock jump",
          flags: "-w unique-ids --node-count 3 --rate 300 --time-limit 5 " +
            "--nemesis kill --nemesis-interval 1 --clock-skew 3000",
          seed: "lesson/8",
          fails: "duplicated",
        },
        {
          trial: "Kill nodes at 5,000 IDs per second",
          title: "IDs run ahead of the clock and repeat after a restart",
          flags: "-w unique-ids --node-count 3 --rate 5000 --time-limit 2 " +
            "--nemesis kill --nemesis-interval 1",
          seed: "lesson/4",
          fails: "duplicated",
        },
      ],
    },
    {
      id: "4_ask_one",
      title: "The cost of coordination",
      claims: [
        {
          trial: "A healthy network",
          title: "IDs are small and ordered, but each needs a round trip to n0",
          flags: `${threeNodes} --latency 50`,
          seed: "lesson",
          valid: 10,
          above: { max: 99 },
        },
        {
          trial: "Partition the network",
          title: "A node that cannot reach n0 cannot generate IDs",
          flags: partitioned,
          seed: "ring/1",
          fails: "unavailable",
        },
        {
          trial: "Kill nodes",
          title: "After a restart, n0 counts from 1 again",
          flags: killed,
          seed: "lesson/3",
          fails: "duplicated",
        },
      ],
    },
    {
      id: "5_the_script",
      title: "Unique IDs without coordination",
      program: "unique_ids.ts",
      claims: [
        {
          trial: "Partition the network",
          title: "Every request succeeds immediately despite the partition",
          flags: partitioned,
          seed: "lesson",
          valid: 10,
          below: { max: 1, msgsPerOp: 0.01 },
        },
        {
          trial: "Partitions, kills, pauses and clock skew",
          title: "IDs stay unique under all of these faults",
          flags: `${threeNodes} --nemesis partition,kill,pause ` +
            "--nemesis-interval 1 --clock-skew 3000",
          seed: "lesson",
          valid: 20,
        },
      ],
    },
  ]),
};
