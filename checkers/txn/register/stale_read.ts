/**
 * Registers that show what had been replaced before they were read: the plainest
 * proof that transactions do not follow real time.
 *
 * @module
 */
import { countLeading } from "../../util/count_leading.ts";
import { Status } from "../../findings/anomalies.ts";
import { actor, capital, nameOf } from "../../findings/words.ts";
import { stepsOf } from "../../findings/build.ts";
import { type Description } from "../../findings/finding.ts";
import { say, token } from "../../findings/sentence.ts";
import { NIL, type Transactions } from "../transactions.ts";

/** A committed write, by when its transaction began and ended. */
interface Write {
  readonly txn: number;
  readonly version: number;
  readonly begin: number;
  readonly end: number;
}

/**
 * The first read of a value that was replaced before the reader began, by a
 * transaction that began only after the value's writer had ended; undefined if
 * there is none. Time: m log m for m reads and writes.
 *
 * @param isInitial whether reading nothing of a key tells that it had its first
 * state
 */
export function tellStaleRead(
  txns: Transactions,
  isInitial: (key: number) => boolean,
): Description | undefined {
  const { count, start, status, isWrite, key, version } = txns;
  const { ops, invocations, keys, values, history } = txns;
  const writes = keys.map((): Write[] => []);
  const writeOf = new Map<number, Write>();
  for (let t = 0; t < count; t++) {
    if (status[t] !== Status.ok) continue;
    for (let m = start[t]; m < start[t + 1]; m++) {
      if (isWrite[m] === 0 || version[m] === NIL) continue;
      const [begin, end] = [invocations[t].index, ops[t].index];
      const write = { txn: t, version: version[m], begin, end };
      writes[key[m]].push(write);
      writeOf.set(version[m], write);
    }
  }
  const latest = writes.map(latestOf);
  for (let t = 0; t < count; t++) {
    if (status[t] !== Status.ok) continue;
    for (let m = start[t]; m < start[t + 1]; m++) {
      const k = key[m];
      const isNothing = version[m] === NIL;
      if (isWrite[m] === 1 || isNothing && !isInitial(k)) continue;
      const writer = writeOf.get(version[m]);
      if (!isNothing && writer === undefined) continue;
      const ended = countLeading(
        latest[k].length,
        (i) => latest[k][i].end < invocations[t].index,
      );
      const other = latest[k][ended - 1]?.last;
      if (other === undefined || other.begin < (writer?.end ?? -1)) continue;
      const value = token(values[other.version]);
      const reader = capital(actor(ops[t]));
      const involved = [writer?.txn, other.txn, t].flatMap((it) =>
        it === undefined ? [] : [ops[it].index]
      );
      return {
        headline: isNothing
          ? say`${reader} found ${
            nameOf(keys[k])
          } empty, though ${value} was there`
          : say`${reader} read ${
            token(values[version[m]])
          }, which ${value} had replaced`,
        steps: stepsOf(history, involved, { key: keys[k], values: [] }),
      };
    }
  }
  return undefined;
}

/** In the order of their ends, with the one up to there that began last. */
function latestOf(
  writes: readonly Write[],
): { readonly end: number; readonly last: Write }[] {
  let last: Write | undefined;
  return writes.toSorted((a, b) => a.end - b.end).map((write) => {
    if (last === undefined || write.begin > last.begin) last = write;
    return { end: write.end, last };
  });
}
