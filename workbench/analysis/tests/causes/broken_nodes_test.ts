/** Tests that the right cause, or no cause, is reported for each buggy node. */
import assert from "node:assert/strict";
import { formatFindings } from "@glomers/checkers/findings";
import { readThenWrite, tellAll } from "@glomers/maelstrom/programs";
import { type Program, RpcError } from "@glomers/maelstrom";
import { durableSet } from "@glomers/test-support/nodes";
import { loadWording } from "@glomers/test-support";
import {
  asksTwice,
  broadcaster,
  cachesTheSum,
  counterInMemory,
  counterInStore,
  idsFrom,
  localRegisters,
  localTransactions,
  offsetsInStore,
  overwrite,
  registersInSeqKv,
  setInStore,
  sharesOneKey,
  tryToAdd,
} from "./buggy_nodes.ts";
import { diagnosed } from "@glomers/test-support/runs";

const wording = loadWording(import.meta.url);

const BROADCAST = "-w broadcast --node-count 5 --rate 10 --latency 20";
const COUNTER = "-w g-counter --node-count 3 --rate 30";
const IDS = "-w unique-ids --node-count 3 --rate 100";
const KAFKA = "-w kafka --node-count 2 --rate 100 --latency 20";
const TXN = "-w txn-rw-register --node-count 3 --rate 50";
const LIN_KV = "-w lin-kv --node-count 3 --concurrency 2n --rate 30";
const KILLS = "--nemesis kill --nemesis-interval 1";
const PARTITIONS = "--nemesis partition --nemesis-interval 1";
const DISK =
  `-w g-set --node-count 1 --rate 50 ${KILLS} --disk --disk-latency 50`;

interface Case {
  readonly name: string;
  readonly program: Program;
  readonly flags: string;
  /** The type of the finding to examine. The default is the first finding. */
  readonly type?: string;
  /** The cause of that finding. Undefined if nothing proves one. */
  readonly cause: string | undefined;
}

const cases: readonly Case[] = [
  {
    name: "broadcast nodes that send nothing",
    program: broadcaster({ recipients: () => [] }),
    flags: BROADCAST,
    cause: "never-sent",
  },
  {
    name: "broadcast nodes that skip one peer",
    program: broadcaster({
      recipients: ({ peers }) => peers.filter((peer) => peer !== "n4"),
      forwards: true,
    }),
    flags: BROADCAST,
    cause: "no-route",
  },
  {
    name: "neighbors that do not forward",
    program: broadcaster({ recipients: (_, neighbors) => [...neighbors] }),
    flags: BROADCAST,
    cause: "not-forwarded",
  },
  {
    name: "a handler that stores nothing, even with partitions",
    program: broadcaster({ store: () => {} }),
    flags: `${BROADCAST} ${PARTITIONS}`,
    type: "lost",
    cause: "not-kept",
  },
  {
    name: "a handler that stores nothing, even with kills",
    program: broadcaster({ store: () => {} }),
    flags: `${BROADCAST} ${KILLS} --forgive-victims`,
    cause: "not-kept",
  },
  {
    name: "a handler that replaces the set",
    program: broadcaster({
      store(data, values) {
        values.clear();
        values.add(Number(data));
      },
    }),
    flags: "-w broadcast --node-count 2 --rate 30 --latency 20",
    cause: "replaced",
  },
  {
    name: "a value that is sent once and lost",
    program: tellAll,
    flags: `${BROADCAST} --p-loss 0.1`,
    cause: "never-repeated",
  },
  {
    name: "a value that is lost on its way to a forwarding node",
    program: broadcaster({
      recipients: (_, neighbors) => [...neighbors],
      forwards: true,
    }),
    flags: `${BROADCAST} --topology line --p-loss 0.1`,
    cause: "never-repeated",
  },
  {
    name: "values in an unknown encoding",
    program: broadcaster({
      encode: (value) => btoa(`${value}`),
      store: (data, values) => values.add(Number(atob(`${data}`))),
    }),
    flags: `${BROADCAST} --p-loss 0.1`,
    cause: undefined,
  },
  {
    name: "values in an unknown encoding that no node decodes",
    program: broadcaster({ encode: (value) => `<${value}>`, store: () => {} }),
    flags: BROADCAST,
    cause: undefined,
  },
  {
    name: "a set that is overwritten in a store",
    program: setInStore,
    flags: "-w g-set --node-count 3 --rate 30 --latency 20",
    cause: "lost-update",
  },
  {
    name: "an acknowledgment before the disk is synced",
    program: durableSet,
    flags: `${DISK} -- --hasty`,
    cause: "not-stored",
  },
  {
    name: "a wiped disk",
    program: durableSet,
    flags: `${DISK} --wipe`,
    cause: "no-copy",
  },
  {
    name: "counters that do not replicate",
    program: counterInMemory(false),
    flags: COUNTER,
    cause: "no-replication",
  },
  {
    name: "a counter in the memory of a killed node",
    program: counterInMemory(false),
    flags: `-w g-counter --node-count 1 --rate 30 ${KILLS}`,
    cause: "forgotten",
  },
  {
    name: "increments that are dropped",
    program: counterInMemory(true),
    flags: `${COUNTER} --latency 10 ${PARTITIONS}`,
    cause: "never-repeated",
  },
  {
    name: "increments that are duplicated",
    program: counterInMemory(true),
    flags: `${COUNTER} --latency 10 --p-duplicate 0.1`,
    cause: "done-twice",
  },
  {
    name: "a failed compare-and-set that is ignored",
    program: counterInStore(tryToAdd),
    flags: `${COUNTER} --latency 20`,
    cause: "cas-not-retried",
  },
  {
    name: "an acknowledgment before the store replies",
    program: counterInStore(tryToAdd, { isHasty: true }),
    flags: `${COUNTER} --latency 20`,
    cause: "acknowledged-early",
  },
  {
    name: "lost updates",
    program: counterInStore(overwrite),
    flags: `${COUNTER} --latency 20`,
    cause: "lost-update",
  },
  {
    name: "lost updates among many concurrent adds",
    program: readThenWrite,
    flags:
      "-w g-counter --node-count 3 --concurrency 5n --rate 600 --latency 5",
    cause: "lost-update",
  },
  {
    name: "lost updates that do not account for the error",
    program: counterInStore(overwrite, { bias: -1000 }),
    flags: `${COUNTER} --latency 20`,
    cause: undefined,
  },
  {
    name: "totals that are written to a shared key",
    program: sharesOneKey,
    flags: COUNTER,
    cause: "lost-update",
  },
  {
    name: "a sum that is read from a local copy",
    program: cachesTheSum,
    flags: COUNTER,
    cause: "stale-copy",
  },
  {
    name: "timestamps as IDs",
    program: idsFrom((node) => `${node.id}-${Math.floor(node.now())}`),
    flags: "-w unique-ids --node-count 1 --rate 200",
    cause: "same-tick",
  },
  {
    name: "random IDs that collide, whatever clocks and kills do",
    program: idsFrom((node) => `${node.id}-${Math.floor(node.random() * 200)}`),
    flags: `${IDS} ${KILLS} --clock-skew 3000`,
    cause: undefined,
  },
  {
    name: "IDs from a counter that is overwritten",
    program: idsFrom((node) => overwrite(node, "id", 1)),
    flags: `${IDS} --latency 10`,
    cause: "lost-update",
  },
  {
    name: "offsets from a counter that is overwritten",
    program: offsetsInStore(overwrite),
    flags: KAFKA,
    cause: "lost-update",
  },
  {
    name: "offsets from a compare-and-set that failed",
    program: offsetsInStore(tryToAdd),
    flags: KAFKA,
    cause: "cas-not-retried",
  },
  {
    name: "transactions that are not replicated",
    program: localTransactions(),
    flags: `${TXN} --consistency-models strict-serializable`,
    cause: "no-replication",
  },
  {
    name: "transactions that are wrong even on one node",
    program: localTransactions(1000),
    flags: `${TXN} --consistency-models strict-serializable`,
    cause: undefined,
  },
  {
    name: "a transaction that is executed twice",
    program: asksTwice(false),
    flags: "-w txn-rw-register --node-count 3 --rate 100 --latency 20",
    cause: "done-twice",
  },
  {
    name: "registers that are not replicated",
    program: localRegisters,
    flags: LIN_KV,
    cause: "no-replication",
  },
  {
    name: "registers in the memory of a killed node",
    program: localRegisters,
    flags: `-w lin-kv --node-count 1 --concurrency 2n --rate 30 ${KILLS}`,
    cause: "forgotten",
  },
  {
    name: "registers in seq-kv",
    program: registersInSeqKv,
    flags: LIN_KV,
    cause: "old-answer",
  },
];

for (const { name, program, flags, type, cause } of cases) {
  Deno.test(`causes: ${name}`, async (t) => {
    const { run } = await diagnosed(
      program,
      `--time-limit 3 --seed 2 ${flags}`,
    );
    assert.equal(run.valid, false);
    const finding = run.findings.find((candidate) =>
      type === undefined || candidate.type === type
    ) ?? assert.fail();
    const text = formatFindings([finding]).join("\n");
    assert.equal(finding.cause?.type, cause, text);
    wording.assert(t, text);
  });
}

/** Loses updates until it is killed, and refuses every request afterwards. */
const neverRecovers: Program = (node) => {
  if (node.now() < 1) return readThenWrite(node);
  const refuse = () => Promise.reject(new RpcError(11, "not ready"));
  node.serve("g-counter", { add: refuse, read: refuse });
};

Deno.test("causes: a node that never recovers is not blamed for lost updates", async () => {
  const { run } = await diagnosed(
    neverRecovers,
    `-w g-counter --node-count 2 --rate 100 --latency 20 ${KILLS} ` +
      "--recovers-within 1 --time-limit 5 --seed 1",
  );
  const stuck = run.findings.filter(({ type }) => type === "stuck");
  assert.ok(stuck.length > 0);
  for (const { cause } of stuck) assert.notEqual(cause?.type, "lost-update");
});
