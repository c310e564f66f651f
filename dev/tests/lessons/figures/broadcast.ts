import { ROUNDING } from "@glomers/analysis";
import { common, type LessonRun, type Message, sum } from "../lesson_run.ts";
import { type Quote, quote } from "../page_check.ts";
import { listOf, type Pages, roundUp } from "./page.ts";

/** Returns the values in a message that carries ranges of numbered values. */
const valuesIn = ({ body }: Message): number[] =>
  body.runs.flatMap(([, , values]: [string, number, number[]]) => values);

/** Returns one message of each batch that a node sent to all of its peers. */
function batchesOf(run: LessonRun): Message[] {
  const news = run.messages({ type: "news" });
  return [...Map.groupBy(news, ({ from, sent }) => `${from} ${sent}`).values()]
    .filter(({ length }) => length === run.nodes.length - 1)
    .map(([batch]) => batch);
}

function meanBatchOf(run: LessonRun): number {
  const sizes = batchesOf(run).map((batch) => valuesIn(batch).length);
  return sum(sizes) / sizes.length;
}

/** Returns how long the first batch waited after its first value had arrived. */
function waitOf(run: LessonRun): number {
  const [{ from, sent }] = batchesOf(run);
  const arrivals = [
    run.request({ node: from, f: "broadcast" }).end,
    ...run.messages({ type: "up", to: from }).map(({ ended }) => ended),
  ];
  return sent - Math.min(...arrivals);
}

/** Quotes the end of a table's row, which follows the given text. */
const row = (label: Quote, { figures }: LessonRun): Quote => ({
  parts: [
    ...label.parts.slice(0, -1),
    `${label.parts.at(-1)} | `,
    " | ",
    " | ",
    " |",
  ],
  values: [...label.values, figures.msgsPerOp, figures.median, figures.max],
});

/** Returns the median time that a client waits for `broadcast_ok`. */
function acknowledgmentTimeOf(run: LessonRun): number {
  const times = run.requests({ f: "broadcast", type: "ok" })
    .map(({ duration }) => duration).sort((a, b) => a - b);
  return times[Math.floor(times.length / 2)];
}

export const broadcast: Pages = {
  "1_tell_all": {
    quotes([healthy, run]) {
      const { node, value, start } = run.request({ f: "broadcast" });
      const dropped = run.messages({
        from: node,
        sent: start,
        fate: "cut off",
      });
      const lacking = run.finalReads.filter(({ result }) =>
        !result.includes(value)
      );
      const last = run.requests({ f: "broadcast" }).at(-1)?.start ?? NaN;
      return [
        quote`any of ${healthy.nodes.length} nodes`,
        quote`${node} receives ${value} at ${start} s and sends it to its ${
          run.nodes.length - 1
        } peers`,
        quote`All ${dropped.length} messages are dropped…isolates ${run.isolated} until ${run.fault().end} s`,
        quote`${run.finalReads[0].start - last} seconds after the last`,
        quote`The ${lacking.length} peers still lack value ${value}`,
      ];
    },
    general: [
      "Half of the client operations",
      "with 5 nodes? How many with 25",
      "4 or 24 messages",
      "2 or 12 messages",
      "figure of 12. It is the minimum for 25",
    ],
  },
  "2_until_heard": {
    quotes([, run, storm, patient, killed, limited, backoff]) {
      const { start, end = NaN } = run.fault();
      const [sent, resent] = run.messages(
        { to: "n1" },
        ({ body }) => body.value === 0,
      );
      const timeout = resent.sent - sent.sent;
      const missedBy = (
        { start, result }: { start: number; result: number[] },
      ) =>
        run.requests(
          { f: "broadcast" },
          (op) => op.end < start && !result.includes(op.value),
        );
      const stale = run.request(
        { f: "read" },
        (read) => missedBy(read).length === 2,
      );
      const [a, b] = missedBy(stale);
      const partitioned = sum(
        run.document.faults.map(({ start, end = NaN }) => end - start),
      );
      const { latencyMs } = storm.options;
      const overload = limited.result.explanation.join(" ");
      const percent = (pattern: RegExp): number =>
        Number(pattern.exec(overload)?.[1]) / 100;
      const kill = killed.fault();
      const [restarted, kept] = [true, false].map((wasKilled) =>
        killed.finalReads.filter(({ node }) =>
          kill.nodes.includes(node) === wasKilled
        )
      );
      const [had, has] = [kept, restarted].map((reads) =>
        common(reads, ({ result }) => result.length)
      );
      const [one, two] = killed.requests({ f: "broadcast" }).map(({ value }) =>
        `${value}`
      );
      const { capacity } = limited.options;
      return [
        quote`stays at ${timeout} ms`,
        quote`first partitioned from ${start} to ${end} s…every ${timeout} ms`,
        quote`At ${stale.start} s, a read on ${stale.node} returns neither ${a.value} nor ${b.value}…${stale.node} cannot know`,
        quote`Its median is ${run.result.latencies["0.5"]} ms`,
        quote`Its maximum is ${run.figures.max} seconds here…Its median is ${run.figures.median} ms`,
        quote`partitioned for ${partitioned} seconds of the ${
          1000 * run.options.timeLimitSeconds
        } seconds`,
        quote`latency is ${latencyMs} ms, a round trip takes ${
          2 * latencyMs
        } ms`,
        quote`needs ${storm.figures.msgsPerOp} messages`,
        quote`timeout of ${patient.setting("--patience")} second…\`--patience ${
          patient.setting("--patience")
        }\``,
        quote`needs only ${patient.figures.msgsPerOp}`,
        quote`A ${patient.setting("--patience")}-second timeout`,
        quote`\`--capacity ${capacity}\`, it handles ${capacity} per second`,
        quote`busiest node needs ${
          percent(/Without faults.*? (\d+)%/)
        }% of that`,
        quote`${limited.isolated} is isolated for the first ${limited.fault().end} seconds`,
        quote`arrives ${1000 / timeout} times a second`,
        quote`healed: ${percent(/(\d+)% were copies/)}% of the`,
        quote`waits for more than ${backoff.result.queues?.longest.wait} ms`,
        quote`${
          listOf(kill.nodes)
        } are killed at ${kill.start} s…at ${kill.end} s`,
        quote`${
          listOf(kept.map(({ node }) => node))
        } have all ${had} values…have only ${has}`,
        quote`(${one.slice(0, 6)}, ${
          two.slice(0, 6)
        } and so on, each followed by ${one.length - 6} random`,
      ];
    },
    general: [
      "`backoff` is 1",
      "two kinds",
      "two remedies",
      "instead of 0, 1 and 2",
    ],
  },
  "3_compare_notes": {
    async quotes([run, partitioned, large, limited], runOf) {
      const kill = run.fault();
      const [node] = kill.nodes.toSorted();
      const isRestart = (time: number): boolean =>
        Math.abs(time - (kill.end ?? NaN)) < ROUNDING;
      const held = run.messages(
        { to: node, fate: "arrived", type: "news" },
        ({ ended }) => isRestart(ended),
      );
      const requested = run.requests(
        { node, f: "broadcast" },
        ({ end }) => isRestart(end),
      );
      const digest = run.message(
        { from: node, type: "digest" },
        ({ sent }) => sent > kill.start,
      );
      const repair = run.message({
        from: digest.to,
        to: node,
        sent: digest.ended,
      });
      const [retries, storm] = [await runOf(2, 1), await runOf(2, 6)];
      const { msgsPerOp, max } = large.figures;
      return [
        quote`${node} is killed at ${kill.start} s and restarts at ${kill.end} s`,
        quote`gets ${
          held.flatMap(valuesIn).length + requested.length
        } values…first ${run.options.downQueue} messages`,
        quote`At ${digest.sent} s, ${node} sends a digest to ${digest.to} and receives the ${
          valuesIn(repair).length
        } values`,
        quote`costs ${partitioned.figures.msgsPerOp} messages per operation, compared with ${retries.figures.msgsPerOp}`,
        quote`with a ${
          retries.figures.msgsPerOp / partitioned.figures.msgsPerOp
        } as many messages`,
        quote`overloaded ${storm.result.queues?.longest.id} in…more than ${limited.result.queues?.longest.wait} ms`,
        quote`within ${roundUp(max, 10)} ms…The cost is ${msgsPerOp} messages`,
        quote`but costs ${msgsPerOp} messages`,
      ];
    },
    general: [
      "0, 1, 2 and so on",
      "0 to 16 from n1, and 0 to 4 and 6 from n3",
      "counts from 0",
      "take with 25 nodes",
      "About five seconds",
      "two nodes have the value, then four",
      "below 12 messages",
    ],
  },
  "4_wait_together": {
    async quotes([run, short, long, busy], runOf) {
      const before = await runOf(3, 3);
      const { rate } = run.options;
      const broadcasts = rate / 2;
      const wait = waitOf(run);
      const [shortWait, longWait, busyWait] = [short, long, busy].map((run) =>
        run.setting("--wait")
      );
      const load = busy.options.rate / rate;
      return [
        quote`it now waits ${wait} second`,
        quote`falls from ${before.figures.msgsPerOp} to ${run.figures.msgsPerOp} messages`,
        quote`with ${meanBatchOf(run)} values in it`,
        quote`rises from ${before.figures.max} ms to ${run.figures.max} ms, and the median is ${run.figures.median} ms`,
        row(quote`| 0`, before),
        row(quote`| ${shortWait}`, short),
        row(quote`| ${wait}`, run),
        row(quote`| ${longWait}`, long),
        quote`a wait of ${shortWait} ms save…with ${load} times as many`,
        quote`send ${rate} requests per second, of which ${broadcasts} are`,
        quote`over ${run.nodes.length} nodes, that is only ${
          broadcasts / run.nodes.length
        } values`,
        quote`arrives within ${shortWait} ms`,
        quote`With ${load} times the load, a batch holds ${
          meanBatchOf(busy)
        } values`,
        quote`to ${busy.figures.msgsPerOp} messages per operation. Batching`,
        quote`receives only ${
          broadcasts / run.nodes.length
        } values…receives ${broadcasts}`,
        quote`wait ${wait} second.** …more than ${
          Math.floor(before.figures.msgsPerOp / run.figures.msgsPerOp)
        } of`,
        quote`**Wait ${shortWait} ms.**`,
        quote`**Wait ${longWait} seconds.**`,
        quote`**Wait ${busyWait} ms at ${load} times`,
      ];
    },
    general: [
      "| 0 |",
      "last two stages",
      "fewer than 30",
      "below 400 ms and a maximum below 600",
      "fewer than 20",
      "median of one second and a maximum of two",
      "--wait 500",
      "cost from 12",
      "a tenth of a second",
    ],
  },
  "5_one_root": {
    async quotes([run, long, lossy, paused], runOf) {
      const up = run.message({ type: "up" });
      const wait = waitOf(run);
      const before = await runOf(4, 1);
      const longWait = long.setting("--wait");
      const { nodes, start, end = NaN } = paused.fault();
      return [
        quote`its values to ${up.to}, the _root_…for ${wait} ms`,
        row(quote`At every node, ${waitOf(before)} ms`, before),
        row(quote`At the root, ${wait} ms`, run),
        row(quote`At the root, ${longWait} ms`, long),
        quote`With a wait of ${wait} ms…With ${longWait} ms`,
        quote`drops ${lossy.options.pLoss}% of…latency is ${lossy.figures.median} ms, and one value takes almost ${
          roundUp(lossy.figures.max, 1000)
        } seconds`,
        quote`${listOf(nodes)} is paused at ${start} s. New values wait up to ${
          end - start
        } seconds`,
        quote`other ${
          paused.nodes.length - nodes.length
        } nodes are healthy…clicking ${up.to}`,
        quote`wait ${wait} ms.** …only ${run.figures.msgsPerOp} messages`,
        quote`**Wait ${longWait} ms.**`,
      ];
    },
    general: [
      "when n0 stops",
      "if n0 is still running",
      "kept using n0. Having two",
    ],
  },
  "6_the_script": {
    async quotes([lossy, paused, quick, thrifty, , durable], runOf) {
      const [lossyBefore, pausedBefore] = [
        await runOf(5, 3),
        await runOf(5, 4),
      ];
      const lost = lossy.message({ type: "batch", fate: "lost", to: "n5" });
      const { from: root, to } = lost;
      const next = lossy.message(
        { type: "batch", to },
        ({ sent }) => sent > lost.sent,
      );
      const digest = lossy.message({
        type: "digest",
        from: to,
        sent: next.ended,
      });
      const repair = lossy.message({ type: "repair", to, sent: digest.ended });
      const pause = paused.fault();
      const submit = paused.message(
        { type: "submit" },
        ({ sent }) => sent > pause.start,
      );
      const takeover = paused.message(
        { type: "batch" },
        ({ from }) => from !== root,
      );
      const handover = paused.message({
        type: "repair",
        from: submit.from,
        sent: takeover.ended,
      });
      return [
        quote`drops ${lossy.options.pLoss}% of messages. A batch from ${root} to ${to} is dropped at ${lost.ended} s`,
        quote`At ${next.ended} s, ${to} receives the next batch…sends ${digest.to} a…arrive at ${repair.ended} s`,
        quote`falls from ${lossyBefore.figures.median} ms to ${lossy.figures.median} ms, and the maximum falls from ${lossyBefore.figures.max} s to ${lossy.figures.max} s`,
        quote`${
          listOf(pause.nodes)
        } is paused at ${pause.start} s. ${submit.from} submits the value ${
          valuesIn(submit)[0]
        } at ${submit.sent} s`,
        quote`At ${takeover.sent} s, ${takeover.from} takes over…it ${
          takeover.ended - takeover.sent
        } ms later and send ${handover.to} the values`,
        quote`falls from ${pausedBefore.figures.max} ms in…to ${paused.figures.max} ms`,
        quote`default wait needs ${quick.figures.msgsPerOp} messages…of ${quick.figures.median} ms`,
        quote`A wait of ${
          thrifty.setting("--max-wait")
        } ms needs only ${thrifty.figures.msgsPerOp} messages…of ${thrifty.figures.median} ms`,
        quote`every value within ${roundUp(quick.figures.max, 100)} ms`,
        quote`\`broadcast_ok\` rises from ${acknowledgmentTimeOf(quick)} to ${
          acknowledgmentTimeOf(durable)
        } ms`,
        quote`rises from ${quick.figures.msgsPerOp} to ${durable.figures.msgsPerOp} messages`,
        quote`everywhere rises from ${quick.figures.median} to ${durable.figures.median} ms`,
      ];
    },
    general: ["no batch for more than a second"],
  },
};
