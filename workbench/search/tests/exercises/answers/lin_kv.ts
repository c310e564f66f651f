/**
 * Correct and wrong answers to the exercise on a linearizable store.
 *
 * @module
 */
import {
  array,
  boolean,
  ErrorCode,
  integer,
  isCode,
  json,
  message,
  type Node,
  object,
  type Of,
  optional,
  type Program,
  type RequestOf,
  RpcError,
  string,
} from "@glomers/maelstrom";
import { createLock } from "./steps.ts";

const command = object({
  type: string,
  key: json,
  from: json,
  to: json,
});
type Command = Of<typeof command>;

/** A key's value after a command, or null, and the command's error code. */
const outcome = object({ value: json, error: optional(integer) });
type CommandResult = Of<typeof outcome>;

type RegisterMistake =
  | "treat 0 as missing"
  | "read a missing key as 0"
  | "report a missing key as a mismatch"
  | "report a mismatch as a missing key"
  | "create a missing key in cas"
  | "cas without comparing"
  | "cas without storing"
  | "store the value of a failed cas"
  | "never overwrite a key";

/** Applies a command to a key's value, which is null if the key is missing. */
function apply(
  value: unknown,
  { type, from, to }: Command,
  mistake?: RegisterMistake,
): CommandResult {
  const { keyDoesNotExist: missing, preconditionFailed: mismatch } = ErrorCode;
  if (type === "write") {
    return { value: mistake === "never overwrite a key" ? value ?? to : to };
  }
  if (value === null || mistake === "treat 0 as missing" && value === 0) {
    if (type === "read" && mistake === "read a missing key as 0") {
      return { value: 0 };
    }
    if (type === "cas" && mistake === "create a missing key in cas") {
      return { value: to };
    }
    const isMismatch = type === "cas" &&
      mistake === "report a missing key as a mismatch";
    return { value, error: isMismatch ? mismatch : missing };
  }
  if (type === "read") return { value };
  if (value === from || mistake === "cas without comparing") {
    return { value: mistake === "cas without storing" ? value : to };
  }
  return {
    value: mistake === "store the value of a failed cas" ? to : value,
    error: mistake === "report a mismatch as a missing key"
      ? missing
      : mismatch,
  };
}

function serve(
  node: Node,
  execute: (command: Command) => Promise<CommandResult>,
): void {
  async function submit(command: Command): Promise<unknown> {
    const { value, error } = await execute(command);
    if (error !== undefined) {
      throw new RpcError(error, `the ${command.type} failed`);
    }
    return value;
  }
  node.serve("lin-kv", {
    read: async ({ key }) => ({
      type: "read_ok",
      value: await submit({ type: "read", key, from: null, to: null }),
    }),
    async write({ key, value }) {
      await submit({ type: "write", key, from: null, to: value });
      return { type: "write_ok" };
    },
    async cas({ key, from, to }) {
      await submit({ type: "cas", key, from, to });
      return { type: "cas_ok" };
    },
  });
}

type MapMistake =
  | "wait between comparing and setting"
  | "acknowledge a write before storing it"
  | "one value for all keys"
  | "reply with error 11 after a write";

/** Keeps the values in the node's own map, and holds a lock while it waits. */
export const localMap = (mistake?: MapMistake): Program => (node) => {
  const values = new Map<unknown, unknown>();
  const withLock = createLock();

  async function execute(command: Command): Promise<CommandResult> {
    const key = mistake === "one value for all keys" ? 0 : command.key;
    const result = apply(values.get(key) ?? null, command);
    if (command.type === "read" || result.error !== undefined) return result;
    if (command.type === "cas") await node.sleep(5);
    else if (mistake === "acknowledge a write before storing it") {
      node.after(20, () => void values.set(key, result.value));
      return result;
    }
    values.set(key, result.value);
    const isRejected = mistake === "reply with error 11 after a write" &&
      node.random() < 0.1;
    return isRejected
      ? { ...result, error: ErrorCode.temporarilyUnavailable }
      : result;
  }

  serve(
    node,
    (command) =>
      mistake === "wait between comparing and setting"
        ? execute(command)
        : withLock(() => execute(command)),
  );
};

/** Leaves the replication to Maelstrom's service, which stage 7b forbids. */
export const forwardToService: Program = (node) => {
  serve(node, async ({ type, key, from, to }) => {
    const fields = type === "cas"
      ? { from, to }
      : type === "write"
      ? { value: to }
      : {};
    const { value } = await node.rpc("lin-kv", { type, key, ...fields });
    return { value };
  });
};

const majority = (node: Node): number => Math.floor(node.ids.length / 2) + 1;

const unavailable = (reason: string): RpcError =>
  new RpcError(ErrorCode.temporarilyUnavailable, reason);

/** The highest ballots that a node has promised and accepted for a key. */
const register = object({ promised: integer, accepted: integer, value: json });
type Register = Of<typeof register>;
/** A prepare request, or a request to accept `value`. */
const propose = message("propose", {
  key: json,
  ballot: integer,
  isAccept: boolean,
  value: json,
}, { register });

/** Runs both phases of Paxos for each request, without a leader or a log. */
export const paxosPerKey = (mistake?: RegisterMistake): Program => (node) => {
  const registers = new Map<unknown, Register>();
  const withLock = createLock();
  let highest = 0;

  node.on(propose, ({ key, ballot, isAccept, value }) => {
    let register = registers.get(key) ??
      { promised: 0, accepted: 0, value: null };
    if (ballot >= register.promised) {
      register = isAccept
        ? { promised: ballot, accepted: ballot, value }
        : { ...register, promised: ballot };
    }
    registers.set(key, register);
    highest = Math.max(highest, ballot);
    return { type: "propose_ok", register };
  });

  /** Returns the registers of the first majority that agrees, if there is one. */
  function askMajority(
    request: RequestOf<typeof propose>,
  ): Promise<Register[] | undefined> {
    return new Promise((resolve) => {
      const agreed: Register[] = [];
      Promise.allSettled(node.ids.map(async (id) => {
        const { register } = await node.rpc(id, propose(request), {
          timeout: 200,
        });
        highest = Math.max(highest, register.promised);
        if (register.promised === request.ballot) agreed.push(register);
        if (agreed.length >= majority(node)) resolve(agreed);
      })).then(() => resolve(undefined));
    });
  }

  async function execute(command: Command): Promise<CommandResult> {
    const { key } = command;
    const { ids } = node;
    for (let attempt = 0; attempt < 2; attempt++) {
      const round = Math.floor(highest / ids.length) + 1;
      const ballot = highest = round * ids.length + ids.indexOf(node.id);
      const promises = await askMajority({
        key,
        ballot,
        isAccept: false,
        value: null,
      });
      if (promises === undefined) continue;
      const newest = promises.reduce((a, b) => a.accepted > b.accepted ? a : b);
      const result = apply(newest.value, command, mistake);
      if (
        await askMajority({ key, ballot, isAccept: true, value: result.value })
      ) {
        return result;
      }
      throw new RpcError(ErrorCode.timeout, "no majority accepted the value");
    }
    throw unavailable("no majority promised");
  }

  serve(node, (command) => withLock(() => execute(command)));
};

type RaftMistake =
  | "read from the leader's own log"
  | "read from a follower's own log"
  | "reply with error 11 after a timeout"
  | "forward a request again after a timeout"
  | "reject requests at followers"
  | "commit only on all nodes"
  | "wait eight seconds before an election"
  | "become leader without votes"
  | "vote for the longer log"
  | "accept entries from an old leader";

const entry = object({ term: integer, command });
type Entry = Of<typeof entry>;
const copyLog = message("copy_log", {
  term: integer,
  log: array(entry),
  commit: integer,
});
const copied = message("copied", { term: integer, length: integer });
const requestVote = message("request_vote", {
  term: integer,
  lastTerm: integer,
  length: integer,
});
const vote = message("vote", { term: integer, isGranted: boolean });
const forward = message("forward", { command }, { outcome });

/** Implements Raft, except that the leader always sends its whole log. */
export const raft = (mistake?: RaftMistake): Program => (node) => {
  let log: Entry[] = [];
  let commit = 0;
  let term = 0;
  let leader: string | undefined;
  let votedFor: string | undefined;
  let electionTime = 0;
  const votes = new Set<string>();
  /** The length of each follower's copy of this leader's log. */
  const lengths = new Map<string, number>();
  /** The callbacks of this term's requests, by the length that commits them. */
  const waiting = new Map<number, () => void>();
  const lastTerm = () => log.at(-1)?.term ?? 0;

  function postponeElection(): void {
    const isSlow = mistake === "wait eight seconds before an election" &&
      term > 0;
    electionTime = node.now() + (isSlow ? 8000 : 400) + 400 * node.random();
  }

  function observeTerm(seen: number): void {
    if (seen <= term) return;
    if (leader === node.id) postponeElection();
    term = seen;
    leader = votedFor = undefined;
    for (const state of [votes, lengths, waiting]) state.clear();
  }

  function countVote(voter: string): void {
    const needed = mistake === "become leader without votes"
      ? 1
      : majority(node);
    if (votes.add(voter).size >= needed) leader = node.id;
  }

  function startElection(): void {
    observeTerm(term + 1);
    postponeElection();
    countVote(votedFor = node.id);
    const request = requestVote({
      term,
      lastTerm: lastTerm(),
      length: log.length,
    });
    for (const peer of node.peers) node.send(peer, request);
  }

  function advanceCommit(): void {
    const needed = mistake === "commit only on all nodes"
      ? node.ids.length
      : majority(node);
    const length =
      [log.length, ...lengths.values()].sort((a, b) => b - a)[needed - 1];
    if (log[length - 1]?.term !== term) return;
    while (commit < length) waiting.get(++commit)?.();
  }

  function replicate(): void {
    for (const peer of node.peers) {
      node.send(peer, copyLog({ term, log, commit }));
    }
    advanceCommit();
  }

  /** Returns the outcome of a command that follows `length` entries. */
  function outcomeAfter(length: number, command: Command): CommandResult {
    let value: unknown = null;
    for (const { command: earlier } of log.slice(0, length)) {
      if (earlier.key === command.key) value = apply(value, earlier).value;
    }
    return apply(value, command);
  }

  function lead(command: Command): Promise<CommandResult> {
    return new Promise((resolve, reject) => {
      if (leader !== node.id) return reject(unavailable("not the leader"));
      if (
        command.type === "read" && mistake === "read from the leader's own log"
      ) {
        return resolve(outcomeAfter(commit, command));
      }
      const length = log.push({ term, command });
      waiting.set(length, () => resolve(outcomeAfter(length - 1, command)));
      node.after(
        1000,
        () => reject(new RpcError(ErrorCode.timeout, "not committed yet")),
      );
      replicate();
    });
  }

  async function submit(command: Command): Promise<CommandResult> {
    if (leader === node.id) return lead(command);
    if (
      command.type === "read" && mistake === "read from a follower's own log"
    ) {
      return outcomeAfter(commit, command);
    }
    if (leader === undefined || mistake === "reject requests at followers") {
      throw unavailable("not the leader");
    }
    return (await node.rpc(leader, forward({ command }), { timeout: 1000 }))
      .outcome;
  }

  node.onInit(() => {
    postponeElection();
    node.every(100, () => {
      if (leader === node.id) replicate();
      else if (node.now() > electionTime) startElection();
    });
  });
  node.on(requestVote, (request, { src }) => {
    observeTerm(request.term);
    const isUpToDate =
      request.lastTerm === lastTerm() || mistake === "vote for the longer log"
        ? request.length >= log.length
        : request.lastTerm > lastTerm();
    const isGranted = request.term === term && isUpToDate &&
      votedFor === undefined;
    if (isGranted) {
      votedFor = src;
      postponeElection();
    }
    node.send(src, vote({ term, isGranted }));
  });
  node.on(vote, (reply, { src }) => {
    observeTerm(reply.term);
    if (reply.term === term && reply.isGranted) countVote(src);
  });
  node.on(copyLog, (request, { src }) => {
    observeTerm(request.term);
    if (
      request.term < term && mistake !== "accept entries from an old leader"
    ) {
      return node.send(src, copied({ term, length: 0 }));
    }
    // A delayed message must not shorten the log of the same leader.
    if (leader !== src || request.log.length > log.length) {
      log = [...request.log];
    }
    leader = src;
    commit = Math.max(commit, request.commit);
    postponeElection();
    node.send(src, copied({ term: request.term, length: log.length }));
  });
  node.on(copied, (reply, { src }) => {
    observeTerm(reply.term);
    if (reply.term < term || leader !== node.id) return;
    lengths.set(src, reply.length);
    advanceCommit();
  });
  node.on(
    forward,
    async ({ command }) => ({
      type: "forward_ok",
      outcome: await lead(command),
    }),
  );
  serve(node, (command) =>
    submit(command).catch((error) => {
      if (!isCode(error, ErrorCode.timeout)) throw error;
      if (mistake === "forward a request again after a timeout") {
        return submit(command);
      }
      throw mistake === "reply with error 11 after a timeout"
        ? unavailable("timed out")
        : error;
    }));
};
