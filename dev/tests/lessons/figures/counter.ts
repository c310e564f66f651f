import assert from "node:assert/strict";
import { simulate } from "@glomers/cluster/run";
import { common, first, type LessonRun, sum } from "../lesson_run.ts";
import { quote } from "../page_check.ts";
import { listOf, type Pages } from "./page.ts";

/** Returns the total of the additions that were acknowledged before a time. */
const totalOf = (run: LessonRun, time = Infinity): number =>
  sum(
    run.requests({ f: "add", type: "ok" }, ({ end }) => end < time).map((
      { value },
    ) => value),
  );

const finalSumOf = (run: LessonRun): number =>
  common(run.finalReads, ({ result }) => result);

/** The number of seeds among which step 4 counts those that expose its bug. */
const SEEDS = 60;

async function countFailures({ options, program }: LessonRun): Promise<number> {
  let failures = 0;
  for (let n = 1; n <= SEEDS; n++) {
    const seed = options.seed.replace(/\d+$/, `${n}`);
    const { valid } = await simulate({ ...options, seed }, program);
    if (valid === false) failures++;
  }
  return failures;
}

export const counter: Pages = {
  "1_read_then_write": {
    quotes([run, , instant]) {
      const [x, y, z] = run.finalReads.map(({ result }) => result);
      const [a, b] = run.requests({ f: "add" }, ({ start }) => start > 1080);
      const read = common(
        [a, b],
        ({ node, start }) =>
          run.replyTo(run.message({ from: node, sent: start })).body.value,
      );
      const [wroteA, wroteB] = [a, b].map(({ node, start }) =>
        run.message({ from: node, type: "write" }, ({ sent }) => sent > start)
          .body.value
      );
      const [early, late] = instant.messages({ type: "write" });
      const add = instant.request({ node: late.from, start: late.sent });
      return [
        quote`${run.nodes.length} nodes share one counter`,
        quote`and ${run.options.latencyMs} ms of latency…total ${
          totalOf(run)
        }, but the final reads return ${x}, ${y} and ${z}`,
        quote`At ${a.start} s in…${a.node} requests the sum from the store, and ${b.node} does`,
        quote`the value ${read}. ${a.node} adds ${a.value} and writes ${wroteA}`,
        quote`Then ${b.node} adds ${b.value} and writes ${wroteB}`,
        quote`now hold ${
          read + a.value + b.value
        }, but it holds ${wroteB}. ${a.node}'s addition`,
        quote`At ${early.sent} s, ${early.from} writes ${early.body.value}`,
        quote`At ${add.start} s, ${add.node} needs to add ${add.value}`,
        quote`${late.from} therefore writes ${late.body.value}, which erases ${early.from}'s`,
      ];
    },
    general: ["no two additions"],
  },
  "2_compare_and_set": {
    quotes([run]) {
      const total = totalOf(run);
      const fresh = first(run.finalReads, { result: total });
      const stale = run.finalReads.filter(({ result }) => result !== total);
      const [last] = run.requests({ f: "add" }).slice(-1);
      const loadEnd = 1000 * run.options.timeLimitSeconds;
      return [
        quote`happen at ${fresh.start} s, ${
          fresh.start - loadEnd
        } seconds after…All ${run.nodes.length} nodes`,
        quote`${fresh.node} gets the correct sum, ${total}, but ${
          listOf(stale.map(({ node }) => node))
        } get ${common(stale, ({ result }) => result)}`,
        quote`${stale[1].node}'s read can be placed…provided that ${
          stale[1].node
        }`,
        quote`${last.node} sees the correct sum…at ${last.start} s`,
        quote`${fresh.node} got a fresh value`,
        quote`but ${stale.length} nodes read a stale sum`,
      ];
    },
    general: ["two models"],
  },
  "3_write_before_read": {
    quotes([run, , contended]) {
      const lost = run.message(
        { type: "cas_ok", fate: "lost" },
        ({ sent }) => sent > 1000,
      );
      const node = lost.to;
      const [cas, resent, again] = run.messages(
        { from: node, type: "cas" },
        ({ ended }) => ended >= lost.sent,
      );
      const { from, to } = cas.body;
      const other = run.message(
        { type: "cas" },
        ({ body, sent }) => sent > cas.sent && body.from === to && body.to > to,
      );
      assert.equal(run.replyTo(resent).type, "error");
      return [
        quote`drops ${run.options.pLoss}% of…total ${
          totalOf(run)
        }, but the counter ends at ${finalSumOf(run)}`,
        quote`At ${cas.sent} s, ${node} requests a compare-and-set from ${from} to ${to}`,
        quote`dropped at ${lost.ended} s. ${node} resends the request at ${resent.sent} s`,
        quote`${other.from} has meanwhile raised the sum to ${other.body.to}`,
        quote`no longer ${resent.body.from}, so…${node} assumes…adds ${
          again.body.to - again.body.from
        } a second time at ${again.sent} s`,
        quote`slowest request takes ${contended.figures.max} seconds`,
      ];
    },
  },
  "4_one_key_each": {
    async quotes([, slow, run], runOf) {
      const writes = run.messages(
        { type: "write" },
        ({ from, body }) => body.key === from,
      );
      const isOvertaken = (a: typeof writes[0], b: typeof writes[0]): boolean =>
        a.from === b.from && a.sent < b.sent && b.ended < a.ended;
      const [older] = writes.filter((a) =>
        writes.some((b) => isOvertaken(a, b))
      ).slice(-1);
      const newer = first(writes, (b) => isOvertaken(older, b));
      const adds = run.requests(
        { f: "add", node: older.from },
        ({ start, end }) => start <= newer.sent && newer.sent < end,
      );
      const read = slow.request({ f: "read" });
      const sent = slow.messages(
        { from: read.node },
        ({ sent }) => read.start <= sent && sent < read.end,
      );
      const { max } = slow.figures;
      return [
        quote`slowest request takes ${max} ms (${
          max / 2 / slow.options.latencyMs
        } round trips) instead of ${(await runOf(3, 3)).figures.max} seconds`,
        quote`At about ${older.sent} s in…${adds.length} clients send additions to ${older.from}`,
        quote`${older.from} writes ${older.body.value} and then ${newer.body.value}, but the store receives ${newer.body.value} first and overwrites it with ${older.body.value}`,
        quote`stays ${
          totalOf(run) - finalSumOf(run)
        } too low…${older.from}'s next write`,
        quote`Only ${await countFailures(run)} of ${SEEDS} seeds`,
        quote`here take ${read.duration} ms and ${
          2 * sent.length
        } messages with ${slow.nodes.length} nodes`,
      ];
    },
    general: ["n1's total is 24"],
  },
  "5_gossip": {
    async quotes([, run, slow], runOf) {
      const before = await runOf(4, 2);
      const { start, end = NaN } = run.fault();
      const node = run.isolated;
      const [isolated] = run.requests(
        { node, f: "read" },
        (read) => read.end < end,
      ).slice(-1);
      const stale = run.request(
        { node: "n1", f: "read" },
        (read) => read.start > 3700,
      );
      assert.ok(
        run.document.faults.every(({ start, end = NaN }) =>
          stale.start < start || end < stale.start
        ),
      );
      const instant = run.requests({ duration: 0 }).length;
      return [
        quote`${node} is isolated from the other nodes from ${start} s to ${end} s`,
        quote`and ${
          instant / run.requests({ type: "ok" }).length
        }% of them complete instantly`,
        quote`read on ${node} at ${isolated.end} s returns ${isolated.result} when…total ${
          totalOf(run, isolated.start)
        }`,
        quote`correct total, ${finalSumOf(run)}`,
        quote`At ${stale.end} s, ${stale.node} returns ${stale.result} when…total ${
          totalOf(run, stale.start)
        }`,
        quote`spent ${before.request({ f: "read" }).duration} ms on each read`,
        quote`only a ${
          before.figures.msgsPerOp / slow.figures.msgsPerOp
        } as many`,
        quote`if ${node} could not reach…${node} could still…crash of ${node}`,
      ];
    },
    general: [
      "three changes",
      "from 7 to 8",
      "version 7",
      "version 8",
      "two totals",
    ],
  },
};
