/**
 * Chooses the values to follow for a finding about transactions.
 *
 * @module
 */
import { type Finding } from "@glomers/checkers/findings";
import { type Call, type Ledger } from "./ledger.ts";
import {
  actorOf,
  callName,
  type DamagingStep,
  handled,
  show,
} from "./steps.ts";
import { traceExposed, traceMissing, type Update } from "./values.ts";

/** A read or a write in a transaction. */
interface MicroOp extends Update {
  readonly key: unknown;
  readonly position: number;
}

function microOps(calls: readonly Call[], kind: "r" | "w"): MicroOp[] {
  return calls.flatMap((source) => {
    const txn = (kind === "w" ? source.request : source.reply)?.txn;
    if (!Array.isArray(txn) || !txn.every(Array.isArray)) return [];
    return txn.flatMap(([f, key, value = null], position) =>
      f === kind ? [{ source, key, value, position }] : []
    );
  });
}

const precedes = (a: MicroOp, b: MicroOp): boolean =>
  a.source === b.source
    ? a.position < b.position
    : a.source.reply !== undefined &&
      (a.source.end?.index ?? Infinity) < b.source.arrival.index;

const resultOf = ({ key, value }: MicroOp): string =>
  `with ${show(value)} for key ${show(key)}`;

/** @param cited the calls that the finding cites */
export function traceRegister(
  finding: Finding,
  cited: readonly Call[],
  ledger: Ledger,
): DamagingStep | undefined {
  const { type, key, subject } = finding;
  const writes = microOps(ledger.calls, "w");
  const reads = microOps(cited, "r").filter((read) =>
    key === undefined || read.key === key
  );
  if (type === "divergence") return traceDivergence(reads, writes, ledger);
  for (const read of reads) {
    const { source: reader, value } = read;
    const candidates = writes.filter(({ key }) => key === read.key);
    const origin = candidates.find((write) => write.value === value);
    const answered = `answered ${callName(reader)} ${resultOf(read)}`;
    if (type === "garbage-read" && !origin && value !== null) {
      return handled(
        reader,
        `${answered}, but no request wrote that value to that key`,
      );
    }
    if (origin && value === subject?.value) {
      if (type === "future-read") {
        return handled(
          reader,
          `${answered}, which the transaction writes only after that read`,
        );
      }
      if (type === "G1a" || type === "G1b") {
        const outcome = type === "G1a" ? "failed" : "wrote that key again";
        const remark = `${callName(reader)} read ${
          show(value)
        }, although its writer, ${callName(origin.source)}, ${outcome}.`;
        return traceExposed(
          value,
          reader,
          remark,
          ledger.about(read.key, value),
        ) ?? { moment: origin.source.arrival, text: remark, type: "exposed" };
      }
    }
    if (!/^(?:internal|nothing-stored|lost-update|G-single)/.test(type)) {
      continue;
    }
    const missed = candidates.findLast((write) =>
      write !== origin && precedes(write, read) &&
      (type === "internal"
        ? write.source === reader
        : !origin || precedes(origin, write))
    );
    if (missed) {
      return traceMissing(
        missed,
        reader,
        resultOf(read),
        ledger.about(read.key, missed.value),
      );
    }
  }
  return undefined;
}

/** Follows each node's final value to the nodes that ended with another one. */
function traceDivergence(
  reads: readonly MicroOp[],
  writes: readonly MicroOp[],
  ledger: Ledger,
): DamagingStep | undefined {
  const originOf = (read: MicroOp) =>
    writes.find(({ key, value }) => key === read.key && value === read.value);
  const finals = [
    ...new Map(
      reads.map((read) => [`${read.source.arrival.node} ${read.key}`, read]),
    ).values(),
  ];
  const steps = writes.toReversed().flatMap((write) => {
    const keeper = finals.find((read) => originOf(read) === write);
    const other = finals.find(({ key, value }) =>
      key === write.key && value !== write.value
    );
    const step = keeper && other &&
      traceDisplaced(write, other, ledger);
    if (!step) return [];
    const text = `${step.text} ${keeper.source.arrival.node} ended ${
      resultOf(write)
    }.`;
    const { type = "overwritten" } = step;
    return [{
      ...step,
      text,
      type: type === "overwritten" ? "diverged" : type,
    }];
  });
  // Nodes cannot agree on the order of writes that one of them never received.
  return steps.find(({ moment }) => moment.loss) ?? steps.at(0);
}

/** Without variables, only the arrival of the other value shows a replacement. */
function traceDisplaced(
  write: MicroOp,
  read: MicroOp,
  all: Ledger,
): DamagingStep | undefined {
  const ledger = all.about(write.key, write.value);
  const step = traceMissing(write, read.source, resultOf(read), ledger);
  const { node, index } = write.source.arrival;
  if (step?.type || node !== read.source.arrival.node) return step;
  const moment = ledger.transfers.find((moment) =>
    moment.node === node && !moment.loss && moment.index > index &&
    moment.index < read.source.arrival.index &&
    ledger.carries(moment, read.value)
  );
  if (moment === undefined) return step;
  const text = `${actorOf(moment)} brought ${
    show(read.value)
  } to ${node} after ${
    show(write.value)
  } had arrived there, and ${node} ended with ${show(read.value)}.`;
  return { moment, text };
}
