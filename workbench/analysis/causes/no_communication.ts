/**
 * Explains why nodes that never exchanged a message chose the same identifier.
 *
 * @module
 */
import { type Finding, say } from "@glomers/checkers/findings";
import { lessonFor } from "@glomers/lessons/links";
import { type RunDocument } from "../run/document.ts";
import { neverCommunicated } from "./absence.ts";
import { operationsOf } from "./steps.ts";

/** The types of finding in which two requests were given the same identifier. */
const COLLISIONS: ReadonlySet<string> = new Set([
  "duplicated",
  "inconsistent-offsets",
]);

/**
 * Adds a cause to a collision between the operations of several nodes, if
 * the journal proves that the nodes never communicated.
 */
export function explainByIsolation(
  run: RunDocument,
  finding: Finding,
): Finding {
  if (!COLLISIONS.has(finding.type)) return finding;
  // The journal proves more than the checker's observation about IDs.
  const { cause } = finding;
  if (cause !== undefined && cause.type !== "unique-per-node") return finding;
  const succeeded = operationsOf(run, finding).filter(({ type }) =>
    type === "ok"
  );
  if (new Set(succeeded.map(({ node }) => node)).size < 2) return finding;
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
