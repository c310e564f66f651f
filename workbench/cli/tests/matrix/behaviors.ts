/**
 * The rows of the matrix. Each program in nodes/ implements them.
 *
 * @module
 */
import { PASSED, type Verdict } from "./verdict.ts";

export interface Behavior {
  /** The verdict on every host and by every route. */
  readonly verdict: Verdict;
  /** The flags that expose the behavior. */
  readonly flags?: string;
}

const QUOTED = "the node's words";
const RESTARTS = "--disk --nemesis kill";

const invalid = (kind: string, ...advice: Verdict["advice"]): Verdict => ({
  code: 1,
  kind,
  advice,
});

/** A stop that the run itself has caused is excused, but mentioned. */
const EXCUSED: Verdict = { code: 0, advice: [QUOTED] };

export const BEHAVIORS = {
  "correct": { verdict: PASSED },
  "exit": { verdict: invalid("error") },
  "throw-on-load": { verdict: invalid("error", QUOTED) },
  "throw-on-init": { verdict: invalid("exception", QUOTED) },
  "throw-on-request": {
    verdict: invalid("exception", QUOTED),
    flags: "--fail-on-exception",
  },
  "throw-in-background": {
    verdict: invalid("exception", QUOTED),
    flags: "--fail-on-exception",
  },
  "print-garbage": { verdict: invalid("error", "log to stderr", QUOTED) },
  "never-flush": { verdict: invalid("error", "flush") },
  "hang": { verdict: invalid("no-reply"), flags: "--availability total" },
  "break-invariant": { verdict: invalid("invariant-decided", QUOTED) },
  "stop-on-intact-disk": { verdict: invalid("error", QUOTED), flags: RESTARTS },
  "stop-on-damaged-disk": {
    verdict: EXCUSED,
    flags: `${RESTARTS} --p-corrupt 1`,
  },
  "stop-on-full-disk": { verdict: EXCUSED, flags: "--disk --disk-size 40" },
} satisfies Record<string, Behavior>;

export type BehaviorName = keyof typeof BEHAVIORS;
