/**
 * What a run without findings is told by: the value that took longest.
 *
 * @module
 */
import { type Finding } from "../../checkers/findings/finding.ts";
import { say, token } from "../../checkers/findings/sentence.ts";
import { slowest, type SpreadValue } from "../workloads/values/values.ts";
import { type RunDocument } from "../run/document.ts";
import { ValuesNow } from "../ring/values_now.ts";
import { wayOf } from "../workloads/values/route.ts";
import { tellHops } from "./hops.ts";
import { named } from "./named.ts";

/** @returns undefined if no value went from node to node */
export function slowestStory(run: RunDocument): Finding | undefined {
  const values = ValuesNow.of(run)?.spread.values ?? [];
  // What only a read tells of may have been there for long.
  const told = values.filter(({ onlyRead, had, fate }) =>
    fate !== "lost" && onlyRead.size === 0 && had.length > 1 &&
    had.every((at) => at >= 0)
  );
  const last = told.reduce<SpreadValue | undefined>(
    (worst, it) => worst && slowest(worst) >= slowest(it) ? worst : it,
    undefined,
  );
  const way = last && wayOf(run, last.value);
  if (last === undefined || way === undefined) return undefined;
  const subject = token(last.value);
  const lost = Map.groupBy(
    way.tellings.filter(({ isLost }) => isLost),
    ({ from }) => from,
  );
  const others = run.nodes.map((node, i) => ({ node, since: last.had[i] }))
    .filter(({ node }) => node !== way.source)
    .toSorted((a, b) => a.since - b.since);
  const late = others.at(-1);
  const early = others.slice(0, -1);
  return {
    type: "slowest",
    headline: say`${subject} took longest`,
    subject,
    cause: late && tellHops(run, last, late.node),
    steps: [
      {
        at: last.start,
        text: say`A client gives ${subject} to ${way.source}.`,
        operation: last.operation,
      },
      ...lost.entries().map(([from, all]) => ({
        at: all[0].ended,
        text: say`What ${from} sends to ${
          named([...new Set(all.map(({ to }) => to))])
        } gets lost.`,
        message: all[0].message,
      })),
      ...early.length === 0 ? [] : [{
        at: early[early.length - 1].since,
        text: say`${named(early.map(({ node }) => node))} ${
          early.length === 1 ? "has" : "have"
        } it.`,
      }],
      ...late === undefined ? [] : [{
        at: late.since,
        text: say`${late.node} has it, too: everyone does.`,
      }],
    ].toSorted((a, b) => a.at - b.at),
    id: "slowest",
    operations: [],
    messages: [],
    details: [],
  };
}
