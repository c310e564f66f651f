/**
 * Violates each of Raft's properties with fake servers whose state the test
 * sets.
 */
import assert from "node:assert/strict";
import { type RaftEntry } from "@glomers/maelstrom";
import { lostWrite } from "../../../../state/invariants/blocks/acknowledged.ts";
import {
  RaftInvariant,
  type RaftState,
} from "../../../../state/invariants/blocks/raft.ts";
import { type Op } from "@glomers/checkers/history";
import { loadWording } from "@glomers/test-support";

const wording = loadWording(import.meta.url);

const members = ["n0", "n1", "n2"];

/** A fake server. Its whole state is on disk unless `saved` is set. */
class Server implements RaftState {
  members = members;
  readonly followers = new Map<string, { match: number }>();
  lives = 1;
  entries: RaftEntry<unknown>[] = [];
  term = 1;
  vote: string | undefined = "n0";
  /** The last index on disk, or undefined if the whole log is on disk. */
  saved: number | undefined;
  wasDamaged = false;
  isLeader = false;
  commit = 0;
  applied = 0;

  add(command: string, term = 1): void {
    this.entries = [...this.entries, { term, command }];
  }

  change(members: readonly string[]): void {
    this.entries = [...this.entries, { term: this.term, members }];
  }

  elect(term: number, vote: string): void {
    [this.term, this.vote] = [term, vote];
  }

  get log(): RaftState["log"] {
    const { entries, term, vote, saved = entries.length } = this;
    return {
      term,
      last: [entries.length, entries.at(-1)?.term ?? 0],
      after: [0, 0],
      wasDamaged: this.wasDamaged,
      safe: { term, vote, last: saved },
      at: (index) => entries[index - 1],
      termAt: (index) => index === 0 ? 0 : entries[index - 1]?.term,
    };
  }
}

type Servers = readonly [Server, Server, Server];

/**
 * Creates three servers. The leader n0 has committed two entries, and n2 lacks
 * the second.
 */
function begin(): {
  servers: Servers;
  invariant: RaftInvariant;
  check: () => string | undefined;
} {
  const invariant = new RaftInvariant();
  const servers: Servers = [new Server(), new Server(), new Server()];
  servers.forEach((server, i) => invariant.revealed(members[i], server));
  const check = () =>
    // Check the leader last, because its state depends on that of the others.
    [2, 1, 0].map((i) => invariant.check(members[i])).find((violation) =>
      violation
    );
  assert.equal(check(), undefined);
  servers[0].isLeader = true;
  for (const server of servers) server.add("a");
  for (const server of servers.slice(0, 2)) server.add("b");
  assert.equal(check(), undefined);
  servers[0].commit = 2;
  assert.equal(check(), undefined);
  return { servers, invariant, check };
}

type Step = (...servers: Servers) => void;

/** Sequences of steps, the last of which violates an invariant. */
const broken: Readonly<Record<string, Step[]>> = {
  "two leaders in one term": [(_, n1) => n1.isLeader = true],
  "two votes in one term": [(_, n1) => n1.vote = "n2"],
  "a term that decreases": [(_, n1) => n1.term = 0],
  "a leader elected without votes on disk": [(_, n1) => {
    [n1.term, n1.vote] = [2, undefined];
    n1.isLeader = true;
  }],
  "a leader that removes entries": [
    (n0) => n0.add("c"),
    (n0) => n0.entries = n0.entries.slice(0, 2),
  ],
  "two different entries with the same index and term": [
    (n0) => n0.add("c"),
    (_, n1) => n1.add("d"),
  ],
  "an entry that the leader did not create": [(_, n1) => n1.add("c")],
  "concurrent membership changes": [
    (n0) => n0.change(["n0", "n1"]),
    (n0) => n0.change(["n0"]),
  ],
  "a membership change before a commit in the leader's term": [
    (_, n1, n2) => [n1, n2].forEach((server) => server.elect(2, "n1")),
    (_, n1) => {
      n1.isLeader = true;
      n1.change(["n1"]);
    },
  ],
  "decreasing terms in a log": [
    (_, n1) => n1.add("c", 3),
    (_, n1) => n1.add("d", 2),
  ],
  "the removal of a committed entry": [
    (_, n1) => n1.entries = n1.entries.slice(0, 1),
  ],
  "a committed entry that is not on a majority of disks": [
    (n0) => n0.add("c"),
    (n0, n1) => {
      n1.add("c");
      n1.saved = 2;
      n0.commit = 3;
    },
  ],
  "an entry of an earlier term that is committed by counting replicas": [
    (n0) => n0.add("c"),
    (_, n1) => n1.add("c"),
    (_, n1, n2) => [n1, n2].forEach((server) => server.elect(2, "n1")),
    (n0, n1) => {
      n0.isLeader = false;
      n1.isLeader = true;
      n1.commit = 3;
    },
  ],
  "a match that is not on the follower's disk": [
    (n0) => n0.add("c"),
    (n0, n1) => {
      n1.add("c");
      n1.saved = 2;
      n0.followers.set("n1", { match: 3 });
    },
  ],
  "a leader that stays after its removal is committed": [
    (n0) => n0.members = ["n1", "n2"],
  ],
  "an entry that is applied before it is committed": [
    (_, n1) => n1.applied = 1,
  ],
  "a later leader without a committed entry": [
    (_, n1, n2) => [n1, n2].forEach((server) => server.elect(2, "n2")),
    (_, __, n2) => n2.isLeader = true,
  ],
  "two different entries committed at one index": [(_, __, n2) => {
    n2.add("x", 2);
    n2.commit = 2;
  }],
};

for (const [name, steps] of Object.entries(broken)) {
  Deno.test(`raft invariant: detects ${name}`, async (t) => {
    const { servers, check } = begin();
    const violations = steps.map((step) => {
      step(...servers);
      return check();
    });
    assert.deepEqual(
      violations.slice(0, -1),
      steps.slice(1).map(() => undefined),
    );
    await wording.assert(t, violations.at(-1));
  });
}

Deno.test("raft invariant: a later leader may replace entries that a stale leader has matched", () => {
  const { servers: [n0, n1, n2], check } = begin();
  n2.add("b");
  n0.add("c");
  assert.equal(check(), undefined);
  n2.add("c");
  n0.followers.set("n2", { match: 3 });
  assert.equal(check(), undefined);
  // To keep the example small, n1 needs only its own vote. n2 then receives the
  // new leader's entry before it has stored the new term.
  n1.elect(2, "n1");
  n1.members = ["n1"];
  n1.isLeader = true;
  n1.add("d", 2);
  assert.equal(check(), undefined);
  n2.entries = n1.entries;
  assert.equal(check(), undefined);
});

Deno.test("raft invariant: a killed server counts with its last log, even if an earlier one was longer", () => {
  const { servers: [n0, n1, n2], invariant, check } = begin();
  const step = (change: () => void) => {
    change();
    assert.equal(check(), undefined);
  };
  step(() => ["c", "d"].forEach((command) => n0.add(command)));
  step(() => n1.entries = n0.entries);
  step(() => n2.add("b"));
  invariant.killed("n1");
  n1.lives++;
  invariant.revealed("n1", n1);
  step(() => n0.isLeader = false);
  step(() => [n0, n1, n2].forEach((server) => server.elect(2, "n2")));
  step(() => n2.isLeader = true);
  step(() => n2.add("e", 2));
  step(() => n1.entries = n2.entries);
  invariant.killed("n1");
  step(() => n2.commit = 3);
});

const write = (number: number, value: number) => ({
  command: { by: "n0", life: 1, writes: [[number, ["write", 7, value, null]]] },
});
const acknowledged = (...values: number[]): Op[] =>
  values.map((value, index) => ({
    index,
    time: index,
    process: 0,
    type: "ok",
    f: "write",
    value: [7, value],
  }));

Deno.test("raft invariant: every acknowledged write must be in the committed log", async (t) => {
  const log = [{ term: 1 }, write(1, 5), write(2, 5), write(2, 5)]
    .map((entry) => JSON.stringify([1, entry]));
  assert.equal(lostWrite(acknowledged(5, 5), log), undefined);
  const others = JSON.stringify([1, { command: ["write", 7, 5] }]);
  assert.equal(lostWrite(acknowledged(5), [others]), undefined);
  for (const values of [[5, 6], [5, 5, 5]]) {
    await wording.assert(t, lostWrite(acknowledged(...values), log));
  }
});

Deno.test("raft invariant: a restart may lose only entries that were unsynced or damaged", () => {
  const restartWithoutEntry = (saved: number, wasDamaged: boolean) => {
    const invariant = new RaftInvariant();
    const before = new Server();
    before.add("a");
    before.saved = saved;
    invariant.revealed("n0", before);
    invariant.killed("n0");
    const after = new Server();
    after.lives = 2;
    after.wasDamaged = wasDamaged;
    invariant.revealed("n0", after);
    return invariant.check("n0");
  };
  assert.equal(restartWithoutEntry(0, false), undefined);
  assert.equal(restartWithoutEntry(1, true), undefined);
  assert.notEqual(restartWithoutEntry(1, false), undefined);
});
