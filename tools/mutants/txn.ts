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
    bug: "a transaction does not see its own writes",
    file: "txn.ts",
    from: "else if (writes.has(key)) op[2] = writes.get(key);",
    to: "",
    flags: txn,
  },
  {
    name: "txn-clock-stands",
    bug: "the Lamport clock ignores the timestamps that the node receives",
    file: "txn.ts",
    from: "clock = Math.max(clock, time[0]);",
    to: "",
    // At this rate, conflicts are so rare that the solution without the bug
    // produces serializable histories. A serializability violation therefore
    // indicates the bug.
    flags: "-w txn-rw-register --node-count 3 --rate 2 --time-limit 40 " +
      "--consistency-models strong-session-serializable -- --interval 1",
  },
  {
    name: "txn-gap-merged",
    bug: "a batch is merged although the previous batch was lost",
    file: "txn.ts",
    from: "if (since > link.received) return reportGap(link, serial);",
    to: "",
    flags: txn,
  },
  {
    name: "txn-any-incarnation",
    bug:
      "changes from different incarnations of a node are treated as one sequence",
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
    bug: "a restarted node's clock is behind that of its previous incarnation",
    file: "txn.ts",
    from: "clock = Math.max(clock, start * TICKS_PER_START);",
    to: "void start;",
    flags: txn.replace("partition,pause", "partition,pause,kill"),
  },
  {
    name: "txn-last-arrival-wins",
    bug: "each node keeps the write that arrives last, so the nodes diverge",
    file: "txn.ts",
    from: "if (old && !isAfter(time, old.time)) return;",
    to: "if (old?.time[1] === time[1] && !isAfter(time, old.time)) return;",
    flags: txn,
  },
  {
    name: "txn-torn-batches",
    bug: "one write of each batch is skipped",
    file: "txn.ts",
    from: "for (const [key, value, time] of writes) write(key, value, time);",
    to: "for (const entry of writes.slice(1)) write(...entry);",
    flags: txn,
  },
  {
    name: "txn-stores-nothing",
    bug: "writes are never stored",
    file: "txn.ts",
    from: "for (const [key, value] of writes) write(key, value, time);",
    to: "",
    // This is fly.io's challenge 6c with a lower rate.
    flags: "-w txn-rw-register --node-count 2 --rate 100 --time-limit 20 " +
      "--concurrency 2n --consistency-models read-committed " +
      "--availability total --nemesis partition",
  },
  {
    name: "txn-own-writes-late",
    bug: "a transaction's writes are stored 100 ms after its reply",
    file: "txn.ts",
    from: "for (const [key, value] of writes) write(key, value, time);",
    to:
      "node.sleep(100).then(() => writes.forEach((v, k) => write(k, v, time)));",
    flags: sessions,
  },
  {
    name: "txn-halves",
    bug: "the first write of a batch becomes visible 100 ms before the others",
    file: "txn.ts",
    from: "for (const [key, value, time] of writes) write(key, value, time);",
    to: "for (const entry of writes.splice(0, 1)) write(...entry); " +
      "node.sleep(100).then(() => writes.forEach((entry) => write(...entry)));",
    flags: sessions,
  },
  {
    name: "txn-last-lost",
    bug: "a lost batch is detected only when another batch follows",
    file: "txn.ts",
    from: "if (isChosen) sendProgress(poll, currentLink(peer));",
    to: "",
    flags: txn,
  },
];
