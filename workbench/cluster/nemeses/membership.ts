/**
 * A nemesis that removes nodes from the cluster's membership and adds them back
 * by sending requests to random nodes, as an operator would.
 *
 * The request types come from https://github.com/jepsen-io/maelstrom/pull/101.
 * As the reviewer of that pull request suggests, these requests are sent by a
 * nemesis rather than by a workload's clients, so that membership changes can
 * be combined with any workload.
 *
 * @module
 */
import { ErrorCode, isCode, RpcError } from "@glomers/maelstrom";
import { errorTitle } from "@glomers/checkers/run";
import { type Random } from "@glomers/common/random";
import { type RpcResult } from "../network/rpc_client.ts";
import { failure } from "../network/completion.ts";
import {
  type Ending,
  type FaultCycle,
  type FaultOperation,
  type Nemesis,
  type Tell,
  type Victim,
} from "./nemesis.ts";
import { majority } from "./kill_and_pause.ts";

/** The delay before retrying a failed `add_member`, in ms. */
const RETRY_DELAY = 250;

/** The delay before retrying a failed `remove_member`, in ms. */
const REMOVAL_RETRY_DELAY = 50;

/**
 * How long to wait before adding a node back after a removal with an
 * indeterminate outcome, in ms. This gives the removal time to take effect.
 */
const SETTLE_TIME = 1000;

type Change = "add_member" | "remove_member";

/**
 * Removes some nodes one at a time, and adds them all back when the fault ends.
 */
export const membership: Nemesis = (victim, random) =>
  new Membership(victim, random.fork("membership"));

/**
 * Like {@linkcode membership}, but retries until a first removal succeeds,
 * because many programs accept one only at their leader.
 */
export const persistentMembership: Nemesis = (victim, random) =>
  new Membership(victim, random.fork("membership"), true);

/**
 * Returns the number of nodes that must remain members. This is normally a
 * majority, but that rule would prevent any removal in a cluster of two nodes,
 * so such a cluster may shrink to one node.
 */
export function minMembers(nodeCount: number): number {
  return Math.max(1, Math.min(majority(nodeCount), nodeCount - 1));
}

/** Sends membership requests and tracks which nodes have to be added back. */
export class Membership implements FaultCycle {
  /**
   * Each node's membership status, as inferred from the replies to this
   * nemesis's requests. All nodes start as members.
   */
  readonly #view: Map<string, "in" | "out" | "perhaps">;
  /**
   * The nodes for which a `remove_member` request had an indeterminate outcome.
   * Such a request may be queued at a paused node and take effect after a later
   * `add_member` has been acknowledged. These nodes are therefore added again
   * at the end of every fault.
   */
  readonly #maybeRemoved = new Set<string>();
  /**
   * The random stream that picks the recipient of each request. The number of
   * requests depends on the replies, so using the main stream would let the
   * replies change the random choices of later faults.
   */
  readonly #targetRandom: Random;
  /** The minimum number of members. */
  readonly #minMembers: number;
  #requests = 0;
  #acknowledged = 0;
  /**
   * The ID of the current sequence of requests. A sequence stops when a newer
   * sequence starts.
   */
  #sequence = 0;
  #isWaiting = false;
  /** The sequence to start when the pending request completes. */
  #next: (() => void) | undefined;
  #isClosed = false;
  #hadTime = false;
  /**
   * A note for the verdict, set if a node does not support a membership
   * request.
   */
  #unsupported: string | undefined;
  /** The reason why the last request failed, if it did. */
  #failure: string | undefined;

  constructor(
    private readonly victim: Victim,
    private readonly random: Random,
    private mustRemove: boolean = false,
  ) {
    const { nodeIds } = victim;
    this.#targetRandom = random.fork("asked");
    this.#view = new Map(nodeIds.map((id) => [id, "in"]));
    this.#minMembers = minMembers(nodeIds.length);
  }

  begin(): FaultOperation | undefined {
    const { nodeIds } = this.victim;
    if (this.#unsupported !== undefined || nodeIds.length === 1) {
      return undefined;
    }
    const maxLeaving = 1 +
      this.random.integer(nodeIds.length - this.#minMembers);
    const members = this.random.shuffle(nodeIds)
      .filter((id) => this.#view.get(id) === "in");
    const leaving = members.slice(
      0,
      Math.max(0, Math.min(maxLeaving, members.length - this.#minMembers)),
    );
    if (leaving.length === 0) return undefined;
    return {
      f: "remove-members",
      value: leaving,
      apply: (record) =>
        this.#begin((sequence) => this.#remove(leaving, record, sequence)),
    };
  }

  end(): FaultOperation | undefined {
    const missing = this.#missing();
    // Stop retrying a removal, even if there is no node to add back.
    if (this.mustRemove && missing.length === 0) this.#sequence++;
    if (this.#unsupported !== undefined || missing.length === 0) {
      return undefined;
    }
    return {
      f: "add-members",
      value: missing,
      apply: (record) =>
        this.#begin((sequence) => {
          this.#failure = undefined;
          const restore = () =>
            this.#restore(this.#missing(), record, sequence);
          if (this.#maybeRemoved.size === 0) restore();
          else this.victim.after(SETTLE_TIME, restore);
        }),
    };
  }

  /**
   * Sends one request of a fault script, even if other requests are pending.
   * Concurrent requests may take effect in any order, so {@linkcode end} adds
   * back every node that a script has tried to remove.
   */
  request(change: Change, node: string, asked: string, record: Tell): void {
    if (change === "remove_member") this.#maybeRemoved.add(node);
    this.#send(change, node, asked, record, () => {});
  }

  /** Starts a new sequence of requests as soon as no request is pending. */
  #begin(start: (sequence: number) => void): void {
    const sequence = ++this.#sequence;
    if (this.#isWaiting) this.#next = () => start(sequence);
    else start(sequence);
  }

  close(hadTime: boolean): void {
    this.#isClosed = true;
    this.#hadTime ||= hadTime;
  }

  get notes(): readonly string[] {
    const did = "so --nemesis membership had no effect";
    const { nodeIds } = this.victim;
    if (nodeIds.length === 1) return [`${nodeIds[0]} is the only node, ${did}`];
    if (this.#unsupported !== undefined) {
      return [`${this.#unsupported}, ${did}`];
    }
    if (this.#failure === undefined) return [];
    if (this.#acknowledged === 0) {
      return [
        `No request of --nemesis membership was acknowledged ` +
        `(${this.#requests} sent). Last failure: ${this.#failure}`,
      ];
    }
    const missing = nodeIds.filter((id) => this.#view.get(id) !== "in");
    if (missing.length === 0 || !this.#hadTime) return [];
    return [
      "These nodes may not have rejoined before the final operations: " +
      `${missing.join(", ")}. Last failure: ${this.#failure}`,
    ];
  }

  /**
   * Returns the nodes that are not known to be members, and the nodes that a
   * delayed request could still remove.
   */
  #missing(): string[] {
    return this.victim.nodeIds.filter((id) =>
      this.#view.get(id) !== "in" || this.#maybeRemoved.has(id)
    );
  }

  #remove(nodes: readonly string[], record: Tell, sequence: number): void {
    const [node, ...others] = nodes;
    if (node === undefined) return;
    this.#ask("remove_member", node, record, sequence, (isDone) => {
      if (isDone) this.mustRemove = false;
      if (!this.mustRemove) return this.#remove(others, record, sequence);
      this.victim.after(
        REMOVAL_RETRY_DELAY,
        () => this.#remove(nodes, record, sequence),
      );
    });
  }

  /** Sends `add_member` requests until all of the nodes are members. */
  #restore(nodes: readonly string[], record: Tell, sequence: number): void {
    const [node, ...others] = nodes;
    if (node === undefined) return;
    this.#ask("add_member", node, record, sequence, (isDone) => {
      if (isDone) return this.#restore(others, record, sequence);
      const again = [...others, node];
      this.victim.after(
        RETRY_DELAY,
        () => this.#restore(again, record, sequence),
      );
    });
  }

  #ask(
    change: Change,
    node: string,
    record: Tell,
    sequence: number,
    next: (isDone: boolean) => void,
  ): void {
    const isOver = () =>
      this.#isClosed || this.#unsupported !== undefined ||
      this.#sequence !== sequence;
    if (isOver()) return;
    const asked = this.#targetRandom.pick(this.victim.nodeIds);
    this.#isWaiting = true;
    this.#send(change, node, asked, record, (isDone) => {
      this.#isWaiting = false;
      if (!isOver()) return next(isDone);
      const begin = this.#next;
      this.#next = undefined;
      begin?.();
    });
  }

  /** Sends a request, and records it and its outcome. */
  #send(
    change: Change,
    node: string,
    asked: string,
    record: Tell,
    completed: (isDone: boolean) => void,
  ): void {
    const before = this.#view.get(node) ?? "in";
    this.#view.set(node, "perhaps");
    this.#requests++;
    const f = change.replace("_", "-");
    record(f, { node, asked });
    this.victim.ask(asked, { type: change, node_id: node }, (result) => {
      if (this.#isClosed) return;
      const ending = endingOf(result, change);
      record(f, { node, asked }, ending);
      const isDone = ending.ended === "ok";
      if (isDone) {
        this.#acknowledged++;
        this.#failure = undefined;
        this.#view.set(node, change === "add_member" ? "in" : "out");
      } else {
        this.#failure = describeFailure(asked, change, result);
        if (ending.ended === "fail") this.#view.set(node, before);
        else if (change === "remove_member") this.#maybeRemoved.add(node);
        const isUnknown = result.error instanceof RpcError &&
          result.error.code === ErrorCode.notSupported;
        if (isUnknown && this.#acknowledged === 0) {
          this.#unsupported = `${asked} does not handle ${change}`;
        }
      }
      completed(isDone);
    });
  }
}

function endingOf(result: RpcResult, change: Change): Ending {
  if (result.error === undefined) {
    const { type } = result.body;
    if (type === `${change}_ok`) return { ended: "ok" };
    return { ended: "info", error: `answered ${type}` };
  }
  // A `notAMember` error means that the recipient rejected the request, so the
  // change definitely did not happen.
  const isDefinite = isCode(result.error, ErrorCode.notAMember);
  const { type, error } = failure(result, isDefinite);
  return { ended: type, error };
}

/** Describes the outcome of an unsuccessful request. */
function describeFailure(
  asked: string,
  change: Change,
  result: RpcResult,
): string {
  const { error } = result;
  if (error === undefined) {
    return `${asked} answered ${change} with ${result.body.type}`;
  }
  const isReply = error instanceof RpcError && error.code !== ErrorCode.timeout;
  return isReply
    ? `${asked} answered ${change} with ${errorTitle(error.code)}: ` +
      error.message
    : error.message;
}
