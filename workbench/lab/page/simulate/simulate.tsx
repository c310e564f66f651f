/**
 * The Simulate screen, which runs a program with many seeds, shows each verdict and
 * shrinks failing runs.
 *
 * @module
 */
import { basename } from "pathe";
import { type ComponentChildren } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type Explanation } from "@glomers/analysis/explanation";
import { ExplanationView } from "@glomers/viewer";
import { describeFaultStep } from "../../run/fault_actions.ts";
import {
  type FailureSearch,
  type Shrinking,
} from "../../run/failure_search.ts";
import { firstPlan } from "../../run/routes.ts";
import {
  isSamePlan,
  type Plan,
  planFor,
  programOf,
  runOf,
  unedited,
} from "../../run/plan.ts";
import { type ProgramSource } from "../../run/protocol.ts";
import { describeFaultSettings } from "../../run/run_summary.ts";
import {
  firstHeadline,
  isSameRun,
  kindsOf,
  Search,
  verdictLabel,
} from "../../run/search.ts";
import { FoundRun, RunVerdict, useRun } from "./found_run.tsx";
import { ShrinkPanel } from "./shrink_panel.tsx";
import { SeedGrid } from "./seed_grid.tsx";
import { useWatched } from "./use_failure_search.ts";
import { traitsOf } from "@glomers/checkers/findings";

/**
 * The maximum number of runs in a search. Each run is drawn as a square in a
 * grid.
 */
const MAX_RUNS = 10_000;
/** The default number of runs. */
const DEFAULT_RUNS = 200;
/** How many runs are listed for each kind of failure. */
const RUNS_PER_KIND = 8;

export interface SimulateProps {
  readonly failureSearch: FailureSearch;
  /** The current plan: the settings, program edits and injected faults. */
  readonly plan: Plan;
  readonly source: ProgramSource;
  /** Shows the report of a run in the lab. */
  readonly open: (run: SimulatedRun, explanation?: Explanation) => void;
  readonly change: (how: (plan: Plan) => Plan) => void;
  readonly openSettings: () => void;
}

export function Simulate(props: SimulateProps) {
  const { failureSearch, plan, source, open } = props;
  useWatched(failureSearch);
  const { search, shrinking } = failureSearch;
  const run = baseOf(plan, failureSearch);
  // Start the default search immediately, so that a new user sees an example.
  useEffect(() => {
    if (failureSearch.search !== undefined) return;
    if (!isSamePlan(plan, firstPlan("simulate"))) return;
    failureSearch.start(source, {
      run,
      count: DEFAULT_RUNS,
      stopsAtFirst: false,
    });
  }, []);
  // Until the first search starts, the grid displays an empty search as a
  // placeholder.
  const waiting = useMemo(
    () => new Search({ run, count: DEFAULT_RUNS, stopsAtFirst: false }),
    [],
  );
  const at = failureSearch.chosen ?? search?.failures[0];
  const showsShrinking = shrinking !== undefined &&
    (!shrinking.isOver || at === search?.indexOf(shrinking.from));
  return (
    <main class="screen simulate">
      <SimulateForm {...props} run={run} />
      <section class="cluster" aria-label="Results by seed">
        <SeedGrid
          failureSearch={failureSearch}
          search={search ?? waiting}
          open={(at) => failureSearch.choose(at)}
        />
        {search && (
          <div class="opened">
            {at !== undefined && search.verdicts[at] && (
              <SelectedRun
                {...props}
                search={search}
                at={at}
                shrinking={showsShrinking ? shrinking : undefined}
              >
                {showsShrinking && (
                  <ShrinkPanel
                    stop={() => failureSearch.stopShrinking()}
                    plan={plan}
                    open={open}
                    shrinking={shrinking}
                  />
                )}
                <Kinds
                  search={search}
                  open={(at) => failureSearch.choose(at)}
                />
              </SelectedRun>
            )}
          </div>
        )}
      </section>
    </main>
  );
}

function SimulateForm(
  { failureSearch, plan, source, run, change, openSettings }: SimulateProps & {
    readonly run: SimulatedRun;
  },
) {
  const { search } = failureSearch;
  const [count, setCount] = useState(`${search?.count ?? DEFAULT_RUNS}`);
  const [stopsAtFirst, setStopsAtFirst] = useState(false);
  const [wantsFuzzing, setWantsFuzzing] = useState(false);
  const isOver = search?.isOver ?? true;
  const path = programOf(plan.run);
  const steps = run.faultScript?.steps ?? [];
  // The fuzzer injects its own faults, so it cannot keep the user's.
  const canFuzz = steps.length === 0;
  const isFuzzing = wantsFuzzing && canFuzz;
  return (
    <form
      class="narrative"
      onSubmit={(event) => {
        event.preventDefault();
        const seed = search && isSameRun(search.run, run) &&
            failureSearch.source === source
          ? nextBaseSeed(run.seed)
          : run.seed;
        const seeded = { ...run, seed };
        // The plan may be a shrunk run, which the new search would not recognize.
        change((plan) => ({ ...planFor(plan, seeded), view: "simulate" }));
        failureSearch.start(source, {
          run: seeded,
          count: Number(count),
          stopsAtFirst,
          isFuzzing,
        });
      }}
    >
      <div class="first">
        <h1>Search for rare bugs</h1>
        {search && <Tally search={search} number={failureSearch.searches} />}
      </div>
      <div class="rest">
        <p>
          The lab simulates the same program {count}{"  "}
          times, each time with a different seed. The seed determines when
          requests arrive and which messages are lost. On the command line, this
          is <code>{isFuzzing ? "fuzz" : "simulate --seeds"}</code>.
        </p>
        <dl class="asked">
          <dt>Program</dt>
          <dd>
            {basename(path)}
            {Object.hasOwn(plan.edits, path) && (
              <>
                <span class="by-hand">, with your changes.</span>{" "}
                <button
                  type="button"
                  class="link"
                  onClick={() => change(unedited)}
                >
                  Undo my changes
                </button>
              </>
            )}
          </dd>
          <dt>Faults</dt>
          <dd>
            <button type="button" class="inline-control" onClick={openSettings}>
              {describeFaultSettings(run)}
            </button>
          </dd>
          {steps.length > 0 && (
            <>
              <dt>In every run</dt>
              <dd>
                <ul class="by-hand" aria-label="Faults you injected">
                  {steps.map((fault, i) => (
                    <li key={i} data-fault={fault.do}>
                      You {describeFaultStep(fault)} at{" "}
                      {(fault.at / 1000).toFixed(2)} s.
                    </li>
                  ))}
                </ul>
                <button
                  type="button"
                  class="link"
                  onClick={() =>
                    change((plan) => ({
                      ...planFor(plan, run),
                      steps: [],
                      view: "simulate",
                    }))}
                >
                  Undo these faults
                </button>
              </dd>
            </>
          )}
          <dt>
            <label for="seed-count">Runs</label>
          </dt>
          <dd>
            <input
              id="seed-count"
              type="number"
              required
              min={1}
              max={MAX_RUNS}
              step={1}
              value={count}
              onInput={({ currentTarget: { value } }) => setCount(value)}
            />
          </dd>
        </dl>
        <label class="stop">
          <input
            type="checkbox"
            checked={stopsAtFirst || isFuzzing}
            disabled={isFuzzing}
            onChange={({ currentTarget: { checked } }) =>
              setStopsAtFirst(checked)}
          />{" "}
          Stop at the first failure
        </label>
        {canFuzz && (
          <div>
            <label class="stop">
              <input
                type="checkbox"
                checked={wantsFuzzing}
                onChange={({ currentTarget: { checked } }) =>
                  setWantsFuzzing(checked)}
              />{" "}
              Fuzz: vary load and fault timing
            </label>
          </div>
        )}
        <OutdatedNotice
          failureSearch={failureSearch}
          run={run}
          source={source}
        />
        <p class="acts">
          <button type="submit" class="do">
            {isFuzzing ? "Fuzz" : "Simulate"}
            {search !== undefined && " again with new seeds"}
          </button>
          {!isOver && (
            <button
              type="button"
              class="link"
              onClick={() => failureSearch.stop()}
            >
              Stop
            </button>
          )}
        </p>
      </div>
    </form>
  );
}

/**
 * Returns the next base seed: `a 2` follows `a`, and `a 3` follows `a 2`. A
 * search appends `/1`, `/2` and so on to its base seed.
 */
function nextBaseSeed(seed: string): string {
  const [, base = seed, n = "1"] = /^(.*) (\d+)$/.exec(seed) ?? [];
  return `${base} ${Number(n) + 1}`;
}

function Tally(
  { search, number }: { readonly search: Search; readonly number: number },
) {
  const { valid, invalid, unknown, count, done, isOver, error } = search;
  const quarter = Math.floor(4 * done / count);
  const loses = [...search.kinds.keys()].every((type) =>
    traitsOf({ type }).pattern === "lost-value"
  );
  // Announce the progress to screen readers each time another 25% of the runs
  // have finished, instead of after every run.
  const spoken = useMemo(
    () =>
      isOver
        ? `The search has finished: ${valid} passed, ${invalid} failed.`
        : `${quarter * 25}% done`,
    [search, isOver, quarter],
  );
  return (
    <>
      <div
        class="tally"
        data-search={number}
        data-over={isOver}
        data-valid={valid}
        data-invalid={invalid}
      >
        <p>
          <span class="big">{valid}</span>
          <br />
          {valid === 1 ? "run passed" : "runs passed"}
        </p>
        <p class={invalid > 0 ? "bad" : "soft"}>
          <span class="big">{invalid}</span>
          <br />
          {invalid === 1 ? "run " : "runs "}
          {loses ? "lost a value" : "failed"}
        </p>
        {unknown > 0 && (
          <p class="soft">
            <span class="big">{unknown}</span>
            <br />
            unknown
          </p>
        )}
      </div>
      <p class="unseen" role="status">{spoken}</p>
      {error !== "" && <p class="error-message" role="alert">{error}</p>}
    </>
  );
}

/** Renders the details of the selected run. */
function SelectedRun(
  props: SimulateProps & {
    readonly search: Search;
    readonly at: number;
    readonly shrinking?: Shrinking;
    readonly children: ComponentChildren;
  },
) {
  const { failureSearch, search, at, open, source, children } = props;
  const run = search.seedOf(at);
  const { explanation, found = [] } = props.shrinking ?? {};
  // The finding must be that of the explained run, whose values may differ.
  const shownRun = (explanation && found.at(-1)?.run) ?? run;
  const document = useRun(shownRun, failureSearch.source ?? source);
  const verdict = search.verdicts[at];
  const fails = verdict !== undefined && verdict.valid !== true;
  return (
    <>
      <div class="narrative">
        <section aria-label="Selected run">
          <h2>
            Run {at + 1} {fails ? "failed" : "passed"}
            {explanation && " (shrunk)"}
          </h2>
          <div class="outcome" data-findings={verdict?.kinds.join(" ")}>
            {document ? <RunVerdict document={document} /> : (
              <p>
                {verdict && (firstHeadline(verdict) ?? verdictLabel(verdict))}
              </p>
            )}
          </div>
          <p>
            <button
              type="button"
              class="do"
              onClick={() => open(shownRun, explanation)}
            >
              {fails ? "See how it happened" : "Open this run"}
            </button>
          </p>
          {fails && !explanation && (
            <p class="soft">
              <button
                type="button"
                class="link"
                onClick={() =>
                  failureSearch.shrink(failureSearch.source ?? source, run)}
              >
                Shrink this run
              </button>{" "}
              to a minimal example of the failure
            </p>
          )}
        </section>
        {children}
      </div>
      {explanation
        ? <ExplanationView explanation={explanation} />
        : document
        ? <FoundRun document={document} />
        : <div aria-busy />}
    </>
  );
}

/**
 * Returns the base run, which a search repeats with different seeds. If the plan
 * describes a run that the previous search tried or produced by shrinking,
 * returns the base run of that search.
 */
function baseOf(
  plan: Plan,
  { search, shrinking }: FailureSearch,
): SimulatedRun {
  const run: SimulatedRun = { ...runOf(plan), journalHash: undefined };
  if (search === undefined) return run;
  const isFound = search.indexOf(run) !== undefined ||
    shrinking?.found.some((failure) =>
      isSamePlan(planFor(plan, failure.run), planFor(plan, run))
    );
  return isFound ? search.run : run;
}

/**
 * Renders a notice if the program or the settings have changed since the search
 * began.
 */
function OutdatedNotice({ failureSearch, run, source }: {
  readonly failureSearch: FailureSearch;
  readonly run: SimulatedRun;
  readonly source: ProgramSource;
}) {
  const { search } = failureSearch;
  if (search === undefined) return null;
  const settingsChanged = !isSameRun(search.run, run);
  const changed = [
    ...(failureSearch.source === source ? [] : ["the program"]),
    ...(settingsChanged ? ["the settings"] : []),
  ];
  if (changed.length === 0) return null;
  return (
    <p class="grey" data-outdated>
      These results are out of date because {changed.join(" and ")}{" "}
      changed. Simulate again to update them.
    </p>
  );
}

/**
 * Renders the failing runs grouped by type of finding, with the most frequent
 * type first.
 */
function Kinds({ search, open }: {
  readonly search: Search;
  readonly open: (at: number) => void;
}) {
  const kinds = kindsOf(search);
  if (kinds.length === 0) return null;
  return (
    <details>
      <summary>Failures by finding</summary>
      <table class="kinds">
        <thead>
          <tr>
            <th class="number">runs</th>
            <th>finding</th>
            <th>example runs</th>
          </tr>
        </thead>
        <tbody>
          {kinds.map(([kind, places]) => (
            <tr key={kind}>
              <td class="number">{places.length}</td>
              <td>{kind}</td>
              <td>
                {places.slice(0, RUNS_PER_KIND).map((at) => (
                  <button
                    key={at}
                    type="button"
                    class="link"
                    aria-label={`See run ${at + 1}`}
                    onClick={() => open(at)}
                  >
                    {at + 1}
                  </button>
                ))}
                {places.length > RUNS_PER_KIND && <span class="soft">…</span>}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </details>
  );
}
