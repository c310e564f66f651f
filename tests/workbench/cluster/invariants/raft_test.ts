/** Each of Raft's properties is broken once, by servers that say what they are told. */
import assert from "node:assert/strict";
import { type RaftEntry } from "../../../../lib/maelstrom.ts";
import { lostWrite } from "../../../../workbench/cluster/invariants/acknowledged.ts";
import {
  RaftInvariant,
  type RaftState,
} from "../../../../workbench/cluster/invariants/raft.ts";
import { type Op } from "../../../../checkers/history.ts";
import { loadWording } from "../../../support/wording.ts";

const wording = await loadWording(import.meta.url);

const members = ["n0", "n1", "n2"];

/** A server whose state a test sets; all of it is on its disk. */
class Server implements RaftState {
  readonly members = members;
  readonly followers = new Map<string, { match: number }>();
  lives = 1;
  entries: RaftEntry<unknown>[] = [];
  term = 1;
  vote: string | undefined = "n0";
  /** undefined: the last. */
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

/** Three servers: n0 leads, and has committed two entries, which n2 lacks. */
function begin(): { servers: Servers; check: () => string | undefined } {
  const invariant = new RaftInvariant();
  const servers: Servers = [new Server(), new Server(), new Server()];
  servers.forEach((server, i) => invariant.revealed(members[i], server));
  const check = () =>
    // The leader last: what it knows, the others had before.
    [2, 1, 0].map((i) => invariant.check(members[i])).find((it) => it);
  assert.equal(check(), undefined);
  servers[0].isLeader = true;
  for (const server of servers) server.add("a");
  for (const server of servers.slice(0, 2)) server.add("b");
  assert.equal(check(), undefined);
  servers[0].commit = 2;
  assert.equal(check(), undefined);
  return { servers, check };
}

type Step = (...servers: Servers) => void;

/** Sequences of steps, the last of which violates an invariant. */
const broken: Readonly<Record<string, Step[]>> = {
  "two leaders of a term": [(_, one) => one.isLeader = true],
  "two votes in a term": [(_, one) => one.vote = "n2"],
  "a term that is forgotten": [(_, one) => one.term = 0],
  "a leader by votes that are on no disk": [(_, one) => {
    [one.term, one.vote] = [2, undefined];
    one.isLeader = true;
  }],
  "a leader that takes entries back": [
    (zero) => zero.add("c"),
    (zero) => zero.entries = zero.entries.slice(0, 2),
  ],
  "two entries of one index and term": [
    (zero) => zero.add("c"),
    (_, one) => one.add("d"),
  ],
  "an entry that is not its leader's": [(_, one) => one.add("c")],
  "a change of the members beside another": [
    (zero) => zero.change(["n0", "n1"]),
    (zero) => zero.change(["n0"]),
  ],
  "a change of the members that comes too early": [
    (_, one, two) => [one, two].forEach((it) => it.elect(2, "n1")),
    (_, one) => {
      one.isLeader = true;
      one.change(["n1"]);
    },
  ],
  "terms that go back": [
    (_, one) => one.add("c", 3),
    (_, one) => one.add("d", 2),
  ],
  "a committed entry that is taken back": [
    (_, one) => one.entries = one.entries.slice(0, 1),
  ],
  "a commit that no majority has": [(zero) => zero.add("c"), (zero, one) => {
    one.add("c");
    one.saved = 2;
    zero.commit = 3;
  }],
  "a commit of an earlier term's entry by counting": [
    (zero) => zero.add("c"),
    (_, one) => one.add("c"),
    (_, one, two) => [one, two].forEach((it) => it.elect(2, "n1")),
    (zero, one) => {
      zero.isLeader = false;
      one.isLeader = true;
      one.commit = 3;
    },
  ],
  "a match that is not on the follower's disk": [
    (zero) => zero.add("c"),
    (zero, one) => {
      one.add("c");
      one.saved = 2;
      zero.followers.set("n1", { match: 3 });
    },
  ],
  "an entry that is applied before it is committed": [
    (_, one) => one.applied = 1,
  ],
  "a later leader without a committed entry": [
    (_, one, two) => [one, two].forEach((it) => it.elect(2, "n2")),
    (_, __, two) => two.isLeader = true,
  ],
  "another entry where one is committed": [(_, __, two) => {
    two.add("x", 2);
    two.commit = 2;
  }],
};

for (const [name, steps] of Object.entries(broken)) {
  Deno.test(`invariants of raft: detects ${name}`, (t) => {
    const { servers, check } = begin();
    const violations = steps.map((step) => {
      step(...servers);
      return check();
    });
    assert.deepEqual(
      violations.slice(0, -1),
      steps.slice(1).map(() => undefined),
    );
    wording.assert(t, violations.at(-1));
  });
}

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

Deno.test("invariants of raft: an acknowledged write is somewhere", (t) => {
  const log = [{ term: 1 }, write(1, 5), write(2, 5), write(2, 5)]
    .map((it) => JSON.stringify([1, it]));
  assert.equal(lostWrite(acknowledged(5, 5), log), undefined);
  const others = JSON.stringify([1, { command: ["write", 7, 5] }]);
  assert.equal(lostWrite(acknowledged(5), [others]), undefined);
  for (const values of [[5, 6], [5, 5, 5]]) {
    wording.assert(t, lostWrite(acknowledged(...values), log));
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
