/**
 * Decides whether a system call that the tracer rejected explains a node's
 * failure. Many rejections are harmless probes, so a rejection stops counting
 * once the node has used a fallback or has served a client.
 *
 * @module
 */
import { type Body } from "@glomers/maelstrom";
import { syscallName } from "./linux/syscalls.ts";
import { type Thread } from "./thread.ts";

/** The error codes that report a fact about the data, and not a failure. */
const DATA_ERRORS: readonly unknown[] = [20, 21, 22, 30];

interface Rejection {
  readonly name: string;
  /** Checks whether a thread's current call replaces the rejected one. */
  readonly isFallback: (thread: Thread) => boolean;
}

/** The rejected calls of one node, in all of its incarnations. */
export class Rejections {
  /** The name of a rejected call that a failure of the node directly followed. */
  harmful: string | undefined;
  /** The name of a rejected call for which the node used no known fallback. */
  unreplaced: string | undefined;
  #pending: Rejection | undefined;

  /** The name of a rejected call from which the node has not recovered yet. */
  get pending(): string | undefined {
    return this.#pending?.name;
  }

  add(call: number, isFallback: Rejection["isFallback"]): void {
    this.#pending = { name: syscallName(call), isFallback };
  }

  noteCall(thread: Thread): void {
    if (this.#pending?.isFallback(thread)) this.#pending = undefined;
  }

  /** Records a reply to a client. */
  noteReply(body: Body | undefined): void {
    if (body?.type === "error" && !DATA_ERRORS.includes(body.code)) {
      this.noteFailure();
    } else this.settle();
  }

  /** Records that the node has exited, or has failed to serve a request. */
  noteFailure(): void {
    this.harmful ??= this.pending;
  }

  /** Stops attributing failures to the latest rejection. */
  settle(): void {
    this.unreplaced ??= this.pending;
    this.#pending = undefined;
  }
}
