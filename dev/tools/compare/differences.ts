/**
 * Decides whether a candidate's answer is worse than those of earlier releases.
 *
 * @module
 */
import { type Log } from "./logs.ts";

/** The result of one `check`. */
export interface Answer {
  /** The verdict, or the reason for its absence. `stopped` refers to the cap. */
  readonly verdict:
    | "valid"
    | "invalid"
    | "unknown"
    | "refused"
    | "crashed"
    | "stopped";
  readonly output: string;
  /** The CPU time, which is infinite if the check did not finish. */
  readonly cpuMs: number;
}

/** A kind of log on which a right verdict was given up deliberately. */
export interface AcceptedLoss {
  readonly reason: string;
  applies(log: Log, candidate: Answer): boolean;
}

export interface Difference {
  readonly kind: "wrong" | "lost" | "accepted" | "stopped" | "slower";
  /** The reason for accepting a loss. */
  readonly reason?: string;
}

const MAX_GROWTH = 1.5;
/** The CPU time that compilation or garbage collection can add to any check. */
const NOISE_MS = 30;

/** Returns the worst thing about the candidate's answer, if there is any. */
export function differenceOf(
  log: Log,
  [candidate, ...releases]: readonly Answer[],
  acceptedLosses: readonly AcceptedLoss[],
): Difference | undefined {
  const { verdict, cpuMs } = candidate;
  const opposite = log.truth === "valid" ? "invalid" : "valid";
  if (verdict === opposite || verdict === "crashed") return { kind: "wrong" };
  if (verdict === "stopped") return { kind: "stopped" };
  const right = releases.filter(({ verdict }) => verdict === log.truth);
  if (verdict !== log.truth && right.length > 0) {
    const loss = acceptedLosses.find((loss) => loss.applies(log, candidate));
    return loss ? { kind: "accepted", reason: loss.reason } : { kind: "lost" };
  }
  const isSlower = releases.some((release) =>
    release.verdict === verdict &&
    cpuMs >= Math.max(release.cpuMs * MAX_GROWTH, release.cpuMs + NOISE_MS)
  );
  return isSlower ? { kind: "slower" } : undefined;
}

/** Checks whether a difference fails the task. Times depend on load, so they never do. */
export const isFailure = ({ kind }: Difference): boolean =>
  kind === "wrong" || kind === "lost";
