/**
 * The exercise for challenge 6: transactions.
 *
 * @module
 */
import { type Exercise, type Request } from "./exercise.ts";

const requests: readonly Request[] = [
  {
    type: "txn",
    fields: ["txn"],
    description: '`txn` is a list of operations. `["w", key, value]` writes ' +
      'a value, and `["r", key, null]` reads one. Perform them in ' +
      "order. Reply with `txn_ok` and the same list in the field " +
      "`txn`, with the result of each read in place of its " +
      "`null`. A key that has never been written reads as `null`.",
  },
];

const load = "-w txn-rw-register --rate 100 --time-limit " +
  "2 --availability total";

const oneNode = `${load} --node-count 1 --concurrency 2n`;
const twoNodes = `${load} --node-count 2 --concurrency 2n --latency 20`;
const readUncommitted = "--consistency-models read-uncommitted";
const readCommitted = "--consistency-models read-committed";

const claims =
  "-w txn-rw-register --rate 300 --availability total --strict-registers";
/** Without the final comparison, the solution to 6a would pass unchanged. */
const replicated = `${claims} --node-count 2 --time-limit 40 --latency 50 ` +
  "--nemesis partition --check-convergence";
const serial = "--consistency-models strict-serializable";

/**
 * A run with a single client. The weak levels even allow a node that forgets
 * writes, but without concurrency every read must return the latest value.
 */
const oneClient =
  `${claims} --node-count 2 --concurrency 1 --rate 50 --time-limit 3 --latency 50 ${serial}`;

const stricter =
  "reads return only written values and reflect the node's own writes, or that the nodes converge without dirty writes";

export const txn: Exercise = {
  id: "txn",
  challenge: "6",
  title: "Transactions",
  starter: "exercises/starters/txn.ts",
  solution: "txn.ts",
  lesson: "txn",
  stages: [
    {
      id: "6a",
      title: "Single-node transactions",
      task: [
        "Build a key-value store that executes transactions. A transaction " +
        "is a list of reads and writes, and its keys and values are " +
        "integers. This stage has one node.",
        "Every transaction must succeed, and each read must return the " +
        "latest value of its key, including a value that the same " +
        "transaction has written. When two clients send transactions at the " +
        "same time, their operations must not be interleaved.",
      ],
      requests,
      hints: [
        "What should a read return if the same transaction has just written " +
        "that key?",
        "If the node executes one whole transaction at a time, transactions " +
        "cannot interfere with each other.",
        "Keep a map from keys to values. Loop over the operations, apply " +
        "each write to the map, and fill in each read from the map. If your " +
        "handlers run in parallel threads, hold a lock for the whole " +
        "transaction.",
      ],
      claims: `${claims} --node-count 1 --time-limit 5 --latency 5 ${serial}`,
      stricter:
        "each read returns the latest value, or that transactions are not interleaved",
      seeds: 40,
      benchmark: {
        flags: `${oneNode} ${readUncommitted}`,
        seeds: 1,
        reference: { msgsPerOp: 0, median: 0, max: 0 },
      },
    },
    {
      id: "6b",
      title: "Read uncommitted",
      task: [
        "The store now has two nodes, which are sometimes partitioned from " +
        "each other. Replicate each node's writes to the other node. The " +
        "store must be totally available, which means that every " +
        "transaction succeeds even during a partition.",
        "Provide the isolation level read uncommitted. It forbids dirty " +
        "writes (G0): if one transaction overwrites another on one key, the " +
        "two must not be in the opposite order on another key.",
        "A transaction must still read its own writes, and a node's writes must " +
        "be visible on that node at once. The other node's writes may replace them and may arrive " +
        "late, but the nodes must converge: ten seconds after the last " +
        "partition heals, both must return the same value for every key. A " +
        "partition can last for 40 seconds.",
      ],
      requests,
      needsMessaging: true,
      hints: [
        "Can a node wait for its peer before it replies, if the peer may be " +
        "unreachable?",
        "A totally available node must execute each transaction on its own " +
        "copy of the data, and replicate the writes in the background.",
        "Execute the transaction locally and reply at once. Send its writes " +
        "to the peer, and retry until the peer acknowledges them. Tag all " +
        "writes of a transaction with the same logical timestamp and node " +
        "ID, and keep each key's write with the highest tag, so that both " +
        "nodes choose the same order.",
      ],
      claims: `${replicated} ${readUncommitted}`,
      calm: oneClient,
      stricter,
      seeds: 60,
      benchmark: {
        flags: `${twoNodes} ${readUncommitted}`,
        seeds: 1,
        reference: { msgsPerOp: 0.73, median: 2.4, max: 19.9 },
      },
    },
    {
      id: "6c",
      title: "Read committed",
      task: [
        "Strengthen the isolation level to read committed. The two nodes " +
        "are still sometimes partitioned, and every transaction must still " +
        "succeed.",
        "In addition to dirty writes, this level forbids three anomalies. A " +
        "transaction must not read a value from an aborted transaction " +
        "(G1a), or a value that its writer overwrote later in the same " +
        "transaction (G1b). Transactions must also not read or overwrite " +
        "each other's writes in a cycle, such as two that each read the " +
        "other's write (G1c).",
        "As in stage 6b, a transaction reads its own writes, and the nodes must converge.",
      ],
      requests,
      needsMessaging: true,
      hints: [
        "If a transaction writes the same key twice, can a reader on the " +
        "other node ever see the first value?",
        "Make the writes of a transaction visible together, on the " +
        "peer as well as on the node that executed it.",
        "Collect the final value of each key that a transaction writes. " +
        "Send these values to the peer in one message, and apply that " +
        "message in one step, between transactions.",
      ],
      claims: `${replicated} ${readCommitted}`,
      calm: oneClient,
      stricter,
      seeds: 60,
      benchmark: {
        flags: `${twoNodes} ${readCommitted}`,
        seeds: 1,
        reference: { msgsPerOp: 0.73, median: 2.4, max: 19.9 },
      },
    },
  ],
};
