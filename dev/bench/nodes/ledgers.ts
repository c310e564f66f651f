/**
 * A replicated log in the manner of Apache BookKeeper and Pulsar, for the
 * `txn-list-append` workload. The log is a chain of ledgers, whose metadata is
 * in lin-kv. Every node is a storage server (a bookie), and one node owns the
 * log. The owner writes each batch of transactions to an ensemble of bookies,
 * and executes it once an ack quorum has stored it. A new owner fences,
 * recovers and closes the last ledger before it opens the next one.
 *
 * With `--disk` and `--bug none`, the default, the program tolerates
 * `--nemesis partition,kill,pause` and lost or duplicated messages.
 *
 * @module
 */
import {
  type AppendOp,
  array,
  boolean,
  canonicalJson,
  DiskLog,
  ErrorCode,
  integer,
  isCode,
  json,
  message,
  type Node,
  type Reply,
  RpcError,
  run,
  string,
} from "../../../lib/maelstrom.ts";

const BUGS = [
  "none",
  // Recovery takes a bookie's silence to mean that it lacks the entry.
  // BOOKKEEPER-150, "Entry is lost when recovering a ledger with not enough
  // bookies".
  "silence-is-absence",
  // A bookie acknowledges an entry that only a periodic flush makes durable.
  // apache/bookkeeper#2706, "Running without journal proposal".
  "no-journal",
  // A bookie forgets its fences when it restarts.
  // BOOKKEEPER-500, "Fencing doesn't work when restarting bookies".
  "volatile-fence",
  // A pending entry moves to a new ledger although closing the old one failed.
  // apache/pulsar#7490, "Entry duplicated in pulsar when bookie failed and
  // zookeeper disconnected".
  "rewrite-pending",
  // After a version conflict, a writer's close overwrites the recovered end.
  // BOOKKEEPER-584, "Data loss when ledger metadata is overwritten".
  "close-overwrites",
  // An ensemble chosen between two adds is used before lin-kv has stored it.
  // apache/bookkeeper#1591, "Deferred failure handling can cause data loss".
  "deferred-change",
  // An acknowledgment from a replaced bookie counts toward the ack quorum.
  // apache/bookkeeper#4097 and #4194.
  "replaced-ack",
  // Recovery publishes a new ensemble before it has copied the entry there.
  // BOOKKEEPER-355, "Ledger recovery will mark ledger as closed with -1, in
  // case of slow bookie is added to ensemble during recovery add".
  "recovery-ensemble",
  // Only the read of the last-add-confirmed fences, and recovery reads do not.
  // apache/bookkeeper#2614, "Existing fencing not enough to prevent data loss".
  "unfenced-read",
] as const;

/** The bookies that store the entries from `first` up to the next fragment. */
type Fragment = { first: number; ensemble: string[] };
/** `end` is the number of entries, or null until the ledger is closed. */
type Ledger = { fragments: Fragment[]; end: number | null };
/** The record in lin-kv. A ledger's ID is its index in `ledgers`. */
type Metadata = {
  version: number;
  owner: string;
  incarnation: string;
  ledgers: Ledger[];
};
/** `lac` is the writer's last-add-confirmed when it created the entry. */
type Entry = { id: number; lac: number; txns: AppendOp[][] };
/** A record without an entry is a fence. */
type JournalRecord = { ledger: number; entry?: Entry };
type Replica = { fenced: boolean; lac: number; entries: Entry[] };
type Result = Reply<"txn-list-append", "txn">["txn"];
type Pending = { txn: AppendOp[] } & PromiseWithResolvers<Result>;

const add = message("add_entry", {
  ledger: integer,
  entry: json,
  recovery: boolean,
}, { stored: boolean });
const readLac = message("read_lac", { ledger: integer }, { lac: integer });
const readEntries = message("read_entries", {
  ledger: integer,
  from: integer,
  to: integer,
  fencing: boolean,
}, { entries: array(json) });
const ping = message("ping", {}, { owning: boolean });
const forward = message("forward", {
  id: string,
  incarnation: string,
  txn: json,
}, { result: json });

const KEY = "ledgers";
const RPC = { timeout: 600 };
const OWNER_TIMEOUT = 1000;
const ADD_ATTEMPTS = 4;
const LEDGER_SIZE = 50;
const unavailable = (text: string) =>
  new RpcError(ErrorCode.temporarilyUnavailable, text);
const ignoreRpcError = (error: unknown) => {
  if (!(error instanceof RpcError)) throw error;
};

/** Collects replies until they suffice or all calls have ended. */
function gather<T>(
  calls: Promise<T>[],
  suffice: (replies: T[]) => boolean,
): Promise<T[]> {
  return new Promise((resolve, reject) => {
    const replies: T[] = [];
    const collect = (reply: T) => {
      replies.push(reply);
      if (suffice(replies)) resolve([...replies]);
    };
    Promise.all(calls.map((call) => call.then(collect, ignoreRpcError)))
      .then(() => resolve(replies), reject);
  });
}

export default function ledgers(node: Node): void {
  const bug = node.choice("bug", BUGS, "none");

  // The bookie.

  const disk = node.disk();
  let journal: DiskLog<unknown> | undefined;
  const loaded = Promise.withResolvers<void>();
  const replicas: Replica[] = [];
  const replica = (ledger: number): Replica =>
    replicas[ledger] ??= { fenced: false, lac: -1, entries: [] };

  function remember({ ledger, entry }: JournalRecord): void {
    const local = replica(ledger);
    if (entry) {
      local.entries[entry.id] = entry;
      local.lac = Math.max(local.lac, entry.lac);
    } else local.fenced = true;
  }

  async function fence(ledger: number): Promise<void> {
    if (!replica(ledger).fenced) {
      remember({ ledger });
      if (bug !== "volatile-fence") journal?.append([{ ledger }]);
    }
    await journal?.sync();
  }

  node.on(add, async ({ ledger, entry, recovery }) => {
    await loaded.promise;
    const stored = recovery || !replica(ledger).fenced;
    if (stored) {
      remember({ ledger, entry: entry as Entry });
      journal?.append([{ ledger, entry }]);
      if (bug !== "no-journal") await journal?.sync();
    }
    return { type: "add_entry_ok", stored };
  });

  node.on(readLac, async ({ ledger }) => {
    await loaded.promise;
    await fence(ledger);
    return { type: "read_lac_ok", lac: replica(ledger).lac };
  });

  node.on(readEntries, async ({ ledger, from, to, fencing }) => {
    await loaded.promise;
    if (fencing) await fence(ledger);
    const entries = replica(ledger).entries.slice(from, to).filter(Boolean);
    return { type: "read_entries_ok", entries };
  });

  // The ledger client.

  let meta: Metadata = { version: 0, owner: "", incarnation: "", ledgers: [] };
  /** The time at which each bookie last failed an add, until it answers one. */
  const failedAt = new Map<string, number>();
  const ensembleSize = () => Math.min(3, node.ids.length);
  const ackQuorum = () => Math.floor(ensembleSize() / 2) + 1;
  /** The number of bookies that intersects every ack quorum. */
  const coverage = () => ensembleSize() - ackQuorum() + 1;
  const lastId = () => meta.ledgers.length - 1;
  const distance = (from: string, to: string) =>
    (node.ids.indexOf(to) - node.ids.indexOf(from) + node.ids.length) %
    node.ids.length;

  /** Changes the metadata. The node gives up ownership if this fails. */
  async function update(change: Partial<Metadata>): Promise<void> {
    const previous = meta;
    meta = { ...meta, ...change, version: meta.version + 1 };
    await node.linKv.cas(KEY, previous, meta, { create: true });
  }
  const publish = (ledger: Ledger) =>
    update({ ledgers: meta.ledgers.with(-1, structuredClone(ledger)) });

  /** Chooses the bookies that have gone longest without a failure. */
  function place(): string[] {
    const failure = (id: string) => failedAt.get(id) ?? -1;
    return node.ids.toSorted((a, b) =>
      failure(a) - failure(b) || distance(node.id, a) - distance(node.id, b)
    ).slice(0, ensembleSize());
  }

  /** Starts a fragment at `first` if a failed bookie can be replaced. */
  function replaceFailed(ledger: Ledger, first: number): boolean {
    const current = ledger.fragments.at(-1)!.ensemble;
    if (!current.some((id) => failedAt.has(id))) return false;
    const ensemble = place();
    if (ensemble.every((id) => current.includes(id))) return false;
    const earlier = ledger.fragments.filter((old) => old.first < first);
    ledger.fragments = [...earlier, { first, ensemble }];
    return true;
  }

  /** Writes to the last ledger, and returns whether an ack quorum answered. */
  async function write(
    ledger: Ledger,
    entry: Entry,
    recovery: boolean,
  ): Promise<boolean> {
    const request = add({ ledger: lastId(), entry, recovery });
    const acks = new Set<string>();
    let fenced = false;
    const ensemble = () => ledger.fragments.at(-1)!.ensemble;
    const confirmed = () =>
      [...acks].filter((id) =>
        bug === "replaced-ack" || ensemble().includes(id)
      ).length >= ackQuorum();

    async function send(id: string): Promise<void> {
      // A reply still counts after the bookie has been marked as failed.
      const reply = node.rpc(id, request, { timeout: 3 * RPC.timeout })
        .then(({ stored }) => {
          failedAt.delete(id);
          if (stored) acks.add(id);
          else fenced = true;
        }, ignoreRpcError);
      await Promise.race([reply, node.sleep(RPC.timeout)]);
      if (!acks.has(id) && !fenced) failedAt.set(id, node.now());
    }

    for (let attempt = 0; attempt < ADD_ATTEMPTS; attempt++) {
      if (replaceFailed(ledger, entry.id)) {
        if (recovery) {
          if (bug === "recovery-ensemble") await publish(ledger);
        } else if (bug === "deferred-change" && attempt === 0) {
          publish(ledger).catch(() => owning = false);
        } else await publish(ledger);
      }
      if (confirmed()) return true;
      const missing = ensemble().filter((id) => !acks.has(id));
      await gather(missing.map(send), () => fenced || confirmed());
      if (fenced) throw unavailable("the ledger is fenced");
      if (confirmed()) return true;
    }
    return false;
  }

  /** Fences the last ledger, replicates its unconfirmed tail and closes it. */
  async function recover(): Promise<void> {
    const ledger = lastId();
    const draft = structuredClone(meta.ledgers[ledger]);
    const { first, ensemble } = draft.fragments.at(-1)!;
    const covers = (replies: unknown[]) => replies.length >= coverage();
    const lacs = await gather(
      ensemble.map((id) => node.rpc(id, readLac({ ledger }), RPC)),
      covers,
    );
    if (!covers(lacs)) throw unavailable("too few bookies are fenced");
    const fencing = bug !== "unfenced-read";
    let end = Math.max(first, ...lacs.map(({ lac }) => lac + 1));
    for (;; end++) {
      const request = readEntries({ ledger, from: end, to: end + 1, fencing });
      const replies = await gather(
        ensemble.map((id) => node.rpc(id, request, RPC)),
        (all) => covers(all) || all.some(({ entries }) => entries.length > 0),
      );
      const [entry] = replies.flatMap(({ entries }) => entries as Entry[]);
      if (!entry) {
        if (covers(replies) || bug === "silence-is-absence") break;
        throw unavailable("the end of the ledger is unknown");
      }
      if (!await write(draft, entry, true)) throw unavailable("no ack quorum");
    }
    await publish({ ...draft, end });
  }

  /** The entries that this node has read or written, by ledger and ID. */
  const cache: Entry[][] = [];

  /** Reads all entries of a closed ledger. */
  async function readLedger(ledger: number): Promise<Entry[]> {
    const { fragments, end } = meta.ledgers[ledger];
    const known = cache[ledger] ??= [];
    await Promise.all(fragments.map(async ({ first: from, ensemble }, i) => {
      const to = fragments[i + 1]?.first ?? end!;
      const complete = () =>
        known.slice(from, to).filter(Boolean).length >= to - from;
      if (complete()) return;
      const request = readEntries({ ledger, from, to, fencing: false });
      const calls = ensemble.map(async (id) => {
        const { entries } = await node.rpc(id, request, RPC);
        for (const entry of entries as Entry[]) known[entry.id] = entry;
      });
      await gather(calls, complete);
      if (!complete()) throw unavailable("a fragment is unreadable");
    }));
    return known.slice(0, end!);
  }

  // The owner.

  let owning = false;
  /** The time of the last sign of life from the owner. */
  let heard = 0;
  const lists = new Map<string, unknown[]>();
  const queue: Pending[] = [];
  /** The transactions of the entry that is being written. */
  let batch: Pending[] = [];
  let wake = () => {};

  function execute(txn: AppendOp[]): Result {
    return txn.map(([op, key, value]) => {
      const list = lists.get(canonicalJson(key));
      if (op === "r") return ["r", key, list ?? null];
      lists.set(canonicalJson(key), [...list ?? [], value]);
      return ["append", key, value];
    });
  }

  /** Opens a ledger, writes until it is full or an add fails, and closes it. */
  async function fillLedger(): Promise<void> {
    const fragments = [{ first: 0, ensemble: place() }];
    const ledger: Ledger = { fragments, end: null };
    await update({ ledgers: [...meta.ledgers, structuredClone(ledger)] });
    const id = lastId();
    const written: Entry[] = cache[id] = [];
    while (written.length < LEDGER_SIZE) {
      if (queue.length === 0) await new Promise<void>((done) => wake = done);
      if (!owning) return;
      batch = queue.splice(0);
      const txns = batch.map(({ txn }) => txn);
      const entry = { id: written.length, lac: written.length - 1, txns };
      if (!await write(ledger, entry, false)) break;
      written.push(entry);
      for (const { txn, resolve } of batch.splice(0)) resolve(execute(txn));
    }
    ledger.end = written.length;
    if (bug === "rewrite-pending") queue.unshift(...batch.splice(0));
    try {
      await publish(ledger);
    } catch (error) {
      const conflict = isCode(error, ErrorCode.preconditionFailed);
      if (conflict && bug === "close-overwrites") {
        meta = await node.linKv.read(KEY) as Metadata;
        await update({ ledgers: meta.ledgers.with(id, ledger) });
      }
      throw error;
    }
    // The close excluded the unconfirmed entry, so it can be written again.
    queue.unshift(...batch.splice(0));
  }

  /** Takes over the log and serves it until an operation fails. */
  async function own(): Promise<void> {
    owning = true;
    try {
      await update({ owner: node.id, incarnation: node.incarnation });
      if (meta.ledgers.at(-1)?.end === null) await recover();
      const log = await Promise.all(meta.ledgers.map((_, i) => readLedger(i)));
      lists.clear();
      for (const { txns } of log.flat()) txns.forEach(execute);
      while (owning) await fillLedger();
    } finally {
      owning = false;
      heard = node.now();
      for (const { reject } of batch.splice(0)) {
        reject(new RpcError(ErrorCode.crash, "ownership was lost"));
      }
    }
  }

  /** Watches the owner, and takes over if it is silent. */
  async function watch(): Promise<void> {
    const previous = meta.owner;
    const initial = { ...meta, version: 0, owner: node.ids[0] };
    meta = await node.linKv.readOr(KEY, initial) as Metadata;
    if (meta.owner !== previous) heard = node.now();
    if (meta.owner !== node.id) {
      for (const { txn, resolve, reject } of queue.splice(0)) {
        sendToOwner(txn).then(resolve, reject);
      }
      node.rpc(meta.owner, ping()).then((reply) => {
        if (reply.owning) heard = node.now();
      }, ignoreRpcError);
      const patience = OWNER_TIMEOUT * (1 + distance(meta.owner, node.id)) / 2;
      if (node.now() - heard < patience) return;
    }
    const suffice = (replies: unknown[]) => replies.length >= ackQuorum();
    const pings = node.ids.map((id) => node.rpc(id, ping(), RPC));
    if (suffice(await gather(pings, suffice))) await own();
  }

  function submit(txn: AppendOp[]): Promise<Result> {
    if (!owning) return Promise.reject(unavailable("not the owner"));
    const pending = { txn, ...Promise.withResolvers<Result>() };
    queue.push(pending);
    wake();
    return pending.promise;
  }

  let sent = 0;
  /** The outcome of each forwarded request, which its duplicates share. */
  const outcomes = new Map<string, Promise<Result>>();

  async function sendToOwner(txn: AppendOp[]): Promise<Result> {
    const { owner, incarnation } = meta;
    if (incarnation === "" || owner === node.id) throw unavailable("no owner");
    const id = `${node.id}/${node.incarnation}/${sent++}`;
    const request = forward({ id, incarnation, txn });
    return (await node.rpc(owner, request, { timeout: 1500 })).result as Result;
  }

  node.on(ping, () => ({ type: "ping_ok", owning }));

  node.on(forward, async ({ id, incarnation, txn }) => {
    if (incarnation !== node.incarnation) {
      throw new RpcError(ErrorCode.crash, "the owner has restarted");
    }
    if (!outcomes.has(id)) outcomes.set(id, submit(txn as AppendOp[]));
    return { type: "forward_ok", result: await outcomes.get(id)! };
  });

  node.serve("txn-list-append", {
    txn: async ({ txn }) => ({
      type: "txn_ok",
      txn: await (owning ? submit(txn) : sendToOwner(txn)),
    }),
  });

  node.onInit(async () => {
    if (disk) {
      const file = { file: "journal", owner: node.id, version: 1 };
      journal = new DiskLog(disk, { ...file, record: json });
      ((await journal.open()).records as JournalRecord[]).forEach(remember);
      await journal.sync();
    }
    loaded.resolve();
    if (bug === "no-journal") node.every(200, () => journal?.sync());
    (async () => {
      for (;;) {
        await watch().catch(ignoreRpcError);
        await node.sleep(200);
      }
    })();
  });
}

if (import.meta.main) await run(ledgers);
