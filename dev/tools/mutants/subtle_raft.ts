/**
 * Raft bugs that clients rarely observe. `dev/tests/tools/raft_bugs_test.ts`
 * detects each with a scenario written for it, and the fuzzing benchmark
 * searches for them without such help.
 *
 * @module
 */
import { type Bug } from "./bug.ts";

export const subtleRaftBugs: readonly Bug[] = [
  {
    name: "subtle-vote-before-sync",
    bug: "a vote is sent before it is persisted",
    file: "lib/blocks/raft/raft.ts",
    from: "this.#whenSaved(() => answer(this.#log.term, granted))",
    to: "answer(this.#log.term, granted)",
    target: "lin-kv",
  },
  {
    name: "subtle-vote-forgotten",
    bug: "a restarted server forgets its vote",
    file: "lib/blocks/raft/raft_log.ts",
    from: "[this.#term, this.#vote, this.#lives] = [term, vote, lives + 1];",
    to:
      "[this.#term, this.#vote, this.#lives] = [term, vote && undefined, lives + 1];",
    target: "lin-kv",
  },
  {
    name: "subtle-votes-twice",
    bug: "a server votes for several candidates in one term",
    file: "lib/blocks/raft/raft.ts",
    from: "(vote === undefined || vote === from);",
    to: "(vote === undefined || vote !== this.#node.id);",
    target: "lin-kv",
  },
  {
    name: "subtle-figure-8",
    bug: "an entry of an earlier term is committed by counting (Figure 8)",
    file: "lib/blocks/raft/raft.ts",
    from:
      "if (index <= this.#commit || this.#log.termAt(index) !== this.#log.term) {",
    to: "if (index <= this.#commit) {",
    target: "lin-kv",
  },
  {
    name: "subtle-late-append-truncates",
    bug: "a delayed append truncates newer entries",
    file: "lib/blocks/raft/raft.ts",
    from: "const same = fresh.findIndex((entry, i) =>",
    to: "const same = fresh.findIndex((entry, i) => true ||",
    target: "lin-kv",
  },
  {
    name: "subtle-conflict-ignored",
    bug: "entries are accepted after an entry that conflicts with the leader's",
    file: "lib/blocks/raft/raft.ts",
    from: "if (skipped === 0 && log.termAt(index) !== prev[1]) {",
    to: "if (skipped === 0 && log.termAt(index) === undefined) {",
    target: "lin-kv",
  },
  {
    name: "subtle-pre-vote-counted",
    bug: "a pre-vote is counted as a vote",
    file: "lib/blocks/raft/raft.ts",
    from: 'if (this.#role !== "candidate" || pre !== this.#isPreVote) return;',
    to: 'if (this.#role !== "candidate") return;',
    target: "lin-kv",
  },
  {
    name: "subtle-old-snapshot-installed",
    bug: "an old snapshot replaces a newer log",
    file: "lib/blocks/raft/raft.ts",
    from: "if (index > this.#commit) {\n      this.#log.install",
    to: "if (index > 0) {\n      this.#log.install",
    target: "lin-kv",
  },
  {
    name: "subtle-members-forgotten",
    bug: "a restart forgets the members that are in the snapshot",
    file: "lib/blocks/raft/raft_log.ts",
    from: "(last && this.at(last)?.members) || this.#snapshot?.members;",
    to: "(last && this.at(last)?.members) || undefined;",
    target: "lin-kv",
  },
  {
    name: "subtle-change-before-commit",
    bug: "members change before an entry of the leader's term is committed",
    file: "lib/blocks/raft/raft.ts",
    from:
      "await this.confirm();\n    this.#checkLeads(leadership);\n    if (this.#change",
    to:
      "if (!this.isLeader) throw noLeader();\n    this.#checkLeads(leadership);\n    if (this.#change",
    target: "lin-kv",
  },
  {
    name: "subtle-concurrent-changes",
    bug: "two membership changes run concurrently",
    file: "lib/blocks/raft/raft.ts",
    from:
      "if (this.#change !== undefined || this.#log.changedAt > this.#commit)",
    to: "if (this.#log.changedAt < 0)",
    target: "lin-kv",
  },
  {
    name: "subtle-change-after-deposal",
    bug: "a membership change continues after its leader is deposed",
    file: "lib/blocks/raft/raft.ts",
    from: "if (leadership !== this.#leadership) throw noLeader();",
    to: `if (leadership !== this.#leadership) {
      Object.assign(leadership, { term: this.#log.term });
    }`,
    target: "lin-kv",
  },
  {
    name: "subtle-removed-leader-stays",
    bug: "a removed leader does not step down",
    file: "lib/blocks/raft/raft.ts",
    from: "this.#sendAll();\n    this.#follow(this.#log.term);",
    to: "this.#sendAll();",
    target: "lin-kv",
  },
];
