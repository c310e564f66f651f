/** Tests how a Raft server votes, becomes the leader and steps down. */
import assert from "node:assert/strict";
import { ErrorCode } from "@glomers/maelstrom";
import { RaftDisk } from "../../support/raft_disk.ts";
import {
  append,
  appended,
  entries,
  preVote,
  preVoted,
  vote,
  voted,
} from "../../support/raft_messages.ts";
import {
  BATCH_INTERVAL,
  ELECTION_TIMEOUT,
  outcomeOf,
  PENDING,
  RaftServer,
} from "../../support/raft_server.ts";

/** Wins the current pre-vote but no vote. Returns the wait for the next one. */
async function failElection(server: RaftServer): Promise<number> {
  await server.receive("n1", preVoted({ term: server.raft.log.term + 1 }));
  return server.timeToNextMessages();
}

// ------------------------------------------------------------------ candidates

Deno.test("raft: a server leads after a majority of pre-votes and then of votes", async () => {
  const server = await RaftServer.start();
  const { raft } = server;
  assert.equal(raft.role, "follower");
  assert.deepEqual(await server.nextMessages(), {
    n1: [preVote()],
    n2: [preVote()],
  });
  assert.deepEqual([raft.role, raft.log.term], ["candidate", 0]);
  assert.deepEqual(await server.receive("n1", preVoted()), {
    n1: [vote()],
    n2: [vote()],
  });
  assert.deepEqual([raft.role, raft.log.term], ["candidate", 1]);
  await server.assertReply("n1", vote(), voted({ granted: false }));
  const first = append({ entries: [{ term: 1 }] });
  assert.deepEqual(await server.receive("n2", voted()), {
    n1: [first],
    n2: [first],
  });
  assert.deepEqual([raft.role, raft.leader], ["leader", "n0"]);
  await server.assertSilent("n1", voted());
});

Deno.test("raft: a single server elects itself and serves writes and reads", async () => {
  const server = await RaftServer.start({ nodes: 1 });
  await server.pass(ELECTION_TIMEOUT);
  const read = outcomeOf(server.raft.confirm().then(() => server.state));
  await server.settle();
  assert.deepEqual(read, { value: "" });
  await server.propose("ab");
  assert.equal(server.state, "ab");
});

Deno.test("raft: only distinct members' votes in the current election count", async () => {
  const server = await RaftServer.start({ nodes: 4 });
  await server.receive("n1", append());
  await server.nextMessages();
  await server.assertSilent("n1", preVoted({ term: 2 }));
  await server.receive("n2", preVoted({ term: 2 }));
  await server.assertSilent("n1", voted({ term: 2 }));
  await server.assertSilent("n1", voted({ term: 2 }));
  await server.assertSilent("n9", voted({ term: 2 }));
  await server.assertSilent("n2", voted({ term: 1 }));
  await server.assertSilent("n2", preVoted({ term: 2 }));
  await server.assertSilent("n2", voted({ term: 2, granted: false }));
  await server.assertSilent("n3", voted({ term: 2, granted: false }));
  await server.receive("n3", voted({ term: 2 }));
  assert.ok(server.raft.isLeader);
});

Deno.test("raft: a candidate follows when a denial reveals a later term", async () => {
  const server = await RaftServer.start();
  await server.nextMessages();
  await server.assertSilent("n1", preVoted({ granted: false }));
  assert.deepEqual([server.raft.role, server.raft.log.term], ["follower", 1]);
});

Deno.test("raft: a candidate requests votes only once its own vote is on disk", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.start({ disk });
  await server.nextMessages();
  disk.pause();
  await server.assertSilent("n1", preVoted());
  await server.assertSilent("n2", preVoted());
  disk.resume();
  assert.deepEqual(await server.settle(), { n1: [vote()], n2: [vote()] });
});

Deno.test("raft: a candidate that finds a leader while saving its vote requests no votes", async () => {
  const server = await RaftServer.start();
  await server.nextMessages();
  const sent = await server.receive("n1", preVoted(), append());
  assert.deepEqual(sent, { n1: [appended({ match: 0 })] });
});

Deno.test("raft: elected() waits until a leader is known", async () => {
  const server = await RaftServer.start();
  await server.receive("n1", append());
  await server.nextMessages(); // n1 has timed out.
  const leader = outcomeOf(server.raft.elected());
  await server.settle();
  assert.deepEqual(leader, PENDING);
  await server.receive("n2", append({ term: 2 }));
  assert.deepEqual(leader, { value: "n2" });
  assert.equal(await server.raft.elected(), "n2");
});

// ---------------------------------------------------------------------- voters

Deno.test("raft: a server votes for one candidate in each term", async () => {
  const server = await RaftServer.start();
  await server.assertReply("n1", vote(), voted());
  await server.assertReply("n2", vote(), voted({ granted: false }));
  await server.assertReply("n1", vote(), voted());
  await server.receive("n1", append());
  await server.assertReply("n2", vote(), voted({ granted: false }));
  await server.pass(ELECTION_TIMEOUT);
  await server.assertReply("n2", vote({ term: 2 }), voted({ term: 2 }));
  await server.assertReply("n2", vote(), voted({ term: 2, granted: false }));
});

Deno.test("raft: a pre-vote is not binding and is granted only for a later term", async () => {
  const server = await RaftServer.start();
  await server.assertReply("n1", preVote(), preVoted());
  assert.equal(server.raft.log.term, 0);
  await server.assertReply("n2", vote(), voted());
  await server.assertReply("n1", preVote(), preVoted({ granted: false }));
});

Deno.test("raft: a server votes only for a log that is at least as up to date as its own", async () => {
  const server = await RaftServer.start();
  await server.receive("n1", append({ term: 2, entries: entries("abc", 2) }));
  await server.pass(ELECTION_TIMEOUT);
  for (
    const { last, granted } of [
      { last: [9, 1], granted: false },
      { last: [2, 2], granted: false },
      { last: [3, 2], granted: true },
      { last: [4, 2], granted: true },
      { last: [1, 3], granted: true },
    ]
  ) {
    const term = server.raft.log.term + 1;
    const { n2: [reply] } = await server.receive("n2", preVote({ term, last }));
    assert.equal(reply.granted, granted);
    await server.assertReply(
      "n2",
      vote({ term, last }),
      voted({ term, granted }),
    );
  }
});

Deno.test("raft: a candidate cannot disrupt a leader or its followers", async () => {
  const follower = await RaftServer.start();
  await follower.receive("n1", append());
  await follower.pass(ELECTION_TIMEOUT - 1);
  const request = { term: 5, last: [9, 4] };
  for (const server of [follower, await RaftServer.leader()]) {
    await server.assertReply(
      "n2",
      preVote(request),
      preVoted({ granted: false }),
    );
    await server.assertSilent("n2", vote(request));
    assert.equal(server.raft.log.term, 1);
  }
});

// -------------------------------------------------------------------- timeouts

Deno.test("raft: the first election begins partway through the first election timeout", async () => {
  const wait = await (await RaftServer.start()).timeToNextMessages();
  assert.ok(wait > ELECTION_TIMEOUT / 4 && wait < ELECTION_TIMEOUT, `${wait}`);
});

Deno.test("raft: a follower waits for its leader between one and two election timeouts", async () => {
  for (
    const { options, random, wait } of [
      { options: {}, random: 0, wait: 1000 },
      { options: {}, random: 0.999, wait: 2000 },
      { options: { electionTimeout: 300 }, random: 0, wait: 300 },
    ]
  ) {
    const server = await RaftServer.start(options);
    server.randomNumbers.push(random);
    await server.receive("n1", append());
    assert.equal(await server.timeToNextMessages(), wait);
  }
});

Deno.test("raft: granting a vote postpones the server's own candidacy", async () => {
  const server = await RaftServer.start();
  await server.receive("n1", append());
  await server.pass(ELECTION_TIMEOUT);
  await server.receive("n2", vote({ term: 2 }));
  assert.ok(await server.timeToNextMessages() >= ELECTION_TIMEOUT);
});

Deno.test("raft: the timeout doubles, up to a limit, while elections fail despite a majority", async () => {
  const server = await RaftServer.start();
  await server.nextMessages();
  const waits: number[] = [];
  for (let i = 0; i < 7; i++) waits.push(await failElection(server));
  assert.deepEqual(waits.slice(1, 3), [2 * waits[0], 4 * waits[0]]);
  assert.equal(waits.at(-1), waits.at(-2));
});

Deno.test("raft: the timeout does not grow while peers are silent or deny their votes", async () => {
  const server = await RaftServer.start();
  await server.nextMessages();
  await failElection(server);
  const wait = await server.timeToNextMessages();
  for (let i = 0; i < 2; i++) {
    await server.receive("n1", preVoted({ granted: false }));
    assert.equal(await server.timeToNextMessages(), wait);
  }
});

Deno.test("raft: the timeout returns to normal once any server has won an election", async () => {
  for (const winner of ["n0", "n1"]) {
    const server = await RaftServer.start();
    await server.nextMessages();
    const normal = await failElection(server);
    if (winner === "n0") {
      await server.elect();
      await server.receive("n1", appended({ term: 9 }));
    } else {
      await server.receive("n1", append());
    }
    assert.equal(await server.timeToNextMessages(), normal);
    assert.equal(await server.timeToNextMessages(), normal);
  }
});

// --------------------------------------------------------------- stepping down

Deno.test("raft: a leader steps down after an election timeout without a majority", async () => {
  const server = await RaftServer.leader({ nodes: 5 });
  await server.leadFor(2 * ELECTION_TIMEOUT, "n1", "n2");
  await server.leadFor(ELECTION_TIMEOUT, "n1");
  assert.ok(server.raft.isLeader);
  await server.pass(ELECTION_TIMEOUT / 2);
  const { role, leader, followers } = server.raft;
  assert.deepEqual([role, leader, followers.size], ["follower", undefined, 0]);
});

Deno.test("raft: a leader whose votes were slow waits longer for its first replies", async () => {
  const server = await RaftServer.start();
  await server.nextMessages();
  await server.receive("n1", preVoted());
  await server.pass(ELECTION_TIMEOUT);
  await server.receive("n1", voted());
  await server.pass(2 * ELECTION_TIMEOUT);
  await server.assertSilent("n2", vote({ term: 2 }));
  assert.ok(server.raft.isLeader);
});

Deno.test("raft: a follower rejects writes, reads and membership changes", async () => {
  const server = await RaftServer.start();
  const { raft } = server;
  const outcomes = [raft.propose("a"), raft.confirm(), raft.change("n1", false)]
    .map(outcomeOf<unknown>);
  await server.settle();
  for (const { code } of outcomes) {
    assert.equal(code, ErrorCode.temporarilyUnavailable);
  }
  await assert.rejects(raft.confirm(), /leader/);
});

Deno.test("raft: a deposed leader fails a request definitely only if it cannot take effect", async () => {
  const server = await RaftServer.leader();
  const { raft } = server;
  const sentWrite = outcomeOf(raft.propose("a"));
  const sentRead = outcomeOf(raft.confirm());
  await server.pass(BATCH_INTERVAL);
  const queuedWrite = outcomeOf(raft.propose("b"));
  const queuedRead = outcomeOf(raft.confirm());
  await server.assertSilent("n1", appended({ term: 2 }));
  assert.equal(sentWrite.code, ErrorCode.timeout);
  for (const { code } of [sentRead, queuedWrite, queuedRead]) {
    assert.equal(code, ErrorCode.temporarilyUnavailable);
  }

  await server.elect();
  await server.propose("c");
  await server.acknowledge("n1");
  assert.equal(server.state, "ac");
  assert.deepEqual(raft.log.last, [4, 3]);
});
