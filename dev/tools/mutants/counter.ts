/**
 * Mutants of `counter.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";

export const counterBugs: readonly Bug[] = [
  {
    name: "counter-merge-overwrites",
    bug: "a stale sum from a peer replaces a newer sum",
    file: "counter.ts",
    from: "if (sum[0] <= (sums.get(owner) ?? NO_SUM)[0]) return;",
    to: "if (sum[0] === (sums.get(owner) ?? NO_SUM)[0]) return;",
    target: "g-counter",
  },
  {
    name: "counter-own-sum-hidden",
    bug: "reads omit a node's own sum while it is being written",
    file: "counter.ts",
    from: "exactSum([from[1], ...deltas]), me];",
    to: "exactSum([from[1], ...deltas]), me]; sums.delete(id);",
    target: "g-counter",
  },
  {
    name: "counter-merge-with-min",
    bug: "merging two sums of a node keeps the older sum",
    file: "counter.ts",
    from: "if (sum[0] <= (sums.get(owner) ?? NO_SUM)[0]) return;",
    to: "if (sum[0] >= (sums.get(owner) ?? [Infinity])[0]) return;",
    target: "g-counter",
  },
  {
    name: "counter-ack-before-write",
    bug: "adds are acknowledged before they are stored",
    file: "counter.ts",
    from: "await storeDelta(delta);",
    to: "storeDelta(delta);",
    target: "g-counter",
  },
  {
    name: "counter-double-add",
    bug: "a write whose reply was lost is applied twice",
    file: "counter.ts",
    from: "if (version >= to[0] && by === me) return;",
    to: "",
    target: "g-counter",
  },
  {
    name: "counter-no-recovery",
    bug: "a restarted node serves requests before it has reloaded its sum",
    file: "counter.ts",
    from:
      "node.holdRequests(sync().then(() => Promise.all(node.ids.map(loadSum))));",
    to: "node.holdRequests(Promise.resolve());",
    target: "g-counter",
  },
  {
    name: "counter-waits-for-ever",
    bug: "a rejected write is retried without rereading the store",
    file: "counter.ts",
    from: "await loadSum(id);\n      const [version",
    to: "\n      const [version",
    target: "g-counter",
    needsWatchdog: true,
  },
  {
    name: "lib-ids-restart",
    bug: "a reply to an earlier incarnation is matched to a new request",
    file: "lib/node/calls.ts",
    from: "this.#lastMsgId = Math.floor(runtime.random() * 2 ** 40);",
    to: "this.#lastMsgId = 0;",
    target: "g-counter",
  },
];
