import { type Lesson, stepsIn } from "../lesson.ts";

const oneNode = "-w echo --node-count 1 --rate 5 --time-limit 5";
const threeNodes =
  "-w echo --node-count 3 --rate 5 --time-limit 5 --latency 50";
const partitioned = `${threeNodes} --nemesis partition --nemesis-interval 2`;

export const echo: Lesson = {
  id: "echo",
  challenge: "1",
  title: "Echo",
  themes: ["partial failures", "latencies"],
  summary: "Learn how requests and replies work, what a timeout means, and " +
    "what it costs to depend on another node.",
  tradeOff:
    "None. A node that depends on no other node stays available during " +
    "a partition.",
  exercise: {
    program: "lessons/echo/your_own.ts",
    challenge: "1",
  },
  steps: stepsIn("echo", [
    {
      id: "1_no_answer",
      title: "Requests, replies and timeouts",
      claims: [{
        trial: "A node that replies",
        title: "The client receives a reply to every request",
        program: "echo.ts",
        flags: oneNode,
        seed: "lesson",
        valid: 10,
      }, {
        trial: "A node that never replies",
        title: "The client times out after five seconds",
        flags: oneNode,
        seed: "lesson/1",
        fails: "wrong",
      }],
    },
    {
      id: "2_one_variable",
      title: "Concurrent requests and race conditions",
      claims: [
        {
          trial: "One client",
          title: "A single client always gets its own text back",
          flags: oneNode,
          seed: "lesson",
          valid: 10,
        },
        {
          trial: "Three concurrent clients",
          title: "A client receives another client's text",
          flags: "-w echo --node-count 1 --concurrency 3 --rate 10 " +
            "--time-limit 5",
          seed: "lesson/1",
          fails: "wrong",
        },
      ],
    },
    {
      id: "3_ask_another",
      title: "Remote calls, latency and partitions",
      claims: [
        {
          trial: "A healthy network",
          title: "Each echo takes one round trip between nodes",
          flags: threeNodes,
          seed: "lesson",
          valid: 10,
          above: { median: 99 },
          below: { median: 101, max: 200 },
        },
        {
          trial: "Partition the network",
          title: "Requests fail when a node cannot reach its peer",
          flags: `${partitioned} --availability total`,
          seed: "ring/1",
          fails: "unavailable",
        },
      ],
    },
    {
      id: "4_the_script",
      title: "Staying available during a partition",
      program: "echo.ts",
      claims: [
        {
          trial: "Partition the network",
          title: "Every request succeeds immediately despite the partition",
          flags: `${partitioned} --availability total`,
          seed: "ring",
          valid: 10,
          below: { max: 1 },
        },
        {
          trial: "Pause nodes",
          title: "A paused node replies late",
          flags: "-w echo --node-count 3 --rate 5 --time-limit 10 " +
            "--latency 50 --nemesis pause --nemesis-interval 2",
          seed: "lesson",
          valid: 10,
          above: { max: 1000 },
        },
      ],
    },
  ]),
};
