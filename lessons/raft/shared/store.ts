/**
 * The key-value store that all steps of the Raft lesson share. It turns client
 * requests into commands, and computes their results from a log.
 *
 * @module
 */
import {
  type Awaitable,
  canonicalJson,
  either,
  ErrorCode,
  json,
  literal,
  message,
  natural,
  type Node,
  object,
  type Of,
  RpcError,
} from "../../../lib/maelstrom.ts";

/** A client's request, as it is stored in the log. */
const command = either(
  object({ type: literal("read"), key: json }),
  either(
    object({ type: literal("write"), key: json, value: json }),
    object({ type: literal("cas"), key: json, from: json, to: json }),
  ),
);
export type Command = Of<typeof command>;

/** A command and the term of the leader that appended it to the log. */
export const entry = object({ term: natural, command });
export type Entry = Of<typeof entry>;

const forward = message("forward", { command }, { value: json });

const isEqual = (a: unknown, b: unknown): boolean =>
  canonicalJson(a) === canonicalJson(b);

/**
 * Returns the result of the command at `index`, by replaying the commands
 * before it. The first entry has index 1.
 *
 * @throws {RpcError} if the command fails
 */
export function resultOf(log: readonly Entry[], index: number): unknown {
  const { command } = log[index - 1];
  if (command.type === "write") return null;

  let value: unknown;
  for (const { command: earlier } of log.slice(0, index - 1)) {
    if (!isEqual(earlier.key, command.key)) continue;
    if (earlier.type === "write") value = earlier.value;
    if (earlier.type === "cas" && value !== undefined) {
      if (isEqual(value, earlier.from)) value = earlier.to;
    }
  }

  if (value === undefined) {
    throw new RpcError(ErrorCode.keyDoesNotExist, "the key does not exist");
  }
  if (command.type === "cas" && !isEqual(value, command.from)) {
    throw new RpcError(ErrorCode.preconditionFailed, "the value differs");
  }
  return value;
}

/**
 * Serves lin-kv requests. The leader passes each command to `execute`, and the
 * other nodes forward their commands to the leader.
 */
export function serveClients(
  node: Node,
  leader: () => string | undefined,
  execute: (command: Command) => Awaitable<unknown>,
): void {
  async function submit(command: Command): Promise<unknown> {
    const dest = leader();
    if (dest === undefined) {
      throw new RpcError(ErrorCode.temporarilyUnavailable, "no known leader");
    }
    if (dest === node.id) return execute(command);
    const reply = await node.rpc(dest, forward({ command }));
    return reply.value;
  }

  node.on(forward, async ({ command }) => {
    if (leader() !== node.id) {
      throw new RpcError(ErrorCode.temporarilyUnavailable, "not the leader");
    }
    return { type: "forward_ok", value: await execute(command) };
  });

  node.serve("lin-kv", {
    async read({ key }) {
      return { type: "read_ok", value: await submit({ type: "read", key }) };
    },
    async write({ key, value }) {
      await submit({ type: "write", key, value });
      return { type: "write_ok" };
    },
    async cas({ key, from, to }) {
      await submit({ type: "cas", key, from, to });
      return { type: "cas_ok" };
    },
  });
}

/** The variables of a node that the lab draws. */
interface State {
  readonly log: readonly Entry[];
  readonly commit: number;
  readonly term: number;
  readonly leader: string | undefined;
  readonly votedFor?: string;
}

/** Lets the lab draw a node's log. This function does not affect the run. */
export function revealLog(node: Node, state: () => State): void {
  node.reveal("log", {
    get entries() {
      return state().log;
    },
    get commit() {
      return state().commit;
    },
    get term() {
      return state().term;
    },
    get role() {
      const { leader, votedFor } = state();
      if (leader === undefined && votedFor === node.id) return "candidate";
      return leader === node.id ? "leader" : "follower";
    },
  });
}
