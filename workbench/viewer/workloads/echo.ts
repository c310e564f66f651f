/**
 * Pairs the requests of the `echo` workload with their replies.
 *
 * @module
 */
import { sameJson } from "@glomers/common";
import { type Operation, type RunDocument } from "@glomers/analysis";

export interface Echo {
  /** The index of the operation in `run.operations`. */
  readonly operation: number;
  readonly node: string;
  readonly start: number;
  /** The latency in ms, or undefined if there was no successful reply. */
  readonly took?: number;
  readonly sent: unknown;
  /** The reply's `echo` field, or the whole reply if it has no such field. */
  readonly received?: unknown;
  /**
   * The outcome. `silent` means that the request received no successful reply.
   * `excused` means the same, except that the node was down or paused at the
   * time. `open` means that the run ended before a reply arrived.
   */
  readonly verdict: "right" | "wrong" | "silent" | "excused" | "open";
}

/** Returns the echo operations in the order in which they were sent. */
export function echoesOf(run: RunDocument): Echo[] {
  return run.operations.flatMap((operation, at): Echo[] => {
    const { f, node = "", start, end, value, result, type } = operation;
    if (f !== "echo") return [];
    const hasEcho = typeof result === "object" && result !== null &&
      "echo" in result;
    const isRight = hasEcho && sameJson(result.echo, value);
    return [{
      operation: at,
      node,
      start,
      sent: value,
      took: type === "ok" && end !== undefined ? end - start : undefined,
      received: hasEcho ? result.echo : result ?? undefined,
      verdict: type === "open"
        ? "open"
        : type === "ok"
        ? isRight ? "right" : "wrong"
        : wasDown(run, operation)
        ? "excused"
        : "silent",
    }];
  });
}

const wasDown = ({ faults, duration }: RunDocument, operation: Operation) =>
  faults.some(({ kind, nodes, start, end = Infinity }) =>
    (kind === "kill" || kind === "pause") &&
    nodes.includes(operation.node ?? "") &&
    start < (operation.end ?? duration) && operation.start < end
  );

const ranks: Readonly<Record<Echo["verdict"], number>> = {
  wrong: 0,
  silent: 1,
  open: 2,
  excused: 2,
  right: 3,
};

export const wrongFirst = (echoes: readonly Echo[]): Echo[] =>
  echoes.toSorted((a, b) => ranks[a.verdict] - ranks[b.verdict]);
