/**
 * Explains anomalies of transactions and of `lin-kv` operations.
 *
 * @module
 */
import {
  type Cause,
  type Finding,
  nameOf,
  say,
} from "@glomers/checkers/findings";
import { who } from "@glomers/checkers/history";
import { type Operation, type RunDocument } from "../run/document.ts";
import { neverCommunicated } from "./absence.ts";
import { requestsDuring } from "./issuer.ts";
import { JournalView } from "./journal_view.ts";
import { killsOf, wasKilled } from "./kills.ts";
import { accessesOf, isLocallyCorrect } from "./local_replay.ts";
import { distinctNodes } from "./node_lists.ts";
import { type RepeatedRequest, repeatedRequest } from "./repeated_requests.ts";
import { faultFact, operationsOf, outcomeFact } from "./steps.ts";
import { storeFacts, StoreLog } from "./store_requests.ts";
import { formatStoredValue } from "./store_steps.ts";
import { explainWrites } from "./writes/explain.ts";

/**
 * Adds a cause to a finding, or a remark if a transaction may have run twice.
 */
export function explainAnomaly(run: RunDocument, finding: Finding): Finding {
  if (finding.cause !== undefined) return finding;
  const operations = operationsOf(run, finding);
  // Findings about errors and timeouts have other causes.
  if (!operations.some(({ type }) => type === "ok")) return finding;
  const cause = localStateOnly(run, operations) ?? staleStore(run, operations);
  if (cause !== undefined) return { ...finding, cause };

  const repeats = operations.flatMap((operation) =>
    repeatOf(run, operation) ?? []
  );
  const repeat = repeats.find(({ repliesDiffer }) => repliesDiffer) ??
    repeats.at(0);
  if (repeat === undefined) return explainWrites(run, finding);
  const { description, recipient, repliesDiffer, operation } = repeat;
  const facts = [...repeat.facts, outcomeFact(operation)];
  const event = `${description} for the transaction of ${who(operation)}`;
  if (repliesDiffer) {
    const text =
      say`${event}, and ${recipient} executed it twice: its replies differ.`;
    return { ...finding, cause: { type: "done-twice", text, facts } };
  }
  // Equal replies do not prove two executions, because a node that detects
  // duplicates also sends the same reply twice.
  const remark = say`${event}. Check that ${recipient} detects duplicates.`;
  return {
    ...finding,
    remarks: [remark, ...finding.remarks ?? []],
    facts: [...finding.facts ?? [], ...facts],
  };
}

/**
 * Detects the case in which the nodes never communicate, and each node behaves
 * correctly as a standalone store.
 */
function localStateOnly(
  run: RunDocument,
  operations: readonly Operation[],
): Cause | undefined {
  const silence = neverCommunicated(run);
  if (silence === undefined) return undefined;
  const nodes = distinctNodes(operations.flatMap(({ node }) => node ?? []));
  const isCorrect = (forgets: boolean): boolean =>
    nodes.every((node) => isLocallyCorrect(run, node, forgets));
  const keepsState = isCorrect(false);
  if (!keepsState && !isCorrect(true)) return undefined;
  if (nodes.length > 1 || (keepsState && run.nodes.length > 1)) {
    return {
      type: "no-replication",
      text:
        say`The nodes never sent any message to each other or to a store, so each one returned only what had been written through it.`,
      facts: [silence],
    };
  }
  const [node] = nodes;
  const start = Math.min(...operations.map((operation) => operation.start));
  const end = Math.max(...operations.map(({ start, end = start }) => end));
  const kill = killsOf(run, node, start, end).at(-1);
  if (keepsState || kill === undefined) return undefined;
  return {
    type: "forgotten",
    text: say`${node} ${
      wasKilled(kill)
    } and restarted with an empty store. After each restart, it returned only what had been written since.`,
    facts: [faultFact(kill, [node]), ...operations.map(outcomeFact)],
  };
}

/**
 * Detects a read in the `lin-kv` workload that returned a stale value because
 * the node fetched it from a store with weaker consistency. A value counts as
 * stale only if it was overwritten before the read began.
 */
function staleStore(
  run: RunDocument,
  operations: readonly Operation[],
): Cause | undefined {
  const log = StoreLog.of(run);
  for (const operation of operations.filter(({ f }) => f === "read")) {
    const { key, value } = accessesOf(operation).at(0) ?? {};
    const read = log.readsDuring(operation).find((request) =>
      `${request.key}` === `${key}` && (request.value ?? null) === value &&
      request.previous !== undefined && request.previous.value !== value &&
      request.previous.reply.ended < operation.start
    );
    if (read?.previous === undefined) continue;
    const { store, node, previous } = read;
    return {
      type: "old-answer",
      text: say`${node} passed on a stale read from ${store}, which returned ${
        formatStoredValue(read.value)
      } for ${nameOf(key)} after ${previous.node} had stored ${
        formatStoredValue(previous.value)
      }. Only lin-kv guarantees the latest value.`,
      facts: [outcomeFact(operation), ...storeFacts(previous, read)],
    };
  }
  return undefined;
}

/**
 * Finds a request that a node sent on behalf of a writing transaction and that
 * was answered more than once.
 */
function repeatOf(
  run: RunDocument,
  operation: Operation,
): (RepeatedRequest & { readonly operation: Operation }) | undefined {
  const { f, value } = operation;
  if (f !== "txn" || !Array.isArray(value)) return undefined;
  // Each value is written only once, so a write identifies its transaction.
  const write: unknown = value.find((step) =>
    Array.isArray(step) && step[0] !== "r"
  );
  if (write === undefined) return undefined;
  const journal = JournalView.of(run);
  const transaction = JSON.stringify(value);
  // A reply is evidence that the transaction was executed only if it contains
  // the write.
  const requests = requestsDuring(run, operation).filter((request) =>
    request.text.includes(transaction) &&
    journal.repliesTo(request)
      .some(({ text }) => text.includes(JSON.stringify(write)))
  );
  const repeat = repeatedRequest(journal, requests);
  return repeat && { ...repeat, operation };
}
