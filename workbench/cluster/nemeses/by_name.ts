/**
 * The built-in and user-defined nemeses that `--nemesis` accepts. A nemesis
 * injects one kind of fault at random.
 *
 * @module
 */
import { type Random } from "@glomers/common/random";
import { membership, persistentMembership } from "./membership.ts";
import { type FaultCycle, type Nemesis, type Victim } from "./nemesis.ts";
import { oneWay } from "./one_way.ts";
import { partition } from "./partition.ts";
import { kill, pause } from "./kill_and_pause.ts";
import { Choices } from "../base/choices.ts";
import { type RunError } from "@glomers/common";
import { UnusableError } from "../base/errors.ts";
import { guardCycle } from "./guard_cycle.ts";

/** Whether every nemesis is certain to inject a fault that has an effect. */
export type NemesisSchedule = "guaranteed" | "random";

const EXAMPLE =
  "`export default (cluster, random) => ({ begin() {...}, end() {...} })`";

/** The nemeses, by their names on the command line. */
export const nemeses = new Choices<Nemesis>({
  partition,
  kill,
  pause,
  "one-way": oneWay,
  // Active faults are ended in the order of this list. `membership` comes last
  // so that all nodes are running again when it sends its final requests.
  membership,
}, {
  flag: "nemesis",
  kind: "function",
  example: EXAMPLE,
  is: (value): value is Nemesis => typeof value === "function",
  adopt: (nemesis) => nemesis,
});

/** The names of the built-in nemeses. */
export const faults: readonly string[] = nemeses.names;

/** Sorts nemeses: first the built-in ones, in the order of `nemeses`. */
export const inCycleOrder = (kinds: readonly string[]): string[] => [
  ...faults.filter((kind) => kinds.includes(kind)),
  ...kinds.filter((kind) => !faults.includes(kind)),
];

/**
 * Creates a fault cycle (an object that repeatedly begins and ends a fault) for
 * each nemesis in `kinds`, in the order of {@linkcode inCycleOrder}.
 *
 * @param fail ends the run when a user-defined fault throws
 * @throws {UnusableError} if a user-defined nemesis throws or does not return a
 * cycle
 */
export function faultCycles(
  kinds: readonly string[],
  victimOf: (kind: string) => Victim,
  random: Random,
  fail?: (error: RunError) => void,
  schedule?: NemesisSchedule,
): FaultCycle[] {
  return inCycleOrder(kinds).map((kind) => {
    const refuse = (problem: string): never => {
      throw new UnusableError(
        `${kind}: the exported function ${problem}. --nemesis requires a ` +
          `module such as ${EXAMPLE}`,
      );
    };
    let cycle: unknown;
    try {
      const nemesis = kind === "membership" && schedule === "guaranteed"
        ? persistentMembership
        : nemeses.get(kind);
      cycle = nemesis(victimOf(kind), random);
    } catch (error) {
      return refuse(`throws ${error}`);
    }
    if (!isCycle(cycle)) {
      return refuse("does not return an object with begin() and end()");
    }
    return fail && !faults.includes(kind)
      ? guardCycle(kind, cycle, fail)
      : cycle;
  });
}

const isCycle = (value: unknown): value is FaultCycle =>
  typeof value === "object" && value !== null &&
  "begin" in value && typeof value.begin === "function" &&
  "end" in value && typeof value.end === "function";
