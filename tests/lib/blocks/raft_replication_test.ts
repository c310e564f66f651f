/** Tests how Raft replicates entries, commits them and confirms reads. */
import assert from "node:assert/strict";
import { RaftDisk } from "../../support/raft_disk.ts";
import {
  append,
  appended,
  entries,
  install,
  preVoted,
  voted,
} from "../../support/raft_messages.ts";
import {
  BATCH_INTERVAL,
  DONE,
  ELECTION_TIMEOUT,
  outcomeOf,
  PENDING,
  RaftServer,
  type Sent,
} from "../../support/raft_server.ts";

const recipients = (sent: Sent): string[] => Object.keys(sent).sort();

/** Starts a leader of term 2 that has uncommitted commands of term 1. */
async function successor(commands: string): Promise<RaftServer> {
  const server = await RaftServer.start();
  await server.receive("n1", append({ entries: entries(commands) }));
  await server.elect();
  return server;
}

// ------------------------------------------------------------------- followers

Deno.test("raft: a follower applies the entries that the leader has committed", async () => {
  const server = await RaftServer.start();
  const { raft } = server;
  await server.assertReply(
    "n1",
    append({ round: 7, entries: entries("abc"), commit: 2 }),
    appended({ round: 7, match: 3 }),
  );
  assert.deepEqual([server.state, raft.commit, raft.applied], ["ab", 2, 2]);
  await server.receive("n1", append({ prev: [3, 1], commit: 3 }));
  assert.equal(server.state, "abc");
});

Deno.test("raft: a delayed message neither removes entries nor lowers the commit index", async () => {
  const server = await RaftServer.start();
  await server.receive("n1", append({ entries: entries("abc"), commit: 2 }));
  await server.assertReply(
    "n1",
    append({ entries: entries("ab") }),
    appended({ match: 2 }),
  );
  assert.deepEqual([server.raft.log.last, server.raft.commit], [[3, 1], 2]);
});

Deno.test("raft: a follower replaces conflicting entries without applying them", async () => {
  const server = await RaftServer.start();
  await server.receive("n1", append({ entries: entries("abcd") }));
  await server.receive("n2", append({ term: 2, prev: [2, 1], commit: 3 }));
  assert.equal(server.state, "ab");
  await server.receive(
    "n2",
    append({
      term: 2,
      prev: [1, 1],
      entries: [...entries("b"), ...entries("x", 2)],
      commit: 3,
    }),
  );
  assert.deepEqual([server.state, server.raft.log.last], ["abx", [3, 2]]);
});

Deno.test("raft: a follower reports an attempt to replace a committed entry", async () => {
  const server = await RaftServer.start();
  await server.receive("n1", append({ entries: entries("abc"), commit: 3 }));
  const conflicting = append({
    term: 2,
    prev: [1, 1],
    entries: [...entries("b"), ...entries("x", 2)],
  });
  await assert.rejects(server.receive("n2", conflicting), /n2 .*entry 3/);
  assert.deepEqual(server.raft.log.last, [3, 1]);
});

Deno.test("raft: a conflict's hint skips the conflicting term, but no committed entry", async () => {
  const server = await RaftServer.start();
  const term = 3;
  const assertHint = (index: number, hint: number) =>
    server.assertReply(
      "n1",
      append({ term, prev: [index, term] }),
      appended({ term, conflict: [index, hint] }),
    );
  await server.receive(
    "n2",
    append({ term: 2, entries: [...entries("ab"), ...entries("cde", 2)] }),
  );
  await assertHint(Number.MAX_SAFE_INTEGER, 5);
  await assertHint(5, 2);
  await server.receive("n1", append({ term, prev: [3, 2], commit: 3 }));
  await assertHint(5, 3);
});

Deno.test("raft: the reply to an outdated leader has the current term and confirms no round", async () => {
  const server = await RaftServer.start();
  await server.receive("n2", append({ term: 2 }));
  const snapshot = { at: [1, 1], members: ["n0"], state: "a" };
  for (
    const outdated of [append({ entries: entries("a") }), install({ snapshot })]
  ) {
    await server.assertReply("n1", outdated, appended({ term: 2, round: 0 }));
  }
  assert.deepEqual([server.raft.leader, server.raft.log.last], ["n2", [0, 0]]);
});

Deno.test("raft: malformed messages have no effect", async () => {
  const server = await RaftServer.start();
  for (const type of ["vote", "voted", "append", "appended", "install"]) {
    await server.assertSilent("n1", { type, term: 1 });
  }
  await server.assertSilent(
    "n1",
    append({ entries: [{ term: 1, command: 7 }] }),
  );
  await server.assertSilent("n1", install({ snapshot: { at: [1, 1] } }));
  assert.equal(server.raft.log.term, 0);
});

Deno.test("raft: a server reveals its state to the runtime", async () => {
  const { raft, revealed } = await RaftServer.start();
  assert.equal(revealed.get("raft"), raft);
});

// --------------------------------------------------------------------- commits

Deno.test("raft: each proposal resolves to its result once a majority has it", async () => {
  const server = await RaftServer.leader({ nodes: 5, eager: true });
  const results = ["a", "b"].map((command) =>
    outcomeOf(server.raft.propose(command))
  );
  assert.deepEqual(recipients(await server.settle()), ["n1", "n2", "n3", "n4"]);
  await server.acknowledge("n4", "n4");
  assert.deepEqual(results, [PENDING, PENDING]);
  await server.acknowledge("n3");
  assert.deepEqual(results, [{ value: "a" }, { value: "ab" }]);
});

Deno.test("raft: a leader sends entries while it saves them, but counts only saved copies", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.leader({ disk });
  disk.pause();
  await server.propose("a");
  await server.acknowledge("n1");
  assert.equal(server.state, "");
  disk.resume();
  await server.settle();
  assert.equal(server.state, "a");
});

Deno.test("raft: entries of earlier terms are committed only with one of the leader's term", async () => {
  const server = await successor("ab");
  await server.receive("n1", appended({ term: 2, match: 2 }));
  assert.equal(server.state, "");
  await server.receive("n1", appended({ term: 2, match: 3 }));
  assert.equal(server.state, "ab");
});

Deno.test("raft: a leader ignores replies from earlier terms and from unknown servers", async () => {
  const server = await successor("a");
  await server.assertSilent("n1", appended({ term: 1, match: 2 }));
  await server.assertSilent("n9", appended({ term: 2, match: 2 }));
  assert.equal(server.raft.commit, 0);
});

// ---------------------------------------------------------------------- rounds

Deno.test("raft: requests are batched for an interval and sent without waiting for replies", async () => {
  const server = await RaftServer.leader({ batchInterval: 4 });
  server.raft.propose("a");
  assert.deepEqual(await server.pass(1), {
    n1: [append({ round: 2, prev: [1, 1], entries: entries("a"), commit: 1 })],
  });
  server.raft.propose("b");
  server.raft.confirm();
  assert.deepEqual(await server.pass(2), {});
  assert.deepEqual(await server.pass(1), {
    n1: [append({ round: 3, prev: [2, 1], entries: entries("b"), commit: 1 })],
  });
});

Deno.test("raft: an option that is undefined has its default", async () => {
  const server = await RaftServer.leader({
    electionTimeout: undefined,
    batchInterval: undefined,
    eager: undefined,
    snapshotEvery: undefined,
  });
  server.raft.propose("a");
  assert.deepEqual(recipients(await server.settle()), ["n1"]);
  server.raft.propose("b");
  assert.equal(await server.timeToNextMessages(), BATCH_INTERVAL);
});

Deno.test("raft: a follower that was not needed gets the entries with its next heartbeat", async () => {
  const server = await RaftServer.leader();
  await server.propose("a");
  await server.acknowledge("n1");
  assert.deepEqual(await server.pass(ELECTION_TIMEOUT / 10), {});
  assert.deepEqual(await server.nextMessages(), {
    n1: [append({ round: 2, prev: [2, 1], commit: 2 })],
    n2: [append({ round: 2, prev: [1, 1], entries: entries("a"), commit: 2 })],
  });
});

Deno.test("raft: an unanswered round goes to all followers, and the next prefers the one that replied", async () => {
  const server = await RaftServer.leader();
  server.raft.confirm();
  assert.deepEqual(recipients(await server.settle()), ["n1"]);
  assert.deepEqual(recipients(await server.pass(50)), ["n1", "n2"]);
  await server.acknowledge("n2");
  assert.deepEqual(recipients(await server.propose("a")), ["n2"]);
});

Deno.test("raft: a round goes to all followers if the leader's own disk is slow", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.leader({ disk });
  disk.pause();
  await server.propose("a");
  await server.acknowledge("n1");
  await server.pass(50);
  await server.acknowledge("n2");
  assert.equal(server.state, "a");
});

Deno.test("raft: before any reply, a round times out sooner than the next heartbeat", async () => {
  const server = await successor("");
  await server.propose("a");
  const timeout = await server.timeToNextMessages();
  await server.nextMessages();
  const heartbeatInterval = await server.timeToNextMessages();
  assert.ok(BATCH_INTERVAL + timeout < heartbeatInterval, `${timeout}`);
});

Deno.test("raft: a round's timeout follows the round-trip time and doubles when it expires", async () => {
  const server = await RaftServer.start({ electionTimeout: 20_000 });
  const measureTimeout = async (): Promise<number> => {
    server.raft.confirm();
    await server.settle();
    return server.timeToNextMessages();
  };
  await server.elect();
  await server.pass(50);
  await server.acknowledge("n1");
  await server.pass(500);
  await server.acknowledge("n1"); // A duplicate is not a measurement.
  const timeout = await measureTimeout();
  assert.ok(timeout > 50 && timeout < 250, `${timeout}`);
  await server.receive("n2", appended({ match: 1 })); // Nor is an old reply.
  assert.equal(await measureTimeout(), 2 * timeout);
});

// ----------------------------------------------------------------------- reads

Deno.test("raft: a read adds no entry and waits for a round that began after it", async () => {
  const server = await RaftServer.leader();
  await server.propose("a");
  const read = outcomeOf(server.raft.confirm());
  await server.settle();
  await server.receive("n1", appended({ round: 2, match: 2 }));
  assert.deepEqual(read, PENDING);
  await server.receive("n1", appended({ round: 3, match: 2 }));
  assert.deepEqual(read, DONE);
  assert.deepEqual(server.raft.log.last, [2, 1]);
});

Deno.test("raft: a new leader answers reads only after committing an entry of its term", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.start({ disk });
  await server.receive("n1", append({ entries: entries("a"), commit: 1 }));
  await server.nextMessages();
  await server.receive("n1", preVoted({ term: 2 }));
  disk.pause();
  await server.receive("n1", voted({ term: 2 }));
  const read = outcomeOf(server.raft.confirm());
  await server.settle();
  await server.acknowledge("n1");
  assert.deepEqual(read, PENDING);
  disk.resume();
  await server.settle();
  assert.deepEqual(read, DONE);
});

// ----------------------------------------------------------- lagging followers

Deno.test("raft: a leader probes backward, one message at a time, until the logs match", async () => {
  const server = await successor("abcd");
  const conflict = (at: number, hint: number) =>
    appended({ term: 2, conflict: [at, hint] });
  const probe = (index: number, commands: string) =>
    append({
      term: 2,
      prev: [index, 1],
      entries: [...entries(commands), { term: 2 }],
    });
  await server.assertReply("n1", conflict(4, 2), probe(2, "cd"));
  await server.assertSilent("n1", conflict(4, 2));
  await server.assertReply("n1", conflict(2, 2), probe(1, "bcd"));
  // A heartbeat repeats the probe without its entries, which may only be queued.
  // A round does not repeat it, even after a timeout.
  assert.deepEqual((await server.nextMessages()).n1, [
    append({ term: 2, prev: [1, 1] }),
  ]);
  assert.deepEqual(recipients(await server.propose("e")), ["n2"]);
  assert.deepEqual(recipients(await server.nextMessages()), ["n2"]);

  // Only the repetition has arrived, so the entries were lost.
  const { n1: [resent] } = await server.acknowledge("n1");
  assert.deepEqual(resent.entries, [
    ...entries("bcd"),
    { term: 2 },
    ...entries("e", 2),
  ]);
  const { n1: [resumed] } = await server.propose("f");
  assert.deepEqual(resumed.entries, entries("f", 2));
});

Deno.test("raft: a leader resends a lost message, but no acknowledged entry", async () => {
  const server = await RaftServer.leader();
  await server.propose("a");
  await server.propose("b");
  await server.assertReply(
    "n1",
    appended({ round: 3, conflict: [2, 0] }),
    append({ round: 3, prev: [1, 1], entries: entries("ab"), commit: 1 }),
  );
});

Deno.test("raft: a follower that is far behind catches up in consecutive limited batches", async () => {
  const server = await successor("a".repeat(2500));
  const { n1: [first] } = await server.receive(
    "n1",
    appended({ term: 2, conflict: [2500, 0] }),
  );
  const { length } = first.entries as unknown[];
  const { n1: [second] } = await server.acknowledge("n1");
  assert.deepEqual(second.prev, [length, 1]);
  await server.assertSilent("n1", appended({ term: 2, match: length }));
  assert.deepEqual(await server.acknowledge("n1"), {});
  await server.leadFor(ELECTION_TIMEOUT, "n1");
  assert.equal(server.state.length, 2500);
});

Deno.test("raft: a delayed reply does not lower a follower's match index", async () => {
  const server = await RaftServer.leader();
  await server.propose("a");
  await server.acknowledge("n1");
  await server.propose("b");
  await server.assertSilent("n1", appended({ round: 1, match: 1 }));
  await server.assertSilent("n1", appended({ round: 2, conflict: [2, 1] }));
  assert.equal(server.raft.followers.get("n1")?.match, 2);
});

Deno.test("raft: a follower that lost its log gets it again once a new round confirms the loss", async () => {
  const server = await RaftServer.leader();
  const loss = (round: number) => appended({ round, conflict: [1, 0] });
  const match = () => server.raft.followers.get("n1")?.match;
  await server.assertReply(
    "n1",
    loss(1),
    append({ round: 2, prev: [1, 1], commit: 1 }),
  );
  assert.equal(match(), 1);
  await server.receive("n1", appended({ match: 1 })); // A delayed duplicate.
  await server.assertReply(
    "n1",
    loss(2),
    append({ round: 2, entries: [{ term: 1 }], commit: 1 }),
  );
  assert.equal(match(), 0);
  await server.acknowledge("n1");
  assert.equal(match(), 1);
});
