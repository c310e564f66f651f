/**
 * Follows the writes of a finding through the messages between nodes.
 *
 * @module
 */
import { type Finding, say } from "@glomers/checkers/findings";
import { who } from "@glomers/checkers/history";
import { type RunDocument } from "../../run/document.ts";
import { JournalView, type Message, sentDuring } from "../journal_view.ts";
import { distinctNodes } from "../node_lists.ts";
import {
  deliveredFact,
  describeDrop,
  droppedFact,
  droppedStep,
  operationsOf,
  outcomeFact,
  sentFact,
} from "../steps.ts";
import { type Trace } from "./trace.ts";
import {
  containsWrite,
  describeWrite,
  isIntermediate,
  type Write,
  writesIn,
  writesOf,
} from "./writes.ts";

/**
 * Returns the messages that contain `write` and that any node sent to `peer`.
 */
function copiesOf(run: RunDocument, write: Write, peer: string): Message[] {
  return sentDuring(JournalView.of(run).sentTo(peer), write.operation.start)
    .filter(({ from, isReadable, payload }) =>
      run.nodes.includes(from) && isReadable && containsWrite(payload, write)
    );
}

/**
 * Returns the nodes that handled a finding's operations, except the node that
 * handled `write`.
 */
function peersOf(run: RunDocument, write: Write, finding: Finding): string[] {
  const nodes = operationsOf(run, finding).flatMap(({ node }) => node ?? []);
  return distinctNodes(nodes).filter((node) => node !== write.operation.node);
}

/**
 * Detects that a write never reached one of the finding's nodes, because every
 * message that is known to have carried it there was dropped.
 */
export function droppedCopy(
  run: RunDocument,
  write: Write,
  finding: Finding,
): Trace | undefined {
  const journal = JournalView.of(run);
  for (const peer of peersOf(run, write, finding)) {
    if (journal.sentTo(peer).some(({ isReadable }) => !isReadable)) continue;
    const copies = copiesOf(run, write, peer);
    const last = copies.at(-1);
    if (!last || !copies.every(({ isDropped }) => isDropped)) continue;
    return {
      type: "copy-dropped",
      text: say`${last.from} sent ${
        describeWrite(write)
      } to ${peer}, but the message was dropped. Resend each write until the peer acknowledges it.`,
      facts: [sentFact(last), droppedFact(last)],
      steps: [droppedStep(last, [describeDrop([last])])],
    };
  }
  return undefined;
}

/**
 * Detects that two nodes each wrote a key before receiving the other's write.
 */
export function crossedCopies(
  run: RunDocument,
  write: Write,
  finding: Finding,
): Trace | undefined {
  const copyAfter = (source: Write, { operation }: Write) => {
    const { node = "", end = Infinity } = operation;
    const copies = copiesOf(run, source, node)
      .filter(({ isDelivered }) => isDelivered);
    return copies.every(({ ended }) => ended > end) ? copies.at(0) : undefined;
  };
  for (const other of writesIn(run, finding)) {
    if (other.key !== write.key) continue;
    if (other.operation.node === write.operation.node) continue;
    if ([write, other].some(({ operation }) => operation.type !== "ok")) {
      continue;
    }
    const there = copyAfter(write, other);
    const back = copyAfter(other, write);
    if (there === undefined || back === undefined) continue;
    return {
      type: "copies-crossed",
      text: say`${back.to} acknowledged ${
        describeWrite(write)
      } and ${there.to} acknowledged ${
        describeWrite(other)
      }, and each node received the other's write only afterward. Check that the nodes agree on one order for concurrent writes.`,
      facts: [
        outcomeFact(write.operation),
        outcomeFact(other.operation),
        ...[there, back].flatMap((copy) => [
          sentFact(copy),
          deliveredFact(copy),
        ]),
      ],
      steps: [],
    };
  }
  return undefined;
}

/**
 * Detects that two writes of the same transaction were replicated in separate
 * messages.
 */
export function splitCopies(
  run: RunDocument,
  write: Write,
  finding: Finding,
): Trace | undefined {
  const { operation } = write;
  const others = writesOf(operation).filter((other) =>
    !isIntermediate(other) &&
    (isIntermediate(write) ? other.key === write.key : other.key !== write.key)
  );
  for (const peer of peersOf(run, write, finding)) {
    const copy = copiesOf(run, write, peer).at(0);
    if (copy === undefined || copy.from !== operation.node) continue;
    for (const other of others) {
      const second = copiesOf(run, other, peer).at(0);
      if (!second || containsWrite(copy.payload, other)) continue;
      if (second.from !== copy.from) continue;
      return {
        type: "copies-split",
        text: say`${copy.from} sent ${describeWrite(write)} and ${
          describeWrite(other)
        } to ${peer} in separate messages, although both belong to one transaction of ${
          who(operation)
        }. Replicate all of a transaction's writes in one message.`,
        facts: [outcomeFact(operation), sentFact(copy), sentFact(second)],
        steps: [],
      };
    }
  }
  return undefined;
}

/**
 * Detects that a node answered one of the finding's operations before it had
 * received a write that another node had already acknowledged.
 */
export function lateCopy(
  run: RunDocument,
  write: Write,
  finding: Finding,
): Trace | undefined {
  const { type, node: writer, end: acknowledged = Infinity } = write.operation;
  if (type !== "ok") return undefined;
  for (const operation of operationsOf(run, finding)) {
    const { node = "", start, end = Infinity } = operation;
    if (node === writer || start < acknowledged) continue;
    const copies = copiesOf(run, write, node)
      .filter(({ isDelivered }) => isDelivered);
    const [copy] = copies;
    if (!copy || copies.some(({ ended }) => ended <= end)) continue;
    return {
      type: "copy-late",
      text: say`${writer ?? ""} acknowledged ${
        describeWrite(write)
      } before the write was replicated to ${node}, which answered ${
        who(operation)
      } in the meantime.`,
      facts: [
        outcomeFact(write.operation),
        outcomeFact(operation),
        sentFact(copy),
        deliveredFact(copy),
      ],
      steps: [],
    };
  }
  return undefined;
}
