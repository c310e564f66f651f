/**
 * Whether the versions that registers answer with grow.
 *
 * @module
 */
import { canonicalJson, stringifyJson } from "../util/json.ts";
import { type History, NEMESIS, type Op } from "../history.ts";
import { Anomalies, verdictOf } from "../findings/anomalies.ts";
import { byKey } from "../util/keyed.ts";
import { type CheckResult } from "../result.ts";
import { tell } from "../findings/words.ts";

/** The field of an `ok` that has the version. */
export const TOLD_VERSION = "toldVersion";

/** An operation that was told a version. */
interface Versioned {
  readonly op: Op;
  readonly version: number | bigint;
  /** What the register holds in that version, as JSON. */
  readonly value: string;
}

/**
 * Each write of a register has a larger version than all that ended before it
 * began, no read an older one (else `old-version`), and a version is of one
 * write and one value (else `ambiguous-version`). Versions may leave some out.
 *
 * Time: n for n operations.
 *
 * @param history its oks may have {@linkcode TOLD_VERSION}, a number
 */
export function checkVersions(history: History, isKeyed: boolean): CheckResult {
  const anomalies = new Anomalies(history);
  const registers = isKeyed ? byKey(history) : [{ key: undefined, history }];
  for (const { key, history: ofKey } of registers) {
    const at = key === undefined ? "" : `key ${stringifyJson(key)}: `;
    /** By version: who was told it, a write if there is one. */
    const known = new Map<string, Versioned>();
    /** By process: the highest version when its operation began. */
    const before = new Map<Op["process"], Versioned | undefined>();
    let highest: Versioned | undefined;
    const add = (type: string, ops: readonly Op[], why: string) =>
      anomalies.add(type, () => ({
        ops: ops.map(({ index }) => index),
        key: key ?? "register",
        explanation: `versions: ${at}${why}`,
      }));
    for (const op of ofKey) {
      if (op.process === NEMESIS) continue;
      if (op.type === "invoke") before.set(op.process, highest);
      const now = versionedIn(op);
      if (now === undefined) continue;
      const { version, value } = now;
      const isRead = op.f === "read";
      const last = before.get(op.process);
      if (
        last && (version < last.version || !isRead && version === last.version)
      ) {
        add(
          "old-version",
          [last.op, op],
          `${tell(op)}, a ${op.f}, has version ${version}, though ` +
            `${tell(last.op)} had ended with version ${last.version} before ` +
            "it began",
        );
      }
      const same = known.get(`${version}`);
      const areWrites = !isRead && same !== undefined && same.op.f !== "read";
      if (same !== undefined && (areWrites || same.value !== value)) {
        add(
          "ambiguous-version",
          [same.op, op],
          `version ${version} is ${same.value} to ${tell(same.op)}, a ` +
            `${same.op.f}, and ${value} to ${tell(op)}, a ${op.f}`,
        );
      }
      if (same === undefined || !isRead) known.set(`${version}`, now);
      if (highest === undefined || version > highest.version) highest = now;
    }
  }
  return verdictOf(anomalies);
}

function versionedIn(op: Op): Versioned | undefined {
  const { type, f, [TOLD_VERSION]: version, value } = op;
  if (type !== "ok") return undefined;
  if (typeof version !== "number" && typeof version !== "bigint") {
    return undefined;
  }
  const left = f === "cas" && Array.isArray(value) ? value[1] : value;
  return { op, version, value: canonicalJson(left ?? null) };
}
