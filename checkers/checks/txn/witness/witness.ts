/**
 * Proves quickly that a history is valid by finding a witness, which is an
 * execution that is serializable or snapshot-isolated and reproduces every
 * read. A history with a witness has no prohibited anomaly, so the checkers can
 * skip the dependency graph, the anomaly searches and the solver. If no witness
 * is found, nothing is concluded and the checkers do all of that work.
 *
 * @module
 */
import { implies } from "../../dependencies/consistency_models.ts";
import { Status } from "../../../findings/anomalies.ts";
import { happenedOf } from "../list/snapshots.ts";
import { type ListVersions } from "../list/versions.ts";
import { NOBODY, type RegisterVersions } from "../register/versions.ts";
import { type SolverLevel } from "../solver/problem.ts";
import { NIL, type Transactions } from "../transactions.ts";
import { constraintsOf } from "./constraints.ts";
import { type Observations, type TimeOrder } from "./observations.ts";
import { isValidExecution } from "./replay.ts";
import { searchOrder } from "./search.ts";
import { sessionPredecessors, timingOf } from "./timing.ts";

const levels: readonly SolverLevel[] = ["serializable", "snapshot-isolation"];

/**
 * The time orders in the order in which they are tried. A stricter order is
 * tried even if the model does not require it, because it leaves fewer choices,
 * and because the search fails early if the database does not provide it.
 */
const timeOrders: readonly TimeOrder[] = ["realtime", "process", "any"];

/** The model that each kind of witness proves. */
const provenModels: Readonly<Record<SolverLevel, Record<TimeOrder, string>>> = {
  "serializable": {
    realtime: "strict-serializable",
    process: "strong-session-serializable",
    any: "serializable",
  },
  "snapshot-isolation": {
    realtime: "strong-snapshot-isolation",
    process: "strong-session-snapshot-isolation",
    any: "snapshot-isolation",
  },
};

/**
 * Looks for a witness that a list history satisfies a model. Returns the model
 * that the witness proves, which may be stronger.
 */
export function proveLists(
  lists: ListVersions,
  model: string,
): string | undefined {
  return prove({
    txns: lists.txns,
    happened: happenedOf(lists),
    writer: lists.writer,
    zeros: new Set(),
    lists,
  }, model);
}

/**
 * Looks for a witness like {@linkcode proveLists}, but for a register history.
 *
 * @param versions versions in which `checkRegisters` has found no anomaly
 */
export function proveRegisters(
  versions: RegisterVersions,
  model: string,
): string | undefined {
  const { txns, happened, writer, zeros, second } = versions;
  // If a value has several possible sources, the verdict may be unknown.
  if (second.some((t) => t !== NOBODY) || !hasUniqueWrites(txns)) {
    return undefined;
  }
  return prove({ txns, happened, writer, zeros, lists: undefined }, model);
}

/** Checks that no write is null or repeats a value, even in one transaction. */
function hasUniqueWrites({ isWrite, version, values }: Transactions): boolean {
  const isWritten = new Uint8Array(values.length);
  for (let m = 0; m < version.length; m++) {
    if (isWrite[m] === 0) continue;
    if (version[m] === NIL || isWritten[version[m]] === 1) return false;
    isWritten[version[m]] = 1;
  }
  return true;
}

function prove(observations: Observations, model: string): string | undefined {
  // The verdict on a history without any dependency is unknown.
  if (!hasReadDependency(observations)) return undefined;
  for (const level of levels) {
    const sufficient = timeOrders.filter((time) =>
      implies(provenModels[level][time], model)
    );
    if (sufficient.length === 0) continue;
    const time = witnessedOrder(observations, level, sufficient);
    if (time !== undefined) return provenModels[level][time];
  }
  return undefined;
}

/** Checks whether some transaction read another transaction's write. */
function hasReadDependency({ txns, writer }: Observations): boolean {
  const { count, start, isWrite, version, status } = txns;
  for (let t = 0; t < count; t++) {
    for (let m = start[t]; m < start[t + 1]; m++) {
      if (isWrite[m] === 1 || version[m] === NIL) continue;
      const source = writer[version[m]];
      if (source < 0 || source === t) continue;
      if (status[source] !== Status.fail) return true;
    }
  }
  return false;
}

/** Returns the first of the time orders for which a witness is found. */
function witnessedOrder(
  observations: Observations,
  level: SolverLevel,
  times: readonly TimeOrder[],
): TimeOrder | undefined {
  const { txns } = observations;
  const constraints = constraintsOf(observations, level);
  if (constraints === undefined) return undefined;
  const timing = timingOf(txns);
  return times.find((time) => {
    const order = searchOrder(constraints, timing, {
      isRealtime: time === "realtime",
      sessions: time === "process" ? sessionPredecessors(txns) : undefined,
    });
    return order !== undefined &&
      isValidExecution(observations, order, level, time);
  });
}
