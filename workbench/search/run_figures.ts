/**
 * The latency, message cost and availability of a run.
 *
 * @module
 */
import { ErrorCode } from "@glomers/maelstrom";
import { type Op, pairs } from "@glomers/checkers/history";
import { type Simulation } from "@glomers/cluster/simulation";

/** The performance figures of a run. Times are in ms. */
export interface RunFigures {
  /**
   * The fraction of operations that succeeded. The `--availability` flag sets a
   * minimum for this fraction.
   */
  readonly ok: number;
  /**
   * The fraction of operations that succeeded or got an error about the data,
   * such as a missing key. Operations that send no request, such as client
   * crashes, are excluded.
   */
  readonly answered: number;
  /**
   * The number of messages per operation that were sent between servers (nodes
   * and services).
   */
  readonly messages: number;
  /** The latency of successful operations. Absent if none succeeded. */
  readonly latency?: TimeQuantiles;
  /**
   * The time from the write of a value until every subsequent read contains
   * that value. Absent if the workload does not measure this time.
   */
  readonly stable?: TimeQuantiles;
}

export interface TimeQuantiles {
  readonly median: number;
  readonly p99: number;
  readonly max: number;
}

/**
 * The error codes that report the state of the data, such as a missing key, and
 * do not indicate a failure of the node.
 */
const dataErrors: readonly unknown[] = [
  ErrorCode.keyDoesNotExist,
  ErrorCode.keyAlreadyExists,
  ErrorCode.preconditionFailed,
];

const isAnswer = (op: Op | undefined): boolean =>
  op?.type === "ok" ||
  Array.isArray(op?.error) && dataErrors.includes(op.error[0]);

/**
 * Checks whether an operation sent no request. The history records such
 * operations as indeterminate (`info`), but without an error.
 */
const sendsNoRequest = (op: Op | undefined): boolean =>
  op?.type === "info" && op.error === undefined;

function timesOf(
  quantiles: Readonly<Record<string, number>> | undefined,
): TimeQuantiles | undefined {
  if (quantiles?.["0.5"] === undefined) return undefined;
  const { "0.5": median, "0.99": p99, "1": max } = quantiles;
  return { median, p99, max };
}

/** Computes the figures of a run. */
export function figuresOfRun(
  { history, net, latencies, workload }: Pick<
    Simulation,
    "history" | "net" | "latencies" | "workload"
  >,
): RunFigures {
  const completions = pairs(history).map(({ complete }) => complete);
  const requests = completions.filter((completion) =>
    !sendsNoRequest(completion)
  );
  const fraction = (part: number, total: number) =>
    total === 0 ? 1 : part / total;
  return {
    ok: fraction(
      completions.filter((completion) => completion?.type === "ok").length,
      completions.length,
    ),
    answered: fraction(requests.filter(isAnswer).length, requests.length),
    messages: net.servers.msgsPerOp ?? 0,
    latency: timesOf(latencies),
    stable: timesOf(workload.stableLatencies),
  };
}
