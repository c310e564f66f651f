/**
 * The cells of the matrix that differ by design. The manual lists their
 * reasons. A disagreement that could be fixed is a bug, and does not belong here.
 *
 * @module
 */
import { type BehaviorName } from "./behaviors.ts";
import { type Host } from "./hosts.ts";
import { PASSED, type Verdict } from "./verdict.ts";

interface Exception {
  readonly behaviors: readonly BehaviorName[];
  readonly hosts: readonly Host[];
  /** The verdict by every route, unless no node can have the behavior. */
  readonly verdict: Verdict | "impossible";
  /** An item of the manual's list, in Markdown. */
  readonly reason: string;
}

const REFUSED: Verdict = { code: 2, advice: [] };

export const EXCEPTIONS: readonly Exception[] = [
  {
    behaviors: ["break-invariant"],
    hosts: ["process"],
    verdict: PASSED,
    reason: "`test` and `--real-time` do not check " +
      "[revealed state](languages.md#revealing-state), because the logs of " +
      "real processes have no common order. A node that only breaks an " +
      "invariant passes there.",
  },
  {
    behaviors: ["stop-on-damaged-disk", "stop-on-full-disk"],
    hosts: ["process"],
    verdict: REFUSED,
    reason: "`test` refuses `--p-corrupt` and `--disk-size`, because its " +
      "nodes use the machine's real disk.",
  },
  {
    behaviors: ["stop-on-full-disk"],
    hosts: ["tracer", "Python"],
    verdict: REFUSED,
    reason: "`simulate` and `fuzz` refuse `--disk-size` for an executable or " +
      "a script, because its disk consists of real files.",
  },
  {
    behaviors: ["never-flush"],
    hosts: ["TypeScript"],
    verdict: "impossible",
    reason: "A TypeScript program cannot forget to flush its messages, " +
      "because the library sends them.",
  },
];

export const exceptionFor = (
  behavior: BehaviorName,
  host: Host,
): Exception | undefined =>
  EXCEPTIONS.find(({ behaviors, hosts }) =>
    behaviors.includes(behavior) && hosts.includes(host)
  );
