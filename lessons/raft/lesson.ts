import { type Lesson, stepsIn } from "../lesson.ts";
import { figure8, isolate, isolateAndHeal, killAll } from "./faults.ts";

const cluster = "-w lin-kv --node-count 3 --concurrency 2n --latency 10";
const fewRequests = `${cluster} --rate 2 --time-limit 4`;
const halfMustSucceed = `${cluster} --rate 3 --time-limit 4 --availability 0.5`;
const lossyNetwork = `${cluster} --rate 30 --time-limit 10 ` +
  "--latency-dist exponential --p-loss 0.02 --nemesis-interval 2";
const randomFaults = `${lossyNetwork} --nemesis partition,pause`;

// Steps 2 to 6 each repeat the run that failed in the previous step, with the
// same flags, faults and seed.
export const raft: Lesson = {
  id: "raft",
  challenge: "7",
  title: "Raft",
  themes: ["partial failures", "consistency models"],
  summary: "Build a linearizable store that keeps working as long as a " +
    "majority of the nodes can communicate.",
  tradeOff: "Every request waits for a majority. A node that cannot reach a " +
    "majority cannot serve its clients, not even for reads.",
  exercise: {
    program: "exercises/starters/lin_kv.ts",
    challenge: "7b",
  },
  steps: stepsIn("raft", [
    {
      id: "1_fixed_leader",
      title: "A fixed leader",
      claims: [
        {
          trial: "Isolate the leader",
          title: "Two healthy nodes cannot serve their clients",
          flags: halfMustSucceed,
          faults: isolate,
          seed: "raft218/1",
          fails: "unavailable",
        },
        {
          trial: "No faults",
          title: "All three nodes build the same log",
          flags: halfMustSucceed,
          seed: "raft218",
          valid: 1,
        },
      ],
    },
    {
      id: "2_elections",
      title: "Terms and elections",
      claims: [
        {
          trial: "Isolate the leader, then heal",
          title: "A write that the old leader acknowledged is lost",
          flags: fewRequests,
          faults: isolateAndHeal,
          seed: "raft8091/1",
          fails: "nonlinearizable",
        },
        {
          trial: "Repeat the run of step 1",
          title: "The other two nodes elect a leader and keep working",
          flags: halfMustSucceed,
          faults: isolate,
          seed: "raft218",
          valid: 1,
        },
      ],
    },
    {
      id: "3_majority_commit",
      title: "Committing on a majority",
      claims: [
        {
          trial: "Isolate a follower, then heal",
          title: "A node with an outdated log wins and erases a write",
          flags: fewRequests,
          faults: isolateAndHeal,
          seed: "raft62/1",
          fails: "nonlinearizable",
        },
        {
          trial: "Repeat the run of step 2",
          title: "The old leader does not acknowledge the write",
          flags: fewRequests,
          faults: isolateAndHeal,
          seed: "raft8091",
          valid: 1,
        },
      ],
    },
    {
      id: "4_election_restriction",
      title: "The election restriction and Figure 8",
      claims: [
        {
          trial: "Isolate three leaders in turn",
          title: "A write that a majority has stored is overwritten",
          flags: fewRequests,
          faults: figure8,
          seed: "raft14299/1",
          fails: "nonlinearizable",
        },
        {
          trial: "Repeat the run of step 3",
          title: "The node with the outdated log loses the election",
          flags: fewRequests,
          faults: isolateAndHeal,
          seed: "raft62",
          valid: 1,
        },
        {
          trial: "Random faults",
          title: "A hundred random runs miss the bug",
          flags: randomFaults,
          seed: "random",
          valid: 100,
        },
      ],
    },
    {
      id: "5_current_term",
      title: "Committing only in the current term",
      claims: [
        {
          trial: "Repeat the run of step 4",
          title: "The overwritten write was never acknowledged",
          flags: fewRequests,
          faults: figure8,
          seed: "raft14299",
          valid: 1,
        },
        {
          trial: "Random faults",
          title: "The store stays linearizable",
          flags: randomFaults,
          seed: "random",
          valid: 100,
        },
        {
          trial: "Kill all nodes",
          title: "The nodes restart with empty logs",
          flags: fewRequests,
          faults: killAll,
          seed: "raft100/1",
          fails: "forgotten",
        },
      ],
    },
    {
      id: "6_lin_kv",
      title: "Disks, snapshots and pre-votes",
      program: "beyond/lin_kv.ts",
      claims: [
        {
          trial: "Repeat the run of step 5, with disks",
          title: "The nodes recover their logs from disk",
          flags: `${fewRequests} --disk`,
          faults: killAll,
          seed: "raft100",
          valid: 1,
        },
        {
          trial: "All faults at once",
          title: "The store stays linearizable",
          flags: `${lossyNetwork} --nemesis partition,pause,kill --disk ` +
            "--p-duplicate 0.05",
          seed: "faults",
          valid: 20,
        },
      ],
    },
  ]),
};
