/**
 * Mutants of `beyond/list_append.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";

export const listBugs: readonly Bug[] = [
  {
    name: "ladder-last-committer-wins",
    bug: "a transaction commits despite a conflicting write since its snapshot",
    file: "beyond/list_append.ts",
    from: "let isConflict = snapshot === null;",
    to: "let isConflict: boolean = snapshot === null; snapshot ??= position;" +
      " snapshot += 1000;",
    target: "lists-snapshots",
  },
  {
    name: "ladder-reads-are-old",
    bug: "strict-serializable reads use a snapshot instead of the log",
    file: "beyond/list_append.ts",
    from: "return serve(ordered().strictly);",
    to: "return serve(ordered().onSnapshot);",
    target: "lists-strict",
  },
  {
    name: "ladder-effects-before-causes",
    bug: "updates become visible before their causal dependencies",
    file: "beyond/list_append.ts",
    from: "every(([by, n]) => n <= (visible.get(by) ?? 0));",
    to: "every(([by, n]) => n < Infinity || visible.has(by));",
    target: "registers-causal",
  },
  {
    name: "ladder-append-not-settled",
    bug: "an append becomes visible before its position in the list is final",
    file: "beyond/list_append.ts",
    from: "stamp[0] >= horizon",
    to: "stamp[0] >= horizon + 5",
    target: "lists-atomic-view",
  },
  {
    name: "ladder-later-and-later",
    bug: "the retry backoff has no limit, so a long partition delays recovery",
    file: "beyond/list_append.ts",
    from: "max: MAX_GAP,",
    to: "",
    target: "lists-read-committed",
  },
  {
    name: "ladder-register-goes-back",
    bug:
      "a register keeps the write that arrives last instead of the newest write",
    file: "beyond/list_append.ts",
    from: "compare(last, stamp) <= 0",
    to: "compare(last, stamp) < Infinity",
    target: "registers-read-committed",
  },
  {
    name: "ladder-unheard-is-received",
    bug: "a node acknowledges an update that it has not received",
    file: "beyond/list_append.ts",
    from: "count: receivedCounts.get(by) ?? 0",
    to: "count: 1 + (receivedCounts.get(by) ?? 0)",
    target: "lists-read-committed",
  },
  {
    name: "ladder-units-twice",
    bug: "duplicate updates are applied twice",
    file: "beyond/list_append.ts",
    from: "units.slice(Math.max(0, known - first))",
    to: "units.slice(0)",
    target: "lists-read-committed",
  },
];
