/**
 * A workload for replicated data of any type. Clients edit their replicas, and
 * the final reads must be equal. It does not check that an edit has any effect.
 */
import { canonicalJson } from "glomers";
import {
  type CheckResult,
  failure,
  type History,
  mix,
  once,
  workload,
} from "glomers/custom";
import { edit, read } from "./messages.ts";

export default workload({
  name: "replicas",
  clients: "edit their replicas; each client reads once at the end",
  checked: "the final reads are equal",
  rpcs: [
    { message: edit, about: "Makes an edit, which may use the unique value." },
    { message: read, about: "Returns the content of the replica." },
  ],
  create({ random, nodeIds }) {
    let lastValue = 0;
    return {
      generator: mix(random, () => ({ f: "edit", value: ++lastValue })),
      finalGenerator: once({ f: "read", final: true }),
      openClient: ({ call }) => ({
        invoke({ f, value }, done) {
          if (f === "edit") {
            return call(
              edit,
              { value },
              (result) =>
                done(result.error ? failure(result) : { type: "ok", value }),
            );
          }
          call(read, {}, (result) =>
            done(
              result.error
                ? failure(result, true)
                : { type: "ok", value: result.body.value },
            ));
        },
      }),
      reusable: false,
      check: (history) => checkAgreement(history, nodeIds),
    };
  },
});

function checkAgreement(
  history: History,
  nodeIds: readonly string[],
): CheckResult {
  const reads = history.filter(({ f, type }) => f === "read" && type === "ok");
  const [first] = reads;
  // The order of an object's keys does not count.
  const other = reads.find(({ value }) =>
    canonicalJson(value) !== canonicalJson(first.value)
  );
  if (other !== undefined) {
    const [a, b] = [first, other].map(({ node, value }) =>
      `${node} read ${canonicalJson(value)}`
    );
    return {
      valid: false,
      anomalies: [
        { type: "diverged", count: 1, operations: [first.index, other.index] },
      ],
      explanation: [`The replicas differ at the end: ${a}, but ${b}`],
    };
  }
  const unread = nodeIds.filter((id) => !reads.some(({ node }) => node === id));
  return unread.length === 0 ? { valid: true } : {
    valid: "unknown",
    explanation: [`No final read succeeded on ${unread.join(", ")}`],
  };
}
