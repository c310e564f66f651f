/**
 * Paces the clients' operations and the faults of a run.
 *
 * @module
 */
import { FaultScriptRunner } from "../nemeses/run_fault_script.ts";
import { Interpreter, type PhasePace } from "./interpreter.ts";
import { killMark } from "../disk/kill_kind.ts";
import { type FaultCycle, type FaultOperation } from "../nemeses/nemesis.ts";
import { inCycleOrder } from "../nemeses/by_name.ts";
import { drawFault, faultDelays } from "../nemeses/schedule.ts";
import { type RunOptions } from "../options/run_options.ts";
import { Random } from "@glomers/common/random";
import { CLIENT_TIMEOUT } from "../network/rpc_client.ts";
import { type Invocation, type WorkloadSpec } from "../workloads/workload.ts";
import { isProbing, RepeatedReads } from "../workloads/parts/probing.ts";
import { recheckData } from "./recheck.ts";
import { type RunEnvironment } from "./environment.ts";

/** Seconds between the end of the faults and the final operations. */
const RECOVERY = 10;

/** The number of operations whose starts are kept, which bounds their memory. */
const MAX_STARTS = 10_000;

/** The number of operations and faults in a run. */
export interface RunSize {
  /**
   * The number of operations, excluding the workload's final operations, such
   * as final reads.
   */
  readonly mainOperations: number;
  readonly faults: number;
}

/**
 * Runs the main operations under faults, waits for recovery, and runs the final
 * operations.
 *
 * @param size the counts to update. They must be current if the run ends early,
 * because the shrinker removes operations and faults by number.
 */
export async function load(
  options: RunOptions,
  { scheduler, launcher: { idle = 0 }, driver, meter }: RunEnvironment,
  cycles: readonly FaultCycle[],
  faultRandom: Random,
  interpreter: Interpreter,
  spec: WorkloadSpec,
  scriptRunner: FaultScriptRunner,
  size: Record<keyof RunSize, number> & {
    operationStarts: number[];
    faultKinds: string[];
  },
): Promise<void> {
  let over = false;
  const perform = (operation: FaultOperation, fault: number | undefined) => {
    const mark = fault === undefined ? {} : { fault };
    interpreter.recordFault(operation.f, operation.value, {
      ...mark,
      ...killMark(operation.kind),
    });
    operation.apply((f, value, ending) =>
      interpreter.recordFault(f, value, { ...ending, ...mark })
    );
  };
  const keptFaults = options.keepFaults && new Set(options.keepFaults);
  /** The number of the active fault in each cycle. */
  const activeFaults = new Map<FaultCycle, number>();
  for (const [i, kind] of inCycleOrder(options.nemesis).entries()) {
    const cycle = cycles[i];
    const delays = faultDelays(kind, options, idle, faultRandom);
    let active = false;
    let isKept = true;
    const next = () => {
      scheduler.after(delays.next().value, () => {
        if (over) return;
        const operation = active
          ? cycle.end()
          : drawFault(kind, cycle, options);
        if (operation === undefined && !active) return next();
        active = !active;
        if (active) {
          const n = size.faults++;
          size.faultKinds.push(kind);
          isKept = keptFaults?.has(n) ?? true;
          if (isKept) activeFaults.set(cycle, n);
        }
        if (isKept && operation) perform(operation, activeFaults.get(cycle));
        if (!active) activeFaults.delete(cycle);
        next();
      });
    };
    next();
  }
  scriptRunner.begin(
    scheduler,
    (f, value, marks) =>
      interpreter.recordFault(f, value, { byHand: true, ...marks }),
  );
  const endFaults = () => {
    if (over) return;
    over = true;
    for (const cycle of cycles) {
      const operation = cycle.end();
      if (operation) perform(operation, activeFaults.get(cycle));
    }
    scriptRunner.end();
  };
  const sleep = (ms: number) =>
    new Promise<void>((resolve) => scheduler.after(ms, resolve));
  if (idle > 0) await sleep(idle);
  let timeLimitMs = options.timeLimitSeconds * 1000;
  const { recoversWithinSeconds, faultScript } = options;
  if (
    recoversWithinSeconds !== undefined && (cycles.length > 0 || faultScript)
  ) {
    scheduler.after(timeLimitMs, endFaults);
    // A client may need a full timeout before it sends its next request.
    timeLimitMs += recoversWithinSeconds * 1000 + CLIENT_TIMEOUT;
  }
  const keptOps = options.keepOps && new Set(options.keepOps);
  if (driver !== undefined) {
    const { generator } = spec;
    size.mainOperations = await driver.run({
      interpreter,
      generator,
      faults: scriptRunner,
    });
  } else if (options.rate > 0) {
    const pace: PhasePace = {
      gap: () => 1000 / options.rate,
      timeLimitMs,
      performs(n) {
        size.mainOperations = n + 1;
        if (n < MAX_STARTS) {
          size.operationStarts.push(interpreter.history.length);
        }
        return keptOps?.has(n) ?? true;
      },
    };
    if (isProbing(options)) await interpreter.openPhase(spec.generator, pace);
    else await interpreter.phase(spec.generator, pace);
  } else {
    await sleep(timeLimitMs);
  }
  endFaults();
  let unanswered: readonly Invocation[] | undefined;
  if (spec.finalGenerator) {
    const endIdle = meter?.beginIdle(RECOVERY);
    await sleep(RECOVERY * 1000);
    endIdle?.();
    for (const cycle of cycles) cycle.close?.(true);
    scriptRunner.close(true);
    const pace = {
      gap: spec.finalGap ?? (() => 1),
      timeLimitMs: spec.finalTimeLimit ?? RECOVERY * 1000,
    };
    await interpreter.phase(spec.finalGenerator, pace);
    const again = spec.lookAgain?.(interpreter.history);
    if (again) {
      await sleep(RECOVERY * 1000);
      await interpreter.phase(again, pace);
    }
  } else if (spec.readBack && isProbing(options)) {
    const reads = new RepeatedReads(spec.readBack(interpreter.history));
    await interpreter.phase(reads, {
      gap: reads.gap,
      timeLimitMs: RECOVERY * 1000,
    });
    unanswered = reads.unanswered;
  }
  if (recoversWithinSeconds !== undefined) {
    await recheckData(interpreter, spec, recoversWithinSeconds, unanswered);
  }
  interpreter.close();
}
