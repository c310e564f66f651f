import { type Lesson, stepsIn } from "../lesson.ts";

/** A small run with enough latency to make messages visible in flight. */
const fiveNodes =
  "-w broadcast --node-count 5 --rate 10 --time-limit 10 --latency 20";
const partitioned = `${fiveNodes} --nemesis partition --nemesis-interval 3`;
/** Longer partitions, and nodes that handle 100 messages per second. */
const limited =
  `${fiveNodes} --nemesis partition --nemesis-interval 5 --capacity 100`;
/** A run with kills, which may lose a value if all its holders are killed. */
const killed =
  `${fiveNodes} --nemesis kill --nemesis-interval 3 --allow-loss-on-kill`;
/** The workload of fly.io's stages 3d and 3e, at half the duration. */
const largeCluster =
  "-w broadcast --node-count 25 --rate 100 --time-limit 10 --latency 100";

export const broadcast: Lesson = {
  id: "broadcast",
  challenge: "3",
  title: "Broadcast",
  themes: ["partial failures", "latencies", "consistency models"],
  summary:
    "Deliver every value to every node over an unreliable network, then " +
    "minimize the number of messages.",
  tradeOff: "Reads can be stale, because values from the other side of a " +
    "partition arrive only after it heals. A broadcast waits until its value " +
    "is stored.",
  exercise: {
    program: "lessons/broadcast/your_own.ts",
    challenge: "3c",
  },
  steps: stepsIn("broadcast", [
    {
      id: "1_tell_all",
      title: "Sending once is not enough",
      claims: [
        {
          trial: "A healthy network",
          title: "Every value reaches every node",
          flags: fiveNodes,
          seed: "lesson",
          valid: 10,
          below: { max: 21 },
        },
        {
          trial: "Two short partitions",
          title: "Values sent during the partition are lost",
          flags: partitioned,
          seed: "lesson/1",
          fails: "lost",
        },
        {
          trial: "Drop 2% of messages",
          title: "Even a little message loss causes lost values",
          flags: `${fiveNodes} --p-loss 0.02`,
          seed: "lesson/1",
          fails: "lost",
        },
      ],
    },
    {
      id: "2_until_heard",
      title: "Acknowledgments and retries",
      claims: [
        {
          trial: "Two short partitions",
          title: "Retries deliver every value after the partition heals",
          flags: partitioned,
          seed: "lesson",
          valid: 10,
        },
        {
          trial: "Partition, and require total availability",
          title: "Every request succeeds, but some reads are stale",
          flags: `${partitioned} --availability total`,
          seed: "lesson",
          valid: 10,
          above: { max: 1000 },
        },
        {
          trial: "A round trip longer than the timeout",
          title: "Retries never stop and flood the network",
          flags: "-w broadcast --node-count 5 --rate 10 --time-limit 2 " +
            "--latency 100",
          seed: "lesson",
          valid: 1,
          above: { msgsPerOp: 200 },
        },
        {
          trial: "The same network with a longer timeout",
          title: "A 1-second timeout stops the flood",
          flags: "-w broadcast --node-count 5 --rate 10 --time-limit 2 " +
            "--latency 100 -- --patience 1000",
          seed: "lesson",
          valid: 10,
          below: { msgsPerOp: 5 },
        },
        {
          trial: "Kill nodes",
          title: "A restarted node never recovers its values",
          flags: killed,
          seed: "restart/1",
          fails: "missing",
        },
        {
          trial: "Limit the capacity",
          title: "The retries overload a node after the partition has healed",
          flags: limited,
          seed: "lesson/1",
          fails: "overload",
        },
        {
          trial: "The same with backoff",
          title: "Doubling the timeout lets the queues drain",
          flags: `${limited} -- --backoff 2`,
          seed: "lesson",
          valid: 5,
        },
      ],
    },
    {
      id: "3_compare_notes",
      title: "Gossip and anti-entropy",
      claims: [
        {
          trial: "Kill nodes",
          title: "A restarted node catches up",
          flags: killed,
          seed: "restart",
          valid: 20,
        },
        {
          trial: "Two short partitions",
          title: "No value is lost, with a seventh as many messages",
          flags: partitioned,
          seed: "lesson",
          valid: 20,
          below: { msgsPerOp: 4 },
        },
        {
          trial: "25 nodes, 100 ms latency",
          title: "Delivery is fast but costs 13 messages per operation",
          flags: largeCluster,
          seed: "lesson",
          valid: 2,
          above: { msgsPerOp: 12 },
          below: { msgsPerOp: 14, median: 100, max: 101 },
        },
        {
          trial: "Limit the capacity",
          title: "A returning node gets what it missed without a flood",
          flags: limited,
          seed: "lesson",
          valid: 10,
        },
      ],
    },
    {
      id: "4_wait_together",
      title: "Batching trades latency for fewer messages",
      claims: [
        {
          trial: "25 nodes, wait 1 second",
          title: "Batching saves more than half of the messages",
          flags: largeCluster,
          seed: "lesson",
          valid: 2,
          above: { median: 600 },
          below: { msgsPerOp: 6, median: 1000, max: 1200 },
        },
        {
          trial: "Wait 200 ms",
          title: "A short wait saves few messages",
          flags: `${largeCluster} -- --wait 200`,
          seed: "lesson",
          valid: 1,
          above: { msgsPerOp: 9, median: 200 },
          below: { max: 301 },
        },
        {
          trial: "Wait 4 seconds",
          title: "A much longer wait has diminishing returns",
          flags: `${largeCluster} -- --wait 4000`,
          seed: "lesson",
          valid: 1,
          above: { msgsPerOp: 2, median: 1500 },
          below: { msgsPerOp: 3 },
        },
        {
          trial: "Wait 200 ms at ten times the load",
          title: "Under heavy load, a short wait is enough",
          flags: "-w broadcast --node-count 25 --rate 1000 --time-limit 10 " +
            "--latency 100 -- --wait 200",
          seed: "lesson",
          valid: 1,
          below: { msgsPerOp: 3.5, max: 301 },
        },
      ],
    },
    {
      id: "5_one_root",
      title: "A single point of failure",
      claims: [
        {
          trial: "25 nodes, wait 100 ms",
          title: "A short wait now costs only 3 messages per operation",
          flags: largeCluster,
          seed: "lesson",
          valid: 2,
          below: { msgsPerOp: 3.5, median: 200, max: 300 },
        },
        {
          trial: "Wait 500 ms",
          title: "A longer wait saves even more messages",
          flags: `${largeCluster} -- --wait 500`,
          seed: "lesson",
          valid: 1,
          below: { msgsPerOp: 2, median: 500, max: 700 },
        },
        {
          trial: "Drop 5% of messages",
          title: "Repairing a lost message takes seconds",
          flags: `${largeCluster} --p-loss 0.05`,
          seed: "lesson",
          valid: 4,
          above: { median: 300, max: 5000 },
        },
        {
          trial: "Pause nodes",
          title: "No value spreads while the root is paused",
          flags: "-w broadcast --node-count 5 --rate 10 --time-limit 10 " +
            "--latency 20 --nemesis pause --nemesis-interval 3",
          seed: "lesson",
          valid: 5,
          above: { max: 2000 },
        },
      ],
    },
    {
      id: "6_the_script",
      title: "Heartbeats and failover",
      program: "broadcast.ts",
      claims: [
        {
          trial: "Drop 5% of messages",
          title: "Nodes detect and repair losses quickly",
          flags: `${largeCluster} --p-loss 0.05 -- --no-durable`,
          seed: "lesson",
          valid: 4,
          below: { median: 250, max: 2500, msgsPerOp: 5 },
        },
        {
          trial: "Pause nodes",
          title: "Another node takes over from a paused root",
          flags: "-w broadcast --node-count 5 --rate 10 --time-limit 10 " +
            "--latency 20 --nemesis pause --nemesis-interval 3 -- --no-durable",
          seed: "lesson",
          valid: 5,
          below: { max: 1000 },
        },
        {
          trial: "Optimize for latency",
          title: "The default wait delivers every value within 200 ms",
          flags: `${largeCluster} -- --no-durable`,
          seed: "lesson",
          valid: 2,
          below: { msgsPerOp: 3, median: 120, max: 200 },
        },
        {
          trial: "Optimize for fewer messages",
          title:
            "With a longer wait, the cluster sends less than one message per operation",
          flags: `${largeCluster} -- --no-durable --max-wait 1300`,
          seed: "lesson",
          valid: 2,
          below: { msgsPerOp: 1, median: 1000, max: 2000 },
        },
        {
          trial: "All faults at once",
          title: "Every acknowledged value reaches all nodes",
          flags: "-w broadcast --node-count 5 --rate 10 --time-limit 10 " +
            "--latency 20 --nemesis partition,kill,pause " +
            "--nemesis-interval 3 --p-loss 0.1 --p-duplicate 0.1",
          seed: "lesson",
          valid: 10,
        },
        {
          trial: "Store every value",
          title: "Durability costs a round trip for each broadcast",
          flags: largeCluster,
          seed: "lesson",
          valid: 1,
        },
      ],
    },
  ]),
};
