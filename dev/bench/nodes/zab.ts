/**
 * ZooKeeper's Zab for the `lin-kv` workload: election, discovery,
 * synchronization (DIFF, TRUNC or SNAP) and broadcast. Followers poll the
 * leader, which replaces TCP's ordering. Every server answers its clients from
 * its own data tree, and a read first performs a sync that a quorum confirms.
 *
 * With `--disk` and `--bug none`, the default, the program tolerates
 * `--nemesis partition,kill,pause`, and lost, duplicated or reordered messages.
 *
 * @module
 */
import {
  array,
  boolean,
  canonicalJson,
  DiskLog,
  ErrorCode,
  integer,
  json,
  message,
  type Node,
  RpcError,
  run,
} from "../../../lib/maelstrom.ts";

const BUGS = [
  "none",
  // The leader answers a sync without a quorum ("ZooKeeper Internals", section
  // "Consistency Guarantees").
  "local-sync",
  // A restarted server derives its epochs from its last zxid, and so forgets an
  // epoch in which it logged nothing (ZOOKEEPER-335).
  "zk-335",
  // Only a follower beyond the leader's last zxid gets TRUNC (ZOOKEEPER-1154).
  "zk-1154",
  // Proposals logged between a TRUNC and the next snapshot cannot be read back
  // after a restart (ZOOKEEPER-1489).
  "zk-1489",
  // A prospective leader snapshots uncommitted state (ZOOKEEPER-1558).
  "zk-1558",
  // A leader sends DIFF across the gap that an earlier SNAP left in its own log
  // (ZOOKEEPER-2418).
  "zk-2418",
  // A SNAP that is interrupted before NEWLEADER stays in memory, but never
  // reaches the disk (ZOOKEEPER-3642).
  "zk-3642",
  // NEWLEADER is acknowledged before a DIFF is durable (ZOOKEEPER-3911).
  "zk-3911",
  // A follower persists currentEpoch before the history (ZOOKEEPER-4643).
  "zk-4643",
] as const;

type Tree = Record<string, unknown>;
/** A write, or a compare-and-set if it has `from`. */
type Update = { id: string; key: string; from?: unknown; to: unknown };
type Txn = Update & { zxid: number };
type Outcome = "ok" | "keyDoesNotExist" | "preconditionFailed";
type Snapshot = { zxid: number; tree: Tree };
/** An atomic change to the history: SNAP, TRUNC, or otherwise DIFF. */
type Change = { snap?: Snapshot; trunc?: number; txns: Txn[] };
type LogRecord = Change | { acceptedEpoch: number; currentEpoch: number };
type Summary = { currentEpoch: number; zxid: number };
/** The state of one attempt to lead. */
type Leadership = {
  phase: "discovery" | "synchronization" | "broadcast";
  /** The new epoch, or 0 until it is chosen and durable. */
  epoch: number;
  /** The number of syncs so far, which followers echo. */
  round: number;
  acceptedEpochs: Map<string, number>;
  promises: Set<string>;
  acks: Map<string, { zxid: number; round: number; at: number }>;
  proposed: Set<string>;
};

const SUMMARY = { currentEpoch: integer, zxid: integer };
const notification = message("notification", { ...SUMMARY, leads: boolean });
const followerInfo = message("follower_info", { accepted: integer }, {
  epoch: integer,
});
const ackEpoch = message("ack_epoch", {
  ...SUMMARY,
  epoch: integer,
  isNew: boolean,
}, { change: json });
const newLeader = message("new_leader", { epoch: integer }, {});
const ack = message("ack", {
  epoch: integer,
  zxid: integer,
  commit: integer,
  round: integer,
}, { txns: array(json), commit: integer, round: integer });
const forward = message("forward", { epoch: integer, update: json });
const sync = message("sync", { epoch: integer }, { commit: integer });

const TICK = 100;
const TIMEOUT = 1000;
/** A zxid is its epoch times this number, plus a counter. */
const EPOCH_SIZE = 2 ** 32;
const unavailable = (text: string) =>
  new RpcError(ErrorCode.temporarilyUnavailable, text);
const ignoreRpcError = (error: unknown) => {
  if (!(error instanceof RpcError)) throw error;
};
const compare = (a: Summary, b: Summary) =>
  a.currentEpoch - b.currentEpoch || a.zxid - b.zxid;

function execute(tree: Tree, { key, from, to }: Update): Outcome {
  if (from !== undefined) {
    if (!(key in tree)) return "keyDoesNotExist";
    if (canonicalJson(tree[key]) !== canonicalJson(from)) {
      return "preconditionFailed";
    }
  }
  tree[key] = to;
  return "ok";
}

export default function server(node: Node): void {
  const bug = node.choice("bug", BUGS, "none");
  const snapCount = node.option("snap-count", { default: 8, max: 100_000 });
  const disk = node.disk();
  let wal: DiskLog<unknown> | undefined;
  let acceptedEpoch = 0;
  let currentEpoch = 0;
  let snapshot: Snapshot = { zxid: 0, tree: {} };
  /** The transactions after the snapshot. */
  let log: Txn[] = [];
  /** The oldest zxid from which the log can bring a follower up to date. */
  let logStart = 0;
  let truncatedSinceSnapshot = false;
  let tree: Tree = {};
  let committed = 0;
  /** The leader through which this server currently serves clients. */
  let leader: string | undefined;
  let leadership: Leadership | undefined;
  let requestCount = 0;
  const votes = new Map<string, Summary & { leads: boolean; at: number }>();
  const outcomes = new Map<string, Outcome | undefined>();
  const waiters = new Set<() => void>();

  const quorum = () => Math.floor(node.ids.length / 2) + 1;
  const lastZxid = () => log.at(-1)?.zxid ?? snapshot.zxid;
  const after = (zxid: number) => log.filter((txn) => txn.zxid > zxid);
  const summary = (): Summary => ({ currentEpoch, zxid: lastZxid() });
  const saveEpochs = () => wal?.append([{ acceptedEpoch, currentEpoch }]);
  const wake = () => waiters.forEach((check) => check());

  /** Waits for a condition, and returns whether it was met in time. */
  async function until(isMet: () => boolean, ms = TIMEOUT): Promise<boolean> {
    if (isMet()) return true;
    const { promise, resolve } = Promise.withResolvers<void>();
    const check = () => isMet() && resolve();
    waiters.add(check);
    await Promise.race([promise, node.sleep(ms)]);
    waiters.delete(check);
    return isMet();
  }

  /** Repeats an idempotent call until one attempt is answered or times out. */
  async function ask<T extends object>(call: () => Promise<T>): Promise<T> {
    const attempts: Promise<T>[] = [];
    for (;;) {
      attempts.push(call());
      const reply = await Promise.race([...attempts, node.sleep(3 * TICK)]);
      if (reply) return reply;
    }
  }

  /** Changes the history in memory. */
  function load({ snap, trunc, txns }: Change): void {
    if (snap) {
      snapshot = snap;
      log = [];
      if (bug !== "zk-2418") logStart = snap.zxid;
      if (snap.zxid > committed) {
        tree = { ...snap.tree };
        committed = snap.zxid;
      }
    }
    if (trunc !== undefined) log = log.filter((txn) => txn.zxid <= trunc);
    log.push(...txns);
  }

  /** Changes the history in memory and on disk, without syncing. */
  function store(change: Change): void {
    load(change);
    if (change.snap) truncatedSinceSnapshot = false;
    if (bug !== "zk-1489" || !truncatedSinceSnapshot) wal?.append([change]);
    if (change.trunc !== undefined) truncatedSinceSnapshot = true;
  }

  /** Moves the oldest transactions of the log into the snapshot. */
  function compact(count: number): void {
    if (count === 0) return;
    const snap = { zxid: log[count - 1].zxid, tree: { ...snapshot.tree } };
    for (const txn of log.slice(0, count)) execute(snap.tree, txn);
    store({ snap, txns: log.slice(count) });
    logStart = snap.zxid;
  }

  function commitThrough(zxid: number): void {
    for (const txn of after(committed)) {
      if (txn.zxid > zxid) break;
      const outcome = execute(tree, txn);
      if (outcomes.has(txn.id)) outcomes.set(txn.id, outcome);
    }
    committed = Math.max(committed, zxid);
    const applied = log.length - after(committed).length;
    if (applied >= 2 * snapCount) compact(applied - snapCount);
    wake();
  }

  // Election.

  function announce(): void {
    const body = notification({ ...summary(), leads: !!leadership });
    for (const peer of node.peers) node.send(peer, body);
  }

  node.on(notification, (vote, { src }) => {
    votes.set(src, { ...vote, at: node.now() });
  });

  /** Finds a leader, which is this server if it is the best of a quorum. */
  async function elect(): Promise<string> {
    votes.clear();
    for (let ticks = 0;; ticks++) {
      announce();
      await node.sleep(TICK);
      const recent = [...votes].filter(([, { at }]) =>
        node.now() - at < 3 * TICK
      );
      const active = recent.find(([, vote]) => vote.leads);
      if (active) return active[0];
      const isBest = recent.every(([id, vote]) =>
        (compare(summary(), vote) || (node.id < id ? 1 : -1)) > 0
      );
      if (ticks > 0 && isBest && recent.length + 1 >= quorum()) return node.id;
    }
  }

  // The leader.

  function leading(epoch?: number): Leadership {
    if (!leadership || (epoch !== undefined && epoch !== leadership.epoch)) {
      throw unavailable("not the leader of this epoch");
    }
    return leadership;
  }

  function resign(): never {
    leader = leadership = undefined;
    wake();
    throw unavailable("a follower is ahead of the leader");
  }

  /** Waits for a condition, and throws after a timeout or a change of role. */
  async function reach(own: Leadership, isMet: () => boolean): Promise<void> {
    wake();
    const inTime = await until(() => leadership !== own || isMet());
    if (!inTime || leadership !== own) throw unavailable("no quorum");
  }

  /** The highest value that a quorum has reached, or -1. */
  function agreed(own: Leadership, field: "zxid" | "round" | "at"): number {
    const values = [...own.acks.values()].map((entry) => entry[field]);
    return values.sort((a, b) => b - a)[quorum() - 1] ?? -1;
  }

  function countAck(
    own: Leadership,
    id: string,
    zxid: number,
    round = 0,
  ): void {
    if (leadership !== own) return;
    const old = own.acks.get(id);
    own.acks.set(id, {
      zxid: Math.max(zxid, old?.zxid ?? 0),
      round: id === node.id ? Infinity : Math.max(round, old?.round ?? 0),
      at: id === node.id ? Infinity : node.now(),
    });
    commitThrough(agreed(own, "zxid"));
  }

  async function lead(): Promise<void> {
    const own: Leadership = leadership = {
      phase: "discovery",
      epoch: 0,
      round: 0,
      acceptedEpochs: new Map([[node.id, acceptedEpoch]]),
      promises: new Set([node.id]),
      acks: new Map(),
      proposed: new Set(),
    };
    if (bug === "zk-1558") compact(log.length);
    announce();
    await reach(own, () => own.acceptedEpochs.size >= quorum());
    acceptedEpoch = Math.max(...own.acceptedEpochs.values()) + 1;
    saveEpochs();
    await wal?.sync();
    own.epoch = acceptedEpoch;
    await reach(own, () => own.promises.size >= quorum());
    currentEpoch = own.epoch;
    saveEpochs();
    await wal?.sync();
    own.phase = "synchronization";
    countAck(own, node.id, lastZxid());
    await reach(own, () => own.acks.size >= quorum());
    own.phase = "broadcast";
    leader = node.id;
    wake();
    while (leadership === own && node.now() - agreed(own, "at") < TIMEOUT) {
      await node.sleep(TICK);
    }
  }

  /** Chooses how to synchronize a follower whose history ends at `zxid`. */
  function changeFor(zxid: number): Change {
    if (zxid < logStart) {
      const snap = { zxid: committed, tree: { ...tree } };
      return { snap, txns: after(committed) };
    }
    const shared = log.findLast((txn) => txn.zxid <= zxid) ?? snapshot;
    const diverges = zxid > (bug === "zk-1154" ? lastZxid() : shared.zxid);
    const txns = after(zxid);
    return diverges ? { trunc: shared.zxid, txns } : { txns };
  }

  node.on(followerInfo, async ({ accepted }, { src }) => {
    const own = leading();
    own.acceptedEpochs.set(src, accepted);
    await reach(own, () => own.epoch > 0);
    if (accepted > own.epoch) resign();
    return { type: "follower_info_ok", epoch: own.epoch };
  });

  node.on(ackEpoch, async (follower, { src }) => {
    const own = leading(follower.epoch);
    if (own.phase === "discovery" && compare(follower, summary()) > 0) resign();
    if (follower.isNew) own.promises.add(src);
    await reach(own, () => own.phase !== "discovery");
    return { type: "ack_epoch_ok", change: changeFor(follower.zxid) };
  });

  node.on(newLeader, ({ epoch }) => {
    leading(epoch);
    return { type: "new_leader_ok" };
  });

  // A follower's first ack acknowledges NEWLEADER, and its reply is UPTODATE.
  node.on(ack, async ({ epoch, zxid, commit, round }, { src }) => {
    const own = leading(epoch);
    countAck(own, src, zxid, round);
    await reach(own, () => own.phase === "broadcast");
    const hasNews = () =>
      after(zxid).length > 0 || committed > commit || own.round > round;
    await until(hasNews, 2 * TICK);
    leading(epoch);
    if (zxid < logStart) throw unavailable("too far behind");
    return {
      type: "ack_ok",
      txns: after(zxid),
      commit: committed,
      round: own.round,
    };
  });

  async function propose(epoch: number, update: Update): Promise<void> {
    const own = leadership;
    if (own?.epoch !== epoch || own.proposed.has(update.id)) return;
    own.proposed.add(update.id);
    const zxid = epoch * EPOCH_SIZE + own.proposed.size;
    store({ txns: [{ ...update, zxid }] });
    wake();
    await wal?.sync();
    countAck(own, node.id, zxid);
  }

  /** Returns the last committed zxid once a quorum confirms the leader. */
  async function confirm(epoch: number): Promise<number> {
    const own = leading(epoch);
    if (bug === "local-sync") return committed;
    const round = ++own.round;
    await reach(own, () => agreed(own, "round") >= round);
    return committed;
  }

  node.on(forward, ({ epoch, update }) => propose(epoch, update as Update));
  node.on(
    sync,
    async ({ epoch }) => ({ type: "sync_ok", commit: await confirm(epoch) }),
  );

  // The follower.

  async function follow(id: string): Promise<void> {
    const info = followerInfo({ accepted: acceptedEpoch });
    const { epoch } = await ask(() => node.rpc(id, info));
    const promise = ackEpoch({
      ...summary(),
      epoch,
      isNew: epoch > acceptedEpoch,
    });
    acceptedEpoch = epoch;
    saveEpochs();
    await wal?.sync();

    const change = (await ask(() => node.rpc(id, promise))).change as Change;
    if (bug === "zk-3642" && change.snap) load(change);
    await ask(() => node.rpc(id, newLeader({ epoch })));
    currentEpoch = epoch;
    if (bug === "zk-4643") {
      saveEpochs();
      await wal?.sync();
    }
    store(change);
    saveEpochs();
    const isDiff = !change.snap && change.trunc === undefined;
    if (bug !== "zk-3911" || !isDiff) await wal?.sync();

    for (let round = -1;;) {
      const body = ack({ epoch, zxid: lastZxid(), commit: committed, round });
      const reply = await ask(() => node.rpc(id, body));
      leader = id;
      round = reply.round;
      if (reply.txns.length > 0) {
        store({ txns: reply.txns as Txn[] });
        await wal?.sync();
      }
      commitThrough(reply.commit);
    }
  }

  node.onInit(async () => {
    if (disk) {
      const file = { file: "log", owner: node.id, version: 1 };
      wal = new DiskLog(disk, { ...file, record: json });
      for (const record of (await wal.open()).records as LogRecord[]) {
        if ("txns" in record) load(record);
        else ({ acceptedEpoch, currentEpoch } = record);
      }
      logStart = snapshot.zxid;
    }
    if (bug === "zk-335") {
      acceptedEpoch = currentEpoch = Math.floor(lastZxid() / EPOCH_SIZE);
    }
    (async () => {
      for (;;) {
        const id = await elect();
        await (id === node.id ? lead() : follow(id)).catch(ignoreRpcError);
        leader = leadership = undefined;
        wake();
      }
    })();
  });

  node.every(TICK, () => {
    if (leadership) announce();
  });

  // Clients.

  /** Broadcasts an update, and waits until this server has applied it. */
  async function submit(fields: Omit<Update, "id">): Promise<void> {
    if (!leader) throw unavailable("no leader");
    const id = `${node.id}/${node.incarnation}/${requestCount++}`;
    const update = { ...fields, id };
    outcomes.set(id, undefined);
    if (leader === node.id) await propose(currentEpoch, update);
    else node.send(leader, forward({ epoch: currentEpoch, update }));
    await until(() => outcomes.get(id) !== undefined);
    const outcome = outcomes.get(id) ?? "timeout";
    outcomes.delete(id);
    if (outcome !== "ok") throw new RpcError(ErrorCode[outcome], outcome);
  }

  node.serve("lin-kv", {
    async read({ key }) {
      if (!leader) throw unavailable("no leader");
      const zxid = leader === node.id
        ? await confirm(currentEpoch)
        : (await node.rpc(leader, sync({ epoch: currentEpoch }))).commit;
      if (!await until(() => committed >= zxid)) throw unavailable("lagging");
      const value = tree[canonicalJson(key)];
      if (value !== undefined) return { type: "read_ok", value };
      throw new RpcError(ErrorCode.keyDoesNotExist, "no such key");
    },
    async write({ key, value }) {
      await submit({ key: canonicalJson(key), to: value });
      return { type: "write_ok" };
    },
    async cas({ key, from, to }) {
      await submit({ key: canonicalJson(key), from, to });
      return { type: "cas_ok" };
    },
  });
}

if (import.meta.main) await run(server);
