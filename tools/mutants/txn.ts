/**
 * Mutants of `txn.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";
import { noKills } from "./faults.ts";

const txn = `-w txn-rw-register --node-count 3 --concurrency 2n --rate 100 ` +
  `--check-convergence --consistency-models causal-cerone,strong-session-read-committed ${noKills}`;
const sessions = txn.replace(
  "strong-session-read-committed",
  "PRAM",
);

export const txnBugs: readonly Bug[] = [
  {
    name: "txn-own-writes-unread",
    bug: "a transaction does not see what it has written itself",
    file: "txn.ts",
    from: "else if (writes.has(key)) op[2] = writes.get(key);",
    to: "",
    flags: txn,
  },
  {
    name: "txn-clock-stands",
    bug: "the Lamport clock does not follow what is heard",
    file: "txn.ts",
    from: "clock = Math.max(clock, time[0]);",
    to: "",
    // So few transactions meet that the right script passes as serializable.
    flags: "-w txn-rw-register --node-count 3 --rate 2 --time-limit 40 " +
      "--consistency-models strong-session-serializable -- --interval 1",
  },
  {
    name: "txn-gap-merged",
    bug: "a batch is merged though the one before was lost",
    file: "txn.ts",
    from: "if (since > link.received) return reportGap(link, serial);",
    to: "",
    flags: txn,
  },
  {
    name: "txn-any-incarnation",
    bug: "the changes of a restarted node continue those from before its kill",
    file: "txn.ts",
    from: "if (since > link.received) return reportGap(link, serial);",
    to: "const all = links.get(src)!.map(({ received }) => received); " +
      "if (since > Math.max(...all)) return reportGap(link, serial);",
    flags: txn.replace("partition,pause", "partition,pause,kill"),
  },
  {
    name: "txn-shared-after-restart",
    bug: "a restarted node is not sent the writes of its earlier incarnations",
    file: "txn.ts",
    from: "version.time[1] !== incarnation",
    to: 'version.time[1].split(".")[0] !== incarnation.split(".")[0]',
    flags: txn.replace("partition,pause", "partition,pause,kill"),
  },
  {
    name: "txn-clock-restarts",
    bug: "a restarted node's clock is behind that of its last life",
    file: "txn.ts",
    from: "clock = Math.max(clock, start * TICKS_PER_START);",
    to: "void start;",
    flags: txn.replace("partition,pause", "partition,pause,kill"),
  },
  {
    name: "txn-last-arrival-wins",
    bug: "of two writes the one that came last stays, on each node another",
    file: "txn.ts",
    from: "if (old && !isAfter(time, old.time)) return;",
    to: "if (old?.time[1] === time[1] && !isAfter(time, old.time)) return;",
    flags: txn,
  },
  {
    name: "txn-torn-batches",
    bug: "one write of each batch is left out",
    file: "txn.ts",
    from: "for (const [key, value, time] of writes) write(key, value, time);",
    to: "for (const it of writes.slice(1)) write(...it);",
    flags: txn,
  },
  {
    name: "txn-stores-nothing",
    bug: "every read finds nothing",
    file: "txn.ts",
    from: "for (const [key, value] of writes) write(key, value, time);",
    to: "",
    // fly.io's 6c, but for its rate.
    flags: "-w txn-rw-register --node-count 2 --rate 100 --time-limit 20 " +
      "--concurrency 2n --consistency-models read-committed " +
      "--availability total --nemesis partition",
  },
  {
    name: "txn-own-writes-late",
    bug: "a transaction's writes are stored 100 ms after its answer",
    file: "txn.ts",
    from: "for (const [key, value] of writes) write(key, value, time);",
    to:
      "node.sleep(100).then(() => writes.forEach((v, k) => write(k, v, time)));",
    flags: sessions,
  },
  {
    name: "txn-halves",
    bug: "the first write of a batch is seen 100 ms before the others",
    file: "txn.ts",
    from: "for (const [key, value, time] of writes) write(key, value, time);",
    to: "for (const it of writes.splice(0, 1)) write(...it); " +
      "node.sleep(100).then(() => writes.forEach((it) => write(...it)));",
    flags: sessions,
  },
  {
    name: "txn-last-lost",
    bug: "a lost batch is noticed only when another follows",
    file: "txn.ts",
    from: "if (isChosen) sendProgress(poll, currentLink(peer));",
    to: "",
    flags: txn,
  },
];
