/**
 * Reads of what is recorded as failed: mostly a timeout, which proves nothing.
 *
 * @module
 */
import { canonicalJson, parseJson, stringifyJson } from "../util/json.ts";
import { type History, type Op, who } from "../history.ts";
import { isRefused } from "../run/failures.ts";
import { failuresIn, valueOf } from "./calls.ts";
import { type HistoryModel } from "./model.ts";
import { tellFailedWriters } from "./explain.ts";
import { type Finding, type Part, type Placeable, tellOf } from "./parts.ts";

/** So many are named of an object. */
const SHOWN = 3;

/**
 * The findings; where one has no order, its explanation names what failed and
 * is seen all the same.
 */
export function withFailedWriters<State, Operation>(
  history: History,
  model: HistoryModel<State, Operation>,
  isKeyed: boolean,
  parts: readonly Part<Operation, State>[],
  findings: readonly Finding[],
): Finding[] {
  if (findings.every((it) => it.linearizable !== false)) return [...findings];
  const failures = failuresIn(history, model, isKeyed);
  return findings.map((finding, i) => {
    const { key, calls } = parts[i];
    const failed = failures.get(key);
    if (finding.linearizable !== false || failed === undefined) return finding;
    const written = (invoke: Op) => {
      const value = valueOf(invoke, invoke, isKeyed);
      const left = invoke.f === "cas" && Array.isArray(value)
        ? value[1]
        : value;
      return canonicalJson(left ?? null);
    };
    const stuck = new Set(finding.stuck);
    const happened = new Set(calls.map(({ invoke }) => written(invoke)));
    // Who was refused is seen only if nobody else wrote the same.
    const suspects = failed.filter(({ invoke, complete }) =>
      !happened.has(written(invoke)) || !(complete && isRefused(complete))
    );
    const byValue = Map.groupBy(suspects, ({ invoke }) => written(invoke));
    byValue.delete("null");
    const seen = new Set<Placeable<Operation>>();
    const readers: Placeable<Operation>[] = [];
    for (const call of calls) {
      const { invoke, complete } = call;
      if (complete === undefined || !stuck.has(invoke)) continue;
      for (const value of shownBy(complete, invoke, isKeyed, happened)) {
        const writer = byValue.get(value)?.findLast((it) =>
          it.invoke.index < complete.index
        );
        if (writer === undefined) continue;
        seen.add(writer);
        readers.push(call);
      }
    }
    const told = [...seen].slice(0, SHOWN).map((it) => tellFailure(model, it));
    if (told.length === 0) return finding;
    const explanation = [
      finding.explanation,
      ...told,
      "A timeout proves no failure: what may have happened is to be recorded " +
      "as info.",
    ].join("\n");
    return {
      ...finding,
      explanation,
      tell: () => {
        const [writer] = seen;
        const value = parseJson(written(writer.invoke));
        return tellFailedWriters(parts[i], [...seen], readers, value);
      },
    };
  });
}

function tellFailure<State, Operation>(
  model: HistoryModel<State, Operation>,
  { operation, invoke, complete }: Placeable<Operation>,
): string {
  const { index, error } = complete ?? {};
  const why = error === undefined ? "" : `, ${stringifyJson(error)}`;
  return `But op ${invoke.index}, ${who(invoke)}, ` +
    `${
      tellOf(model, operation)
    }, and is recorded as failed (op ${index}${why}).`;
}

/** What somebody must have written for this answer, as JSON. */
function shownBy(
  complete: Op,
  invoke: Op,
  isKeyed: boolean,
  happened: ReadonlySet<string>,
): string[] {
  const value = valueOf(complete, invoke, isKeyed) ?? null;
  if (!Array.isArray(value)) return [canonicalJson(value)];
  if (invoke.f === "cas") return [canonicalJson(value[0] ?? null)];
  const elements = value.map((it) => canonicalJson(it ?? null));
  return [canonicalJson(value), ...elements.filter((it) => !happened.has(it))];
}
