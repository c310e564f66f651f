/** Tests the diagnoses of typical bugs in Kafka and transaction programs. */
import assert from "node:assert/strict";
import { type Program } from "@glomers/maelstrom";
import { loadWording } from "@glomers/test-support";
import { diagnosed } from "@glomers/test-support/runs";
import {
  casIgnoringFailure,
  casOrFail,
  casWithoutWaiting,
  countedLog,
  databaseInStore,
  listsInStore,
  localLog,
  logInStore,
  plainWrite,
  registersInStore,
  replicatedRegisters,
} from "./buggy_nodes.ts";

const wording = loadWording(import.meta.url);

const ONE_LOG = "-w kafka --node-count 1 --concurrency 2 --rate 100";
const CLUSTER = "--node-count 2 --concurrency 2n --rate 100 --latency 10";
const KAFKA = `-w kafka ${CLUSTER}`;
const LISTS = `-w txn-list-append ${CLUSTER}`;
const REGISTERS = `-w txn-rw-register ${CLUSTER} --consistency-models`;

/** A program, and the cause of its first finding if one is proven. */
type Case = readonly [
  name: string,
  program: Program,
  flags: string,
  cause?: string,
];

const cases: readonly Case[] = [
  [
    "an offset counter that ignores a failed cas on one node",
    countedLog(casIgnoringFailure),
    `${ONE_LOG} --latency 20`,
    "cas-not-retried",
  ],
  [
    "polls that number messages from 0",
    localLog({
      poll: (log, from) => log.slice(from).map(([, value], i) => [i, value]),
    }),
    ONE_LOG,
    "poll-renumbers",
  ],
  [
    "polls that skip the requested offset",
    localLog({ poll: (log, from) => log.slice(from + 1) }),
    ONE_LOG,
    "poll-starts-late",
  ],
  [
    "polls that return the whole log",
    localLog({ poll: (log) => log }),
    ONE_LOG,
    "poll-ignores-offset",
  ],
  [
    "polls with swapped pairs",
    localLog({
      poll: (log, from) =>
        log.slice(from).map(([offset, value]) => [Number(value), offset]),
    }),
    ONE_LOG,
    "poll-swaps-pairs",
  ],
  [
    "polls with a limit as the end of the slice",
    localLog({ poll: (log, from) => log.slice(from, 5) }),
    ONE_LOG,
    "polls-stop",
  ],
  [
    "polls that return the newest messages",
    localLog({ poll: (log, from) => log.slice(from).slice(-2) }),
    ONE_LOG,
    "poll-returns-newest",
  ],
  [
    "polls that find nothing",
    localLog({ poll: () => [] }),
    ONE_LOG,
    "polls-empty",
  ],
  [
    "a shared counter used as an index",
    localLog({ sharesCounter: true, poll: (log, from) => log.slice(from) }),
    `${ONE_LOG} --key-count 2 --max-writes-per-key 200 --seed 1`,
    "poll-uses-position",
  ],
  [
    "one log for all keys",
    localLog({ sharesLog: true }),
    ONE_LOG,
    "poll-mixes-keys",
  ],
  [
    "commits that are not stored",
    localLog({ committed: () => undefined }),
    ONE_LOG,
    "commits-not-kept",
  ],
  [
    "the end of the log as the committed offset",
    localLog({ committed: (log) => log.at(-1)?.[0] }),
    ONE_LOG,
    "commit-is-log-end",
  ],
  [
    "a log that ignores a failed cas",
    logInStore(casIgnoringFailure),
    KAFKA,
    "cas-not-retried",
  ],
  [
    "a log that is read and then written",
    logInStore(plainWrite("linKv")),
    KAFKA,
    "lost-update",
  ],
  [
    "a database that ignores a failed cas",
    databaseInStore(casIgnoringFailure),
    LISTS,
  ],
  [
    "a database that is read and then written",
    databaseInStore(plainWrite("linKv")),
    LISTS,
  ],
  [
    "a database in seq-kv",
    databaseInStore(plainWrite("seqKv"), "seqKv"),
    `${LISTS} --rate 10 --latency 0`,
  ],
  [
    "lists that are stored before the commit",
    listsInStore(casOrFail),
    LISTS,
    "definite-error-took-effect",
  ],
  [
    "lists that are read and then written",
    listsInStore(plainWrite("linKv")),
    LISTS,
  ],
  [
    "writes that are replicated one by one",
    replicatedRegisters(true),
    `${REGISTERS} read-committed --latency-dist exponential`,
  ],
  [
    "replication without an order",
    replicatedRegisters(false),
    `${REGISTERS} serializable`,
  ],
  [
    "replication without retries",
    replicatedRegisters(false),
    `${REGISTERS} serializable --latency 0 --nemesis partition --nemesis-interval 1`,
  ],
  [
    "a log that does not wait for its cas",
    logInStore(casWithoutWaiting),
    KAFKA,
    "acknowledged-early",
  ],
  [
    "registers that are stored before the commit",
    registersInStore("linKv"),
    `${REGISTERS} read-committed`,
    "stored-before-commit",
  ],
  [
    "registers under separate keys",
    registersInStore("linKv"),
    `${REGISTERS} serializable --max-txn-length 2 --rate 50`,
  ],
  [
    "registers in seq-kv",
    registersInStore("seqKv"),
    `${REGISTERS} strict-serializable --max-txn-length 1 --latency 0`,
  ],
  [
    "replication after the reply",
    replicatedRegisters(false),
    `${REGISTERS} strict-serializable --max-txn-length 1`,
  ],
];

for (const [name, program, flags, expected] of cases) {
  Deno.test(`beginners: ${name}`, async (t) => {
    const { run, cause, text } = await diagnosed(
      program,
      `--time-limit 3 --seed 2 ${flags}`,
    );
    assert.equal(run.valid, false);
    assert.equal(cause, expected, text);
    wording.assert(t, text);
  });
}
