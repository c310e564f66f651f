/**
 * Explains anomalies of the `lin-kv` workload.
 *
 * @module
 */
import { type Finding, inHistoryOrder } from "@glomers/checkers/findings";
import { type Operation, type RunDocument } from "../../run/document.ts";
import { neverCommunicated } from "../absence.ts";
import { type Explanation } from "../counters/wrong_read.ts";
import { distinctNodes } from "../node_lists.ts";
import { operationsOf } from "../steps.ts";
import { explainAnomaly } from "../transactions.ts";
import { falseFailure } from "./false_failure.ts";
import { outdatedCopy } from "./outdated_copy.ts";
import { handlerMistake } from "./replay.ts";
import { ignoredRefusal, nonAtomicCas, staleReplica } from "./replicas.ts";

/** Adds a cause to a finding about a key, if the journal proves one. */
export function explainRegister(run: RunDocument, finding: Finding): Finding {
  const operations = operationsOf(run, finding)
    .sort((a, b) => endOf(a) - endOf(b));
  // Find the last operation that the finding lists. The finding's timeline may
  // also include later operations, which are ignored here.
  const last = operations.findLast(({ index }) =>
    finding.operations.includes(index)
  );
  if (finding.cause || finding.key === undefined || last === undefined) {
    return explainAnomaly(run, finding);
  }
  const involved = distinctNodes(operations.flatMap(({ node }) => node ?? []));
  const isIsolated = neverCommunicated(run) !== undefined;
  // Nodes that never communicate can disagree even if their handlers are
  // correct. For such nodes, check the handlers only if the finding involves a
  // single node.
  const alone = involved.length === 1 ? involved : [];
  for (const node of isIsolated ? alone : run.nodes) {
    const cause = handlerMistake(run, node, finding.key, endOf(last));
    if (cause !== undefined) return { ...finding, cause };
  }
  const general = explainAnomaly(run, finding);
  if (general.cause !== undefined || isIsolated) return general;
  const explanation = explanations(run, last, operations)
    .find((candidate) => candidate !== undefined);
  if (explanation === undefined) return general;
  const steps = inHistoryOrder([...finding.steps, ...explanation.steps]);
  return { ...finding, cause: explanation.cause, steps };
}

function endOf({ start, end = start }: Operation): number {
  return end;
}

/**
 * Yields the candidate explanations of a finding.
 *
 * @param operations the operations of the finding, in order of completion
 */
function* explanations(
  run: RunDocument,
  last: Operation,
  operations: readonly Operation[],
): Generator<Explanation | undefined> {
  const others = operations.filter((other) => other !== last).reverse();
  for (const operation of [last, ...others]) {
    yield ignoredRefusal(run, operation) ?? nonAtomicCas(run, operation);
  }
  const update = others.find(({ f, type }) => f !== "read" && type === "ok");
  if (update !== undefined) yield staleReplica(run, last, update);
  for (const operation of [last, ...others]) yield falseFailure(run, operation);
  for (const witness of others) yield outdatedCopy(run, last, witness);
}
