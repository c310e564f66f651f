/** Tests Raft's persistent state: its log, snapshots, restarts and damage. */
import assert from "node:assert/strict";
import {
  DiskError,
  DiskLog,
  ErrorCode,
  integer,
  json,
  string,
} from "@glomers/maelstrom";
import {
  type Position,
  RaftLog,
  type Snapshot,
} from "@glomers/maelstrom/raft-log";
import { RaftDisk } from "../../support/raft_disk.ts";
import {
  append,
  appended,
  entries,
  install,
  preVote,
  preVoted,
  vote,
  voted,
} from "../../support/raft_messages.ts";
import {
  ELECTION_TIMEOUT,
  RaftServer,
  type Sent,
  type ServerOptions,
} from "../../support/raft_server.ts";

const MEMBERS = ["n0", "n1", "n2"];
const IF_UNANIMOUS = { granted: false, ifUnanimous: true };

function snapshotAt(at: Position, state: unknown, members = MEMBERS): Snapshot {
  return { at, members, state };
}

async function openLog(disk: RaftDisk): Promise<RaftLog<string>> {
  const log = new RaftLog(string);
  await log.open(disk, "n0", () => {});
  return log;
}

/** Returns the disk of a server that has saved entries in term 1. */
async function usedDisk(saved = entries("abc")): Promise<RaftDisk> {
  const disk = new RaftDisk();
  const log = await openLog(disk);
  log.cast(1, "n1");
  log.put(1, saved);
  await log.saved();
  return disk;
}

const damagedDisk = async (): Promise<RaftDisk> =>
  (await usedDisk()).withTruncatedLog();

/** Starts a server that finds that a power failure could explain its damage. */
async function startUncertain(
  disk: RaftDisk,
  options?: ServerOptions,
): Promise<RaftServer> {
  const { open } = DiskLog.prototype;
  DiskLog.prototype.open = async function (...args) {
    return { ...await open.apply(this, args), isUncertain: true };
  };
  try {
    return await RaftServer.start({ ...options, disk });
  } finally {
    DiskLog.prototype.open = open;
  }
}

/** Returns the ID of the request for n1's last index, if there is one. */
const extentRequest = ({ n1 }: Sent): number | undefined =>
  n1.find(({ type }) => type === "extent")?.msg_id;

function reportExtent(
  server: RaftServer,
  sent: Sent,
  index: number,
): Promise<Sent> {
  const in_reply_to = extentRequest(sent);
  assert.notEqual(in_reply_to, undefined);
  return server.receive("n1", { type: "extent_ok", in_reply_to, index });
}

/** Lets the leader time out, and asks whether a good candidate gets a vote. */
async function wouldVote(server: RaftServer): Promise<unknown> {
  await server.pass(ELECTION_TIMEOUT);
  const { n2 } = await server.receive("n2", preVote({ term: 9, last: [9, 8] }));
  return n2[0].granted;
}

// --------------------------------------------------------------------- the log

Deno.test("raft log: a change is safe only once it is saved", async () => {
  const log = await openLog(new RaftDisk());
  log.cast(1, "n1");
  log.put(1, entries("abc"));
  const unsaved = log.safe;
  await log.saved();
  assert.deepEqual(unsaved, { term: 0, vote: undefined, last: 0 });
  assert.deepEqual(log.safe, { term: 1, vote: "n1", last: 3 });
  log.put(3, entries("x", 2));
  assert.equal(log.safe.last, 2);
  const saving = log.saved();
  log.put(2, entries("yz", 3));
  await saving;
  assert.equal(log.safe.last, 1);
});

Deno.test("raft log: without a disk, a vote is safe immediately and nothing is damaged", () => {
  const log = new RaftLog(string);
  assert.deepEqual(log.safe, { term: 0, vote: undefined, last: 0 });
  log.cast(1, "n1");
  log.repair();
  assert.deepEqual(log.safe, { term: 1, vote: "n1", last: 0 });
  assert.deepEqual([log.lives, log.wasDamaged, log.isLossUncertain], [
    1,
    false,
    false,
  ]);
});

Deno.test("raft log: repeating a vote does not write to the disk", async () => {
  const disk = await usedDisk();
  const log = await openLog(disk);
  disk.failure = new DiskError("unexpected write");
  log.cast(1, "n1");
  await log.saved();
});

Deno.test("raft log: the members are those of the last change, or else of the snapshot", () => {
  const log = new RaftLog(string);
  const change = (id: string) => ({ term: 1, members: [id] });
  assert.deepEqual([log.changedAt, log.members], [0, undefined]);
  log.put(1, ["n1", "n2", "n3", "n4"].map(change));
  assert.deepEqual([log.changedAt, log.members], [4, ["n4"]]);
  log.put(4, entries("a"));
  log.compact(snapshotAt([1, 1], "", ["n1"]), 1);
  log.install(snapshotAt([2, 1], "", ["n2"]));
  assert.deepEqual([log.changedAt, log.members], [3, ["n3"]]);
  log.compact(snapshotAt([4, 1], "a", ["n3"]), 4);
  assert.deepEqual([log.changedAt, log.members], [4, ["n3"]]);
  log.put(5, [change("n5"), ...entries("b")]);
  log.install(snapshotAt([6, 1], "ab", ["n5"]));
  assert.deepEqual([log.changedAt, log.members], [6, ["n5"]]);
});

Deno.test("raft log: an installed snapshot keeps later entries only if it matches the log", async () => {
  const log = new RaftLog(string);
  log.put(1, [...entries("abc"), { term: 1, members: ["n0"] }]);
  await log.saved();
  log.install(snapshotAt([1, 1], "a"));
  log.install(snapshotAt([2, 1], "ab"));
  assert.deepEqual(log.from(3, 1), entries("c"));
  assert.deepEqual([log.last, log.safe.last], [[4, 1], 4]);
  log.install(snapshotAt([3, 2], "abx"));
  assert.deepEqual([log.last, log.safe.last], [[3, 2], 2]);
  assert.deepEqual([log.changedAt, log.members], [3, MEMBERS]);
});

Deno.test("raft log: compaction beyond the last entry is an error", () => {
  assert.throws(() => new RaftLog(string).compact(snapshotAt([7, 1], ""), 7), {
    name: "RangeError",
    message: /7/,
  });
});

Deno.test("raft log: a restart finds the snapshot, the retained entries and their replacements", async () => {
  const disk = await usedDisk();
  const log = await openLog(disk);
  log.compact(snapshotAt([3, 1], "abc"), 1);
  await log.saved();
  assert.deepEqual((await openLog(disk.afterPowerFailure())).after, [1, 1]);
  log.put(4, entries("de"));
  log.put(4, entries("x", 2));
  await log.saved();
  const restarted = await openLog(disk.afterPowerFailure());
  assert.deepEqual(restarted.snapshot, snapshotAt([3, 1], "abc"));
  assert.deepEqual(restarted.from(2, 9), [
    ...entries("bc"),
    ...entries("x", 2),
  ]);
  assert.deepEqual([restarted.lives, restarted.safe.last], [3, 4]);
});

Deno.test("raft log: a log that was truncated before its snapshot continues from the snapshot", async () => {
  const disk = await usedDisk();
  const log = await openLog(disk);
  log.compact(snapshotAt([3, 1], "abc"), 1);
  await log.saved();
  const { after, last } = await openLog(disk.withTruncatedLog());
  assert.deepEqual([after, last], [[3, 1], [3, 1]]);
});

Deno.test("raft log: a missing file is an error that names it, the risk and the remedy", async () => {
  for (
    const [file, message] of Object.entries({
      ballot: /^ballot of n0 .*missing.*vote.*restore/,
      log: /^log of n0 .*missing.*majority.*restore/,
    })
  ) {
    const disk = (await usedDisk()).without(file);
    const before = new Map(disk.durable);
    await assert.rejects(openLog(disk), { name: "DiskError", message });
    assert.deepEqual(disk.durable, before);
  }
});

Deno.test("raft log: records of the wrong shape are an error", async () => {
  await assert.rejects(new RaftLog(integer).open(await usedDisk(), "n0"), {
    name: "DiskError",
    message: /^log of n0.*command/,
  });
  for (const records of [[], [{ term: "one" }]]) {
    const disk = new RaftDisk();
    await new DiskLog(disk, {
      file: "ballot",
      owner: "n0",
      version: 1,
      record: json,
      isOnlyRewritten: true,
    }).open(records);
    await assert.rejects(openLog(disk), {
      name: "DiskError",
      message: /^ballot of n0.*record/,
    });
  }
});

// ------------------------------------------------------------------ durability

Deno.test("raft: a vote, an entry or a snapshot is acknowledged only once it is on disk", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.start({ disk });
  for (
    const [request, reply] of [
      [vote(), voted()],
      [append({ entries: entries("a") }), appended({ match: 1 })],
      [install({ snapshot: snapshotAt([2, 1], "ab") }), appended({ match: 2 })],
    ]
  ) {
    disk.pause();
    await server.assertSilent("n1", request);
    disk.resume();
    assert.deepEqual(await server.settle(), { n1: [reply] });
  }

  const restarted = await RaftServer.start({ disk: disk.afterPowerFailure() });
  const { lives, commit, applied } = restarted.raft;
  assert.deepEqual([restarted.state, lives, commit, applied], ["ab", 2, 2, 2]);
  await restarted.assertReply(
    "n2",
    vote({ last: [2, 1] }),
    voted({ granted: false }),
  );
  assert.deepEqual(restarted.warnings, []);
});

Deno.test("raft: an entry is not acknowledged if the term changed while it was saved", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.start({ disk });
  disk.pause();
  await server.receive("n1", append({ entries: entries("a") }));
  await server.receive("n2", append({ term: 2, entries: entries("x", 2) }));
  disk.resume();
  assert.deepEqual(await server.settle(), {
    n2: [appended({ term: 2, match: 1 })],
  });
});

Deno.test("raft: a heartbeat does not write to the disk", async () => {
  const disk = await usedDisk();
  const server = await RaftServer.start({ disk });
  disk.failure = new DiskError("unexpected write");
  await server.assertReply("n1", append(), appended({ match: 0 }));
});

Deno.test("raft: a server ignores its peers until it has loaded its log", async () => {
  const disk = new RaftDisk();
  disk.pause();
  const server = await RaftServer.start({ disk });
  await server.assertSilent("n1", preVote());
  disk.resume();
  await server.settle();
  await server.assertReply("n1", preVote(), preVoted());
});

Deno.test("raft: a leader whose disk fails stops", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.leader({ disk });
  disk.failure = new DiskError("no space left");
  await assert.rejects(server.propose("a"), /stopped: .*no space left/);
});

// ------------------------------------------------------------------- snapshots

Deno.test("raft: a follower compacts its log after every snapshotEvery applied entries", async () => {
  const server = await RaftServer.start({ snapshotEvery: 2 });
  const compacted: number[] = [];
  for (let commit = 1; commit <= 5; commit++) {
    await server.receive("n1", append({ entries: entries("abcde"), commit }));
    compacted.push(server.raft.log.after[0]);
  }
  assert.deepEqual(compacted, [0, 2, 2, 4, 4]);
  assert.equal(server.state, "abcde");
});

Deno.test("raft: a snapshot has the members as of its last entry", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.start({ disk, snapshotEvery: 2 });
  await server.receive(
    "n1",
    append({
      entries: [{ term: 1, members: ["n0", "n1"] }, ...entries("a"), {
        term: 1,
        members: ["n1"],
      }],
      commit: 2,
    }),
  );
  const { snapshot } = await openLog(disk.afterPowerFailure());
  assert.deepEqual(snapshot, snapshotAt([2, 1], "a", ["n0", "n1"]));
});

Deno.test("raft: a snapshot whose state is undefined is restored", async () => {
  const disk = new RaftDisk();
  const server = await RaftServer.start({ disk });
  await server.receive(
    "n1",
    install({ snapshot: snapshotAt([1, 1], undefined) }),
  );
  const restarted = await RaftServer.start({ disk: disk.afterPowerFailure() });
  assert.equal(restarted.state, undefined);
});

Deno.test("raft: a follower skips the entries and snapshots that it has already committed", async () => {
  const server = await RaftServer.start();
  await server.receive("n1", install({ snapshot: snapshotAt([3, 1], "abc") }));
  await server.assertReply(
    "n1",
    append({ entries: entries("a") }),
    appended({ match: 3 }),
  );
  await server.assertReply(
    "n1",
    append({ prev: [1, 1], entries: entries("bcd"), commit: 4 }),
    appended({ match: 4 }),
  );
  for (const state of ["abcd", "ab"]) {
    const snapshot = snapshotAt([state.length, 1], state);
    await server.assertReply(
      "n1",
      install({ snapshot }),
      appended({ match: state.length }),
    );
  }
  assert.deepEqual([server.state, server.raft.log.after], ["abcd", [3, 1]]);
});

Deno.test("raft: a leader keeps up to snapshotEvery old entries for reachable followers", async () => {
  const server = await RaftServer.leader({ snapshotEvery: 3 });
  const compactedAfter = async (commands: string): Promise<number> => {
    await server.propose(commands);
    await server.acknowledge("n1");
    return server.raft.log.after[0];
  };
  assert.equal(await compactedAfter("ab"), 1); // n2 has only entry 1.
  assert.equal(await compactedAfter("cde"), 3);
  await server.leadFor(2 * ELECTION_TIMEOUT, "n1");
  assert.equal(await compactedAfter("fgh"), 9);
});

Deno.test("raft: a follower that lacks deleted entries gets the snapshot and then the rest", async () => {
  const server = await RaftServer.leader({ snapshotEvery: 3, eager: true });
  await server.propose("abcd");
  await server.acknowledge("n1");
  await server.assertReply(
    "n2",
    appended({ round: 2, conflict: [5, 1] }),
    install({ round: 2, snapshot: snapshotAt([5, 1], "abcd") }),
  );
  assert.deepEqual(Object.keys(await server.propose("e")), ["n1"]);
  const { n2: [probe] } = await server.nextMessages();
  assert.deepEqual([probe.prev, probe.entries], [[5, 1], []]);
  const { n2: [rest] } = await server.acknowledge("n2");
  assert.deepEqual([rest.prev, rest.entries], [[5, 1], entries("e")]);
});

// ---------------------------------------------------------------- damaged logs

Deno.test("raft: a server that lost entries warns, and neither votes nor starts elections", async () => {
  const server = await RaftServer.start({ disk: await damagedDisk() });
  assert.equal(server.raft.log.wasDamaged, true);
  assert.match(server.warnings.join("\n"), /Raft/);
  assert.deepEqual(await server.pass(3 * ELECTION_TIMEOUT), {});
  await server.assertReply(
    "n2",
    vote({ term: 2, last: [9, 1] }),
    voted({ term: 2, granted: false }),
  );
});

Deno.test("raft: a server that lost entries votes again once it has the leader's whole log", async () => {
  const disk = await damagedDisk();
  const server = await RaftServer.start({ disk });
  await reportExtent(server, await server.receive("n1", append()), 4);
  await server.assertReply(
    "n1",
    append({ entries: entries("abc") }),
    appended({ match: 3 }),
  );
  assert.equal(await wouldVote(server), false);
  assert.equal((await openLog(disk.afterPowerFailure())).wasDamaged, true);
  await server.receive("n1", append({ entries: entries("abcd") }));
  assert.equal(await wouldVote(server), true);
  const { wasDamaged, last } = await openLog(disk.afterPowerFailure());
  assert.deepEqual([wasDamaged, last], [false, [4, 1]]);
});

Deno.test("raft: a recovering server asks for the last index again after an error or a new term", async () => {
  const server = await RaftServer.start({ disk: await damagedDisk() });
  const heartbeat = (term: number) =>
    server.receive("n1", append({ term, prev: [2, 1] }));
  await server.receive("n1", {
    type: "error",
    in_reply_to: extentRequest(await heartbeat(1)),
    code: ErrorCode.temporarilyUnavailable,
  });
  await reportExtent(server, await heartbeat(1), -1); // A malformed reply.
  await reportExtent(server, await heartbeat(1), 9);
  const outdated = await heartbeat(2);
  assert.equal(extentRequest(await heartbeat(3)), undefined);
  await reportExtent(server, outdated, 1);
  await reportExtent(server, await heartbeat(3), 2);
  await heartbeat(3);
  assert.equal(await wouldVote(server), true);
});

Deno.test("raft: only a leader reports its last index", async () => {
  const request = { type: "extent", msg_id: 7 };
  const server = await RaftServer.start();
  const { n1: [refusal] } = await server.receive("n1", request);
  assert.equal(refusal.code, ErrorCode.temporarilyUnavailable);
  await server.elect();
  await server.propose("ab");
  await server.assertReply("n1", request, {
    type: "extent_ok",
    in_reply_to: 7,
    index: 3,
  });
});

Deno.test("raft: a server that may have lost entries votes only for a unanimous election", async () => {
  const server = await startUncertain(await damagedDisk());
  const request = vote({ term: 2, last: [3, 1] });
  await server.assertReply("n1", request, voted({ term: 2, ...IF_UNANIMOUS }));
  await server.assertReply("n2", request, voted({ term: 2, granted: false }));
});

Deno.test("raft: a vote for a unanimous election does not count toward a majority", async () => {
  const server = await RaftServer.start();
  await server.nextMessages();
  for (const reply of [preVoted(IF_UNANIMOUS), voted(IF_UNANIMOUS)]) {
    await server.assertSilent("n1", reply);
    await server.receive("n2", reply);
  }
  assert.ok(server.raft.isLeader);
});

Deno.test("raft: a server that may have lost entries recovers by winning a unanimous election", async () => {
  const disk = await damagedDisk();
  const server = await startUncertain(disk);
  await server.nextMessages();
  for (const reply of [preVoted({ term: 2 }), voted({ term: 2 })]) {
    await server.assertSilent("n1", reply);
    await server.receive("n2", { ...reply, ...IF_UNANIMOUS });
  }
  assert.ok(server.raft.isLeader);
  assert.equal((await openLog(disk.afterPowerFailure())).wasDamaged, false);
});

Deno.test("raft: a late report of the last index does not undo a recovery by election", async () => {
  const server = await startUncertain(await damagedDisk(), {
    electionTimeout: 100,
  });
  const request = await server.receive("n1", append());
  await server.elect();
  await reportExtent(server, request, 9);
  assert.equal(await wouldVote(server), true);
});

Deno.test("raft: a sole member that may have lost entries leads only if no other node exists", async () => {
  const disk = await usedDisk([{ term: 1, members: ["n0"] }, ...entries("ab")]);
  for (const nodes of [1, 2]) {
    const server = await startUncertain(disk.withTruncatedLog(), { nodes });
    await server.pass(3 * ELECTION_TIMEOUT);
    assert.equal(server.raft.isLeader, nodes === 1);
  }
});
