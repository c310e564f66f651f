/**
 * Mutants of `beyond/lin_kv.ts` and the library code that it uses.
 *
 * @module
 */
import { type Bug } from "./bug.ts";
import { all, recovery } from "./faults.ts";

const raft = `-w lin-kv --node-count 5 --concurrency 2n --rate 100 --disk ` +
  `${all} --nemesis-interval 2`;
/** Two halves. */
const evenRaft = raft.replace("--node-count 5", "--node-count 4");
/** Nobody else has what is lost. */
const alone = `-w lin-kv --node-count 1 --concurrency 4 --rate 100 --disk ` +
  `--disk-latency 20 --nemesis kill --nemesis-interval 1 --time-limit 20`;
const snapshots = `${raft} -- --snapshot-every 5`;
/** A change of the members takes longer than who asks for it waits. */
const members = "-w lin-kv --node-count 5 --concurrency 2n --rate 20 --disk " +
  "--disk-latency 700 --latency 20 --nemesis membership " +
  "--nemesis-interval 0.5 --time-limit 30 -- --election-timeout 3000";
/** Leaders change while members do. */
const changes = "-w lin-kv --node-count 3 --concurrency 2n --rate 20 --disk " +
  "--latency 50 --nemesis pause,membership --nemesis-interval 0.5 " +
  "--time-limit 60 -- --election-timeout 200";
/** Disks that are slower than elections. */
const slowDisks = raft.replace("--disk", "--disk --disk-latency 100") +
  " -- --election-timeout 100";
/**
 * Process crashes during slow syncs, followed by power failures. The load is low
 * because the sync of any later entry would hide a missing one.
 */
const crashes = "-w lin-kv --node-count 3 --concurrency 2n --rate 2 --disk " +
  "--disk-latency 100 --nemesis kill --nemesis-interval 0.3 --p-crash 0.5 " +
  "--time-limit 60";
/** Bit rot in logs that are short, so that it often hits the last record. */
const rot = "-w lin-kv --node-count 3 --concurrency 2n --rate 5 --disk " +
  "--nemesis kill --nemesis-interval 2 --p-corrupt 0.3 --time-limit 20 " +
  "-- --snapshot-every 2";

export const raftBugs: readonly Bug[] = [
  {
    name: "raft-ack-not-synced",
    bug: "entries are acknowledged before they are on the disk",
    file: "lib/blocks/raft.ts",
    from: `    return this.#whenSaved(() => {
      if (this.#lostUpTo > 0`,
    to: `    return Promise.resolve().then(() => {
      if (this.#lostUpTo > 0`,
    flags: raft,
  },
  {
    name: "raft-change-early",
    bug: "members change before an entry of the leader's term is committed",
    file: "lib/blocks/raft.ts",
    from: "await this.confirm(); // This also",
    to: "await this.#log.saved(); // This also",
    flags: changes,
  },
  {
    name: "raft-done-twice",
    bug: "a write whose answer was lost is done again",
    file: "beyond/lin_kv.ts",
    from: "const answer = answers.get(number) ?? this.do(op);",
    to: "const answer = this.do(op);",
    flags: raft,
  },
  {
    name: "raft-elects-once",
    bug: "nobody stands for election once there was a leader",
    file: "lib/blocks/raft.ts",
    from: "if (this.#silence < this.#electionTicks || isGone) return;",
    to: "if (this.#silence < ELECTION || isGone || this.#log.term > 0) return;",
    flags: "-w lin-kv --node-count 5 --concurrency 2n --rate 100 --disk " +
      `--nemesis kill ${recovery}`,
  },
  {
    name: "raft-half-is-enough",
    bug: "half of the members pass for a majority",
    file: "lib/blocks/raft.ts",
    from: "return Math.floor(this.members.length / 2) + 1;",
    to: "return Math.ceil(this.members.length / 2);",
    flags: evenRaft,
  },
  {
    name: "raft-install-not-synced",
    bug: "a snapshot is acknowledged before it is on the disk",
    file: "lib/blocks/raft.ts",
    from: `    return this.#whenSaved(() =>
      this.#node.send(from, appended({ term, round, match: index }))
    );`,
    to: `    return Promise.resolve(
      this.#node.send(from, appended({ term, round, match: index }))
    );`,
    flags: snapshots,
  },
  {
    name: "raft-leader-counts-unsynced",
    bug: "a leader counts itself before its own disk has the entry",
    file: "lib/blocks/raft.ts",
    from: "const index = this.#reached(this.#saved,",
    to: "const index = this.#reached(this.#log.last[0],",
    flags: alone,
  },
  {
    name: "raft-log-ends-before-snapshot",
    bug: "a log that damage has cut short of its snapshot is used as it is",
    file: "lib/blocks/raft_log.ts",
    from:
      "if (snapshot && this.last[0] < snapshot.at[0]) this.install(snapshot);",
    to: "",
    flags: rot,
  },
  {
    name: "raft-read-before-its-term",
    bug: "a new leader reads before it knows what is committed",
    file: "lib/blocks/raft.ts",
    from: "const at = Math.max(this.#commit, this.#first);",
    to: "const at = this.#commit;",
    flags: raft,
  },
  {
    name: "raft-read-without-a-quorum",
    bug: "a read is answered without a round that a majority confirms",
    file: "lib/blocks/raft.ts",
    from: "const isReady = read.round <= round && read.index <= this.#applied;",
    to: "const isReady = read.index <= this.#applied + 0 * round;",
    flags: raft,
  },
  {
    name: "raft-reopen-not-synced",
    bug: "entries read back after a process crash are assumed to be synced",
    file: "lib/blocks/disk_log.ts",
    from: "await this.#disk.sync(file);",
    to: "",
    flags: crashes,
  },
  {
    name: "raft-says-it-later",
    bug: "what was decided in a term is told, after the disk, in another",
    file: "lib/blocks/raft.ts",
    from: "if (this.#log.term === term) then();",
    to: "if (this.#log.term >= term) then();",
    flags: slowDisks,
  },
  {
    name: "raft-snapshot-not-restored",
    bug: "a restart begins behind the snapshot, without what is in it",
    file: "lib/blocks/raft.ts",
    from: "this.#machine.restore(snapshot.state);",
    to: "",
    flags: snapshots,
  },
  {
    name: "raft-snapshot-without-sessions",
    bug: "who starts from a snapshot does not know what was done",
    file: "beyond/lin_kv.ts",
    from: "      sessions: sessions.map(",
    to: "      sessions: sessions.slice(0, 0).map(",
    flags: snapshots,
  },
  {
    name: "raft-two-changes",
    bug: "a change of the members begins before the last one is committed",
    file: "lib/blocks/raft.ts",
    from:
      "if (this.#change !== undefined || this.#log.changedAt > this.#commit) {",
    to: "if (this.#log.changedAt < 0) {",
    flags: members,
  },
  {
    name: "raft-vote-not-synced",
    bug: "a vote is told before it is on the disk",
    file: "lib/blocks/raft.ts",
    from: `    return this.#whenSaved(() =>
      this.#node.send(from, voted({ term: this.#log.term, pre, granted }))
    );`,
    to: `    return Promise.resolve(
      this.#node.send(from, voted({ term: this.#log.term, pre, granted }))
    );`,
    flags: raft,
  },
  {
    name: "raft-votes-for-the-short",
    bug: "a log that is behind gets votes",
    file: "lib/blocks/raft.ts",
    from: "last[1] === lastTerm && last[0] >= index;",
    to: "last[1] === lastTerm;",
    flags: raft,
  },
];
