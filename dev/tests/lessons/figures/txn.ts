import assert from "node:assert/strict";
import { common, first, type LessonRun, type Request } from "../lesson_run.ts";
import { quote } from "../page_check.ts";
import { listOf, type Pages } from "./page.ts";

type Step = [f: "r" | "w", key: number, value: number];

/** Returns the values that a transaction read from a key, or wrote to it. */
const valuesOf = ({ result }: Request, f: Step[0], key: number): number[] =>
  result.filter((step: Step) => step[0] === f && step[1] === key)
    .map(([, , value]: Step) => value);

/** Returns the transaction that read a value from a key, or wrote it. */
const transaction = (run: LessonRun, ...[f, key, value]: Step): Request =>
  run.request({ type: "ok" }, (each) => valuesOf(each, f, key).includes(value));

/** Returns the value of a key on each node at the end of a run. */
const finalValues = (run: LessonRun, key: number): Record<string, number> =>
  Object.fromEntries(
    run.finalReads.flatMap((read) =>
      valuesOf(read, "r", key).map((value) => [read.node, value])
    ),
  );

export const txn: Pages = {
  "1_one_node_decides": {
    quotes([, run]) {
      const { start, end, unheard = {} } = run.fault();
      const peers = run.nodes.length - 1;
      assert.ok(run.nodes.every((node) => unheard[node].length === peers - 1));
      const request = run.message({ type: "txn", fate: "cut off" });
      const reply = run.message({ type: "txn_ok", fate: "cut off" });
      const { to: leader } = request;
      const { duration } = run.request({ type: "info" });
      return [
        quote`${leader} executes transactions`,
        quote`only ${
          run.requests({ type: "ok" }).length
        } of ${run.requests().length} transactions`,
        quote`From ${start} s to ${end} s…its ${peers} peers. ${leader} keeps`,
        quote`clients of ${
          listOf([request.from, reply.to])
        } time out after ${duration} second`,
        quote`${request.from}'s requests never reach ${leader}. ${reply.to}'s requests do reach ${reply.from}…so ${reply.to}'s client`,
        quote`could ${reply.to} at least`,
        quote`cannot reach ${leader} fail`,
      ];
    },
    general: ["read key 4, write 7 to key 9, read key 9", "half-finished"],
  },
  "2_each_write_at_once": {
    quotes([, run, ordered]) {
      const key = 14;
      const [writer, reader] = [
        transaction(run, "w", key, 8),
        transaction(run, "r", key, 8),
      ];
      const [a, b, c] = valuesOf(writer, "w", key);
      const messages = run.messages({
        from: writer.node,
        to: reader.node,
        sent: writer.end,
      });
      const [x, y, z] = messages.toSorted((a, b) => a.ended - b.ended).map((
        { body },
      ) => body.value);
      const source = transaction(ordered, "w", 12, 1);
      const early = ordered.request((each) =>
        each.node !== source.node && valuesOf(each, "r", 12).includes(1)
      );
      const [one, two] = ordered.messages({
        from: source.node,
        to: early.node,
        sent: source.end,
      });
      return [
        quote`At ${writer.end} s in…on ${writer.node} writes ${a}, ${b} and ${c} to key ${key}`,
        quote`final value, ${c},…${writer.node} sends ${messages.length} separate`,
        quote`${reader.node} receives ${x}, then ${y}, then ${z}, so it keeps ${z}`,
        quote`At ${reader.end} s, a client of ${reader.node} reads ${
          valuesOf(reader, "r", key)[0]
        }`,
        quote`takes exactly ${ordered.options.latencyMs} ms`,
        quote`happens at ${early.end} s in…${early.node} receives the write of ${one.body.value} to key ${one.body.key}…write of ${two.body.value}`,
      ];
    },
    general: ["any two transactions", "two of the messages", "1999 thesis"],
  },
  "3_whole_transactions": {
    quotes([, run]) {
      const key = Number(run.document.findings[0].key);
      const [n0, n1] = run.nodes;
      const values = finalValues(run, key);
      const [earlier, later] = [n0, n1].map((node) =>
        transaction(run, "w", key, values[node])
      );
      const idle = run.finalReads[0].start -
        1000 * run.options.timeLimitSeconds;
      const update = run.message(
        { from: earlier.node, to: later.node },
        ({ sent }) => sent >= earlier.end,
      );
      assert.ok(later.end < update.ended);
      return [
        quote`after ${idle} idle seconds`,
        quote`Key ${key} turns out to be ${values[n1]} on ${n1} but ${
          values[n0]
        } on ${n0}`,
        quote`at about ${earlier.end} s. ${earlier.node} writes ${
          values[n0]
        } to key ${key} at ${earlier.end} s`,
        quote`${later.node} writes ${
          values[n1]
        } to the same key at ${later.end} s, while ${update.from}'s message`,
        quote`${new Set(Object.values(values)).size} replicas disagree`,
      ];
    },
    general: ["half of a transaction", "the two writes"],
  },
  "4_the_later_write_stays": {
    quotes([, run]) {
      const key = Number(run.document.findings[0].key);
      const values = finalValues(run, key);
      const writer = transaction(run, "w", key, values.n0);
      const [arrived, dropped] = (["arrived", "cut off"] as const).map((fate) =>
        run.message({ from: writer.node, sent: writer.end, fate })
      );
      const updated = [writer.node, arrived.to];
      const keys = new Set(
        run.finalReads.flatMap(({ result }) =>
          result.map(([, key]: Step) => key)
        ),
      );
      const diverged = [...keys].filter((key) =>
        new Set(Object.values(finalValues(run, key))).size > 1
      );
      return [
        quote`At ${writer.end} s in…${writer.node} writes ${values.n0} to key ${key}`,
        quote`${arrived.to} receives it, but the message to ${dropped.to}`,
        quote`key ${key} is ${common(updated, (node) => values[node])} on ${
          listOf(updated)
        } but still ${values[dropped.to]} on ${dropped.to}`,
        quote`disagree on ${diverged.length - 1} other keys`,
      ];
    },
    general: [
      "two problems",
      "n1 reads 5",
      "writes 6 to another. n2 might see the 6 before the 5",
    ],
  },
  "5_deltas": {
    quotes([, run]) {
      const key = 12;
      const [a, b] = run.requests(
        { type: "ok" },
        (each) =>
          valuesOf(each, "r", key)[0] === 11 &&
          valuesOf(each, "w", key).length > 0,
      );
      const update = first(
        run.messages({ from: a.node, to: b.node }),
        ({ sent }) => sent > a.end,
      );
      assert.ok(b.end < update.ended);
      const [[readA], [readB]] = [a, b].map((each) => valuesOf(each, "r", key));
      const [[wroteA], [wroteB]] = [a, b].map((each) =>
        valuesOf(each, "w", key)
      );
      return [
        quote`At ${a.end} s, a transaction on ${a.node} reads ${readA} from key ${key} and writes ${wroteA}`,
        quote`${update.from} sends that update at ${update.sent} s`,
        quote`At ${b.end} s, while…on ${b.node} also reads ${readB} from key ${key} and writes ${wroteB}`,
      ];
    },
    general: [
      "Every 20 ms",
      "number 56, up to number 62",
      "up to 56",
      "two concurrent",
      "(2013)",
      "last 20 ms",
      "two versions",
    ],
  },
};
