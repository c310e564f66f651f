/**
 * Explains the findings of a run in which the nodes never exchanged a message.
 *
 * @module
 */
import { type Finding, say, traitsOf } from "@glomers/checkers/findings";
import { stringifyJson } from "@glomers/common";
import { lessonFor } from "@glomers/lessons/links";
import { type RunDocument } from "../run/document.ts";
import { neverCommunicated } from "./absence.ts";
import { operationsOf } from "./steps.ts";

/** The workloads that need no messages between nodes. */
export const LOCAL_WORKLOADS: ReadonlySet<string> = new Set([
  "echo",
  "unique-ids",
]);

/**
 * Adds a cause to a finding that involves several nodes, if the journal proves
 * that the nodes never communicated.
 */
export function explainByIsolation(
  run: RunDocument,
  finding: Finding,
): Finding {
  return traitsOf(finding).pattern === "collision"
    ? explainCollision(run, finding)
    : explainDisagreement(run, finding);
}

/** Checks whether operations succeeded on more than one node. */
function spanNodes(operations: RunDocument["operations"]): boolean {
  const succeeded = operations.filter(({ type }) => type === "ok");
  return new Set(succeeded.map(({ node }) => node)).size > 1;
}

/**
 * Checks whether a transaction read a value that its node was never asked to
 * write. Such nodes share data without messages, for example in a database.
 */
function readsForeignWrites({ operations }: RunDocument): boolean {
  const writes = new Set<string>();
  const reads = new Set<string>();
  for (const { f, node, value, result = value } of operations) {
    if (f !== "txn" || !Array.isArray(result)) continue;
    for (const [action, key, data] of result.filter(Array.isArray)) {
      for (const element of [data ?? []].flat()) {
        (action === "r" ? reads : writes).add(
          stringifyJson([node, key, element]),
        );
      }
    }
  }
  return [...reads].some((read) => !writes.has(read));
}

function explainDisagreement(run: RunDocument, finding: Finding): Finding {
  if (finding.cause !== undefined || LOCAL_WORKLOADS.has(run.workload)) {
    return finding;
  }
  const cited = operationsOf(run, finding);
  // A wrong count cites only the read, but depends on every add.
  const adds = run.workload.endsWith("counter") &&
      cited.some(({ f, type }) => f === "read" && type === "ok")
    ? run.operations.filter(({ f }) => f === "add")
    : [];
  if (!spanNodes([...cited, ...adds])) return finding;
  const silence = neverCommunicated(run);
  if (silence === undefined || readsForeignWrites(run)) return finding;
  return {
    ...finding,
    cause: {
      type: "no-communication",
      text:
        say`In this run, no node sent a message to another node or to a service.`,
      facts: [silence],
    },
  };
}

function explainCollision(run: RunDocument, finding: Finding): Finding {
  // The journal proves more than the checker's observation about IDs.
  const { cause } = finding;
  if (cause !== undefined && cause.type !== "unique-per-node") return finding;
  if (!spanNodes(operationsOf(run, finding))) return finding;
  const silence = neverCommunicated(run);
  if (silence === undefined) return finding;
  const type = "same-everywhere";
  const lesson = lessonFor(`${run.workload}/${type}`);
  return {
    ...finding,
    cause: {
      type,
      text:
        say`These operations ran on different nodes, and no node sent a message to another node or to a service in this run.`,
      ...lesson && { lesson },
      facts: [silence],
    },
  };
}
