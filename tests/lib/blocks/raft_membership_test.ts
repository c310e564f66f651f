/** Tests how Raft adds and removes servers. */
import assert from "node:assert/strict";
import { ErrorCode } from "@glomers/maelstrom";
import { append, appended, entries } from "../../support/raft_messages.ts";
import {
  DONE,
  ELECTION_TIMEOUT,
  outcomeOf,
  PENDING,
  RaftServer,
} from "../../support/raft_server.ts";

const followersOf = (
  { raft }: RaftServer,
): string[] => [...raft.followers.keys()];

Deno.test("raft: an added server counts toward the majority that commits its addition", async () => {
  const server = await RaftServer.leader();
  const change = await server.change("n3", true);
  const members = ["n0", "n1", "n2", "n3"];
  assert.deepEqual(server.raft.members, members);
  await server.acknowledge("n1");
  assert.deepEqual(change, PENDING);
  const { n3: [probe] } = await server.receive(
    "n3",
    appended({ round: 3, conflict: [2, 0] }),
  );
  assert.deepEqual(probe.entries, [{ term: 1 }, { term: 1, members }]);
  await server.acknowledge("n3");
  assert.deepEqual(change, DONE);
});

Deno.test("raft: a leader contacts an added server at once, from the end of its log", async () => {
  const server = await RaftServer.leader();
  server.raft.change("n3", true);
  await server.settle();
  const { n3 } = await server.acknowledge("n1");
  assert.deepEqual(n3, [append({ round: 3, prev: [2, 1], commit: 1 })]);
});

Deno.test("raft: a membership change that changes nothing adds no entry", async () => {
  const server = await RaftServer.leader();
  assert.deepEqual(await server.change("n2", true), DONE);
  assert.deepEqual(await server.change("n3", false), DONE);
  assert.deepEqual(server.raft.log.last, [1, 1]);
});

Deno.test("raft: a membership change is rejected until the previous one is committed", async () => {
  const server = await RaftServer.leader();
  await server.change("n2", false);
  assert.deepEqual(await server.change("n3", true), {
    code: ErrorCode.temporarilyUnavailable,
  });
  await server.acknowledge("n1");
  await server.change("n3", true);
  assert.deepEqual(server.raft.members, ["n0", "n1", "n3"]);
});

Deno.test("raft: the last member cannot be removed", async () => {
  const server = await RaftServer.start({ nodes: 1 });
  await server.pass(ELECTION_TIMEOUT);
  await assert.rejects(server.raft.change("n0", false), {
    code: ErrorCode.preconditionFailed,
    message: /n0/,
  });
});

Deno.test("raft: a leader that is deposed just after confirming a change abandons it", async () => {
  for (const isMember of [false, true]) {
    const server = await RaftServer.leader();
    const change = outcomeOf(server.raft.change("n2", isMember));
    await server.settle();
    await server.receive(
      "n1",
      appended({ round: 2, match: 1 }),
      append({ term: 2 }),
    );
    assert.equal(change.code, ErrorCode.temporarilyUnavailable);
    assert.deepEqual(server.raft.log.last, [1, 1]);
  }
});

Deno.test("raft: a deposed leader's uncommitted change is indeterminate and can be undone", async () => {
  const server = await RaftServer.leader();
  const change = await server.change("n2", false);
  await server.receive(
    "n1",
    append({ term: 2, prev: [1, 1], entries: entries("a", 2) }),
  );
  assert.equal(change.code, ErrorCode.timeout);
  assert.deepEqual(server.raft.members, ["n0", "n1", "n2"]);
});

Deno.test("raft: a removed server gets heartbeats until it has the entry of its removal", async () => {
  const server = await RaftServer.leader();
  await server.change("n1", false);
  await server.acknowledge("n2");
  await server.leadFor(ELECTION_TIMEOUT / 2, "n2");
  assert.deepEqual(followersOf(server), ["n1", "n2"]);
  await server.acknowledge("n1");
  assert.deepEqual(Object.keys(await server.nextMessages()), ["n2"]);
});

Deno.test("raft: a removed server stays a follower until its removal is committed, but does not count", async () => {
  const server = await RaftServer.leader();
  const change = await server.change("n1", false);
  await server.leadFor(ELECTION_TIMEOUT / 2, "n1");
  assert.deepEqual(change, PENDING);
  assert.deepEqual(followersOf(server), ["n1", "n2"]);
  assert.deepEqual(Object.keys(await server.propose("a")), ["n2"]);
});

Deno.test("raft: a leader forgets a removed server that is silent for an election timeout", async () => {
  const server = await RaftServer.leader();
  await server.change("n2", false);
  await server.leadFor(ELECTION_TIMEOUT / 2, "n1");
  assert.deepEqual(followersOf(server), ["n1", "n2"]);
  await server.leadFor(ELECTION_TIMEOUT, "n1");
  assert.deepEqual(followersOf(server), ["n1"]);
});

Deno.test("raft: a leader that removes itself announces the commit and then steps down", async () => {
  const server = await RaftServer.leader();
  await server.propose("a");
  const change = await server.change("n0", false);
  await server.acknowledge("n1");
  await server.receive("n2", appended({ match: 2 }));
  assert.deepEqual([server.state, server.raft.role, change], [
    "a",
    "leader",
    PENDING,
  ]);
  const { n1, n2 } = await server.acknowledge("n2");
  assert.deepEqual([n1[0].commit, n2[0].commit], [3, 3]);
  assert.deepEqual([server.raft.role, change], ["follower", DONE]);
});

Deno.test("raft: a server can be elected until its removal is committed", async () => {
  const removal = [{ term: 1, members: ["n1", "n2"] }];
  const leaving = await RaftServer.start();
  await leaving.receive("n1", append({ entries: removal }));
  await leaving.elect();
  assert.deepEqual([leaving.raft.isMember, leaving.raft.isLeader], [
    false,
    true,
  ]);

  const removed = await RaftServer.start();
  await removed.receive("n1", append({ entries: removal, commit: 1 }));
  assert.equal(removed.raft.leader, "n1");
  assert.deepEqual(await removed.pass(3 * ELECTION_TIMEOUT), {});
});
