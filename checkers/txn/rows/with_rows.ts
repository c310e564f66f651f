/**
 * Extends the ordinary check of registers to rows that come and go.
 *
 * @module
 */
import { Anomalies } from "../../findings/anomalies.ts";
import { type Recheck } from "../../findings/failed_writes.ts";
import { OBSERVATIONS } from "../../observations/observation.ts";
import { checkDeletes, type ModelResult } from "../deletes/deletes.ts";
import { hasDeletes } from "../deletes/sources.ts";
import { hasNoDependencies, type ModelCheck } from "../each_model.ts";
import { checkRegisters } from "../register/reads.ts";
import {
  type CanBeInitial,
  RegisterVersions,
  withZerosNote,
} from "../register/versions.ts";
import { type Transactions } from "../transactions.ts";
import { isSolvable, RowCheck } from "./check_rows.ts";
import { type Start, tableOf } from "./table.ts";

/** @param check a check that ignores what has more than one possible source */
export function withRows(
  start: Start,
  canBeInitial: CanBeInitial,
  check: (txns: Transactions, model: string, recheck?: Recheck) => ModelResult,
): ModelCheck {
  return (txns, model, recheck) => {
    if (
      !hasDeletes(txns) && !txns.invocations.some((op) => OBSERVATIONS in op)
    ) {
      return check(txns, model, recheck);
    }
    const versions = new RegisterVersions(txns, canBeInitial);
    const anomalies = new Anomalies(txns.history);
    checkRegisters(versions, anomalies, false);
    const table = tableOf(versions, start);
    const rows = table && new RowCheck(versions, table);
    const isRelated = rows?.hasDependencies() ?? true;
    const proof = isRelated && anomalies.counts.size === 0 &&
      rows?.proveFromCommits(model);
    if (proof) {
      return { ...proof, result: withZerosNote(proof.result, versions) };
    }

    // A violation that needs no choice of sources has the clearer explanation.
    const ordinary = check(txns, model, recheck);
    const { counts } = ordinary;
    const needsRetries = hasDeletes(txns) && !isSolvable(model);
    if (ordinary.result.valid === false || !rows && !needsRetries) {
      return ordinary;
    }
    const reads = needsRetries
      ? checkDeletes(
        txns,
        model,
        start.mayStartEmpty,
        (unique) => check(unique, model),
      )
      : ordinary.result;
    if (reads.valid === false || !rows) return { result: reads, counts };

    const result = rows.check(model);
    if (result.valid !== true) return { result, counts };
    const isSettled = reads.valid === true ||
      isSolvable(model) && (isRelated || !hasNoDependencies(reads));
    if (!isSettled) return { result: reads, counts };
    return {
      result: withZerosNote(result, versions),
      counts,
      proven: isRelated ? model : undefined,
    };
  };
}
