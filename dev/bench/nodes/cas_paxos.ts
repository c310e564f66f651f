/**
 * CASPaxos (Rystsov, "CASPaxos: Replicated State Machines without logs", 2018)
 * for the `lin-kv` workload, as a benchmark for the fuzzer. There is no leader.
 * Any node reads a key from a majority, and writes the result to a majority.
 *
 * With `--bug none`, the default, the program is linearizable under partitions,
 * pauses, loss and duplication. With `--disk`, it also tolerates kills.
 *
 * @module
 */
import {
  DiskLog,
  ErrorCode,
  integer,
  json,
  message,
  type Node,
  object,
  RpcError,
  run,
  string,
} from "../../../lib/maelstrom.ts";

const BUGS = [
  "none",
  // A read returns the newest value without writing it to a majority.
  "no-write-back",
  // A compare-and-set that fails does not write the value that it has seen.
  "refuse-early",
  // Accepting a ballot does not promise to reject the lower ones.
  "accept-no-promise",
  // An acceptor replies before its promise is durable.
  "promise-unsynced",
  // A proposer prefers a value that two acceptors hold to a newer value.
  "popular-value",
  // A write that only a minority has accepted is reported as aborted.
  "minority-aborted",
] as const;

/** A value, or null for a missing key, and the ballot that has written it. */
interface Accepted {
  readonly ballot: number;
  readonly value: unknown;
}

/** An acceptor's state for one key. */
interface Register extends Accepted {
  readonly key: string;
  /** The lowest ballot that may still be accepted. */
  readonly promised: number;
}

const accepted = { ballot: integer, value: json };
const prepare = message("prepare", { key: string, ballot: integer }, accepted);
const accept = message("accept", { key: string, ...accepted }, {});
const record = object({ key: string, promised: integer, ...accepted });

/** Resolves with the first majority of replies, unless too many calls fail. */
function majorityOf<Reply>(calls: readonly Promise<Reply>[]): Promise<Reply[]> {
  const quorum = Math.floor(calls.length / 2) + 1;
  const replies: Reply[] = [];
  let failures = 0;
  return new Promise((resolve, reject) => {
    for (const call of calls) {
      call.then((reply) => {
        replies.push(reply);
        if (replies.length === quorum) resolve([...replies]);
      }, (error) => {
        if (++failures > calls.length - quorum) reject(error);
      });
    }
  });
}

/** Returns a handler that gives a failed call another error code. */
function failWith(code: number): (error: unknown) => never {
  return (error) => {
    throw error instanceof RpcError ? new RpcError(code, error.message) : error;
  };
}

export default function casPaxos(node: Node): void {
  const bug = node.choice("bug", BUGS, "none");
  const disk = node.disk();
  const registers = new Map<string, Register>();
  let wal: DiskLog<Register> | undefined;
  let isReady = false;
  let round = 0;

  node.onInit(async () => {
    if (disk) {
      wal = new DiskLog<Register>(disk, {
        file: "registers",
        owner: node.id,
        version: 1,
        record,
      });
      const { records } = await wal.open();
      for (const register of records) registers.set(register.key, register);
    }
    isReady = true;
  });

  function load(key: string): Register {
    if (!isReady) {
      throw new RpcError(ErrorCode.temporarilyUnavailable, "recovering");
    }
    return registers.get(key) ?? { key, promised: 0, ballot: 0, value: null };
  }

  function store(register: Register): void {
    registers.set(register.key, register);
    wal?.append([register]);
  }

  node.on(prepare, async ({ key, ballot }) => {
    const old = load(key);
    // A ballot is promised only once, so a restarted proposer cannot reuse it.
    if (ballot <= old.promised) throw new RpcError(ErrorCode.abort, "outbid");
    store({ ...old, promised: ballot });
    const synced = wal?.sync();
    if (bug !== "promise-unsynced") await synced;
    return { type: "prepare_ok", ballot: old.ballot, value: old.value };
  });

  node.on(accept, async ({ key, ballot, value }) => {
    const old = load(key);
    if (ballot < old.promised) throw new RpcError(ErrorCode.abort, "outbid");
    const promised = bug === "accept-no-promise" ? old.promised : ballot;
    store({ key, promised, ballot, value });
    await wal?.sync();
    return { type: "accept_ok" };
  });

  function nextBallot(key: string): number {
    const { length } = node.ids;
    round = Math.max(round, Math.floor(load(key).promised / length)) + 1;
    return round * length + node.ids.indexOf(node.id);
  }

  function currentValue(replies: readonly Accepted[]): unknown {
    const newestFirst = replies.toSorted((a, b) => b.ballot - a.ballot);
    const popular = bug === "popular-value"
      ? newestFirst.find(({ ballot }, i) =>
        ballot === newestFirst[i + 1]?.ballot
      )
      : undefined;
    return (popular ?? newestFirst[0]).value;
  }

  /**
   * Applies a change to a key, and returns the previous value.
   *
   * @param skipsUnchanged whether a value that stays the same is not written
   */
  async function propose(
    key: string,
    change: (value: unknown) => unknown,
    skipsUnchanged: boolean = false,
  ): Promise<unknown> {
    const ballot = nextBallot(key);
    const promises = await majorityOf(
      node.ids.map((id) => node.rpc(id, prepare({ key, ballot }))),
    ).catch(failWith(ErrorCode.abort));
    const previous = currentValue(promises);
    const value = change(previous);
    if (skipsUnchanged && value === previous) return previous;
    const code = bug === "minority-aborted" ? ErrorCode.abort : ErrorCode.crash;
    await majorityOf(
      node.ids.map((id) => node.rpc(id, accept({ key, ballot, value }))),
    ).catch(failWith(code));
    return previous;
  }

  node.serve("lin-kv", {
    async read({ key }) {
      const value = await propose(
        `${key}`,
        (value) => value,
        bug === "no-write-back",
      );
      if (value === null) {
        throw new RpcError(ErrorCode.keyDoesNotExist, "no such key");
      }
      return { type: "read_ok", value };
    },
    async write({ key, value }) {
      await propose(`${key}`, () => value);
      return { type: "write_ok" };
    },
    async cas({ key, from, to }) {
      const previous = await propose(
        `${key}`,
        (value) => value === from ? to : value,
        bug === "refuse-early",
      );
      if (previous === null) {
        throw new RpcError(ErrorCode.keyDoesNotExist, "no such key");
      }
      if (previous !== from) {
        throw new RpcError(ErrorCode.preconditionFailed, "another value");
      }
      return { type: "cas_ok" };
    },
  });
}

if (import.meta.main) await run(casPaxos);
