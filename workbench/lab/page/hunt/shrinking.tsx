/**
 * Shows the progress and the result of shrinking a failing run, which means
 * searching for a smaller run that still fails.
 *
 * @module
 */
import { useEffect, useRef } from "preact/hooks";
import { type FailureSearch } from "../../run/failure_search.ts";
import { type Plan, planFor } from "../../run/plan.ts";
import { type SimulatedRun } from "@glomers/cluster/options";
import {
  describeReduction,
  describeShrinkStep,
  formatSize,
  type Shrinking,
  sizeOf,
} from "../../run/shrinking.ts";
import { CommandLine } from "../cluster/command.tsx";

export function ShrinkPanel({ failureSearch, plan, open, shrinking }: {
  readonly failureSearch: FailureSearch;
  readonly plan: Plan;
  readonly open: (run: SimulatedRun) => void;
  readonly shrinking: Shrinking;
}) {
  const { found, runs, isOver, hash, error } = shrinking;
  const smallest = found.at(-1);
  return (
    <section
      class="smaller"
      aria-label="Shrinking"
      data-over={isOver}
    >
      <h2>{isOver ? "Shrinking finished" : "Shrinking …"}</h2>
      {error && <p role="status">{error}</p>}
      {smallest && (
        <p role="status">
          {found.length === 1
            ? `${
              isOver
                ? "No smaller failing run was found"
                : "No smaller run has failed yet"
            }: ${formatSize(smallest)}.`
            : `${describeReduction(found[0], smallest)}.`} {runs}{" "}
          runs were tried.
        </p>
      )}
      <p class="acts">
        {smallest && isOver && (
          <button
            type="button"
            class="do"
            onClick={() => open(smallest.run)}
          >
            Open the smallest run
          </button>
        )}
        {!isOver && (
          <button
            type="button"
            class="link"
            onClick={() => failureSearch.stopShrinking()}
          >
            Stop
          </button>
        )}
      </p>
      {found.length > 1 && (
        <details>
          <summary>Step by step</summary>
          <Steps found={found} />
        </details>
      )}
      {smallest && isOver && (
        <CommandLine plan={planFor(plan, smallest.run)} hash={hash} />
      )}
    </section>
  );
}

function Steps({ found }: { readonly found: Shrinking["found"] }) {
  const sizes = found.map(sizeOf);
  const hasSteps = sizes.some(({ steps }) => steps > 0);
  const columns = [
    ["nodes", "nodes"],
    ["time", "duration (s)"],
    ["operations", "requests"],
    ["faults", "faults"],
    ...(hasSteps ? [["steps", "manual faults"] as const] : []),
  ] as const;
  const scroller = useRef<HTMLDivElement>(null);
  // Scroll to the latest step.
  useEffect(() => {
    const { current } = scroller;
    if (current) current.scrollTop = current.scrollHeight;
  }, [found.length]);
  return (
    <div
      ref={scroller}
      class="sizes"
      tabIndex={0}
      role="group"
      aria-label="Steps"
    >
      <table>
        <thead>
          <tr>
            {columns.map(([key, label]) => (
              <th key={key} class="number">{label}</th>
            ))}
            <th />
          </tr>
        </thead>
        <tbody>
          {sizes.map((size, i) => (
            <tr key={i}>
              {columns.map(([key]) => (
                <td
                  key={key}
                  class={sizes[i - 1]?.[key] === size[key]
                    ? "number grey"
                    : "number"}
                >
                  {size[key]}
                </td>
              ))}
              <td class="grey">
                {i === 0
                  ? "original run"
                  : describeShrinkStep(found[i - 1].run, found[i].run)}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
