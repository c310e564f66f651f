/**
 * The cluster panel, which shows a run's verdict, its timeline, and the state
 * of its nodes at the current playback time. Injecting a fault here produces a
 * new run.
 *
 * @module
 */
import { useCallback, useEffect, useMemo, useState } from "preact/hooks";
import {
  headlineClass,
  Picture,
  PlaybackControls,
  type Player,
  SentenceText,
} from "@glomers/viewer";
import {
  momentsOf,
  type RingTarget,
  shapeOf,
  step,
} from "@glomers/viewer/playback";
import {
  describeExcusedLosses,
  factsOf,
  tokensOf,
  unbroken,
  verdictAttributes,
} from "@glomers/viewer/text";
import { type RunDocument } from "@glomers/analysis";
import { type FaultStep } from "@glomers/cluster/faults";
import {
  availableActions,
  describeFaultStep,
  type FaultAction,
  menuOf,
  type Offer,
} from "../../run/fault_actions.ts";
import { type Plan, runOf } from "../../run/plan.ts";
import { injectedFaults } from "../../run/routes.ts";
import {
  describeFaultSettings,
  describeLatency,
  describeLoad,
  headlineOf,
  missingFaultsNote,
  spanOf,
} from "../../run/run_summary.ts";
import { Menu } from "./menu.tsx";

interface Props {
  readonly plan: Plan;
  readonly run: RunDocument;
  readonly player: Player;
  /**
   * Whether `run` is the previous run, which stays on screen while the next run
   * is being simulated.
   */
  readonly isOld?: boolean;
  /**
   * The reason that `plan` (the settings, program edits and injected faults)
   * cannot run. If this is set, `run` is the previous run.
   */
  readonly failure?: string;
  /** Injects a fault. If absent, the panel is read-only. */
  readonly act?: (action: FaultAction) => void;
  readonly takeBack?: (step: FaultStep) => void;
  readonly openSettings: () => void;
  /** Reruns the plan with the next seed. */
  readonly nextSeed: () => void;
  /** Opens the run's report. */
  readonly explain?: () => void;
}

export function Cluster(props: Props) {
  const {
    plan,
    run,
    player,
    act,
    takeBack,
    openSettings,
    nextSeed,
    explain,
    failure,
    isOld = false,
  } = props;
  const [offered, offer] = useState<
    {
      readonly offers: readonly Offer[];
      readonly x: number;
      readonly y: number;
    }
  >();
  const injected = injectedFaults(plan);
  const tokens = useMemo(() => tokensOf(run), [run]);
  const shape = useMemo(() => shapeOf(run), [run]);
  // If the program cannot run, do not color the panel according to the previous
  // run's verdict.
  const mood = failure === undefined ? shape.mood : undefined;
  const moments = useMemo(() => momentsOf(run), [run]);
  const describeAction = useCallback(
    (target: RingTarget) =>
      act && availableActions(run, player.time, target)[0]?.label,
    [run, player, act],
  );
  useEffect(() => offer(undefined), [run]);
  const steps = useCallback(
    (time: number, direction: -1 | 1) => step(moments, time, direction),
    [moments],
  );
  return (
    <section
      class={`cluster ${isOld ? "old" : mood ?? ""}`}
      aria-label="The cluster"
    >
      <div class="run-summary" aria-busy={isOld}>
        {failure === undefined
          ? <Verdict plan={plan} run={run} explain={explain} />
          : <p class="failure" role="alert">{failure}</p>}
        {injected.length > 0 && (
          <ul class="by-hand" aria-label="Faults you injected">
            {injected.map((fault) => (
              <li
                key={JSON.stringify(fault)}
                data-fault={fault.do}
                data-at={fault.at}
              >
                You {describeFaultStep(fault)} at{" "}
                <button
                  type="button"
                  onClick={() => player.show(fault.at)}
                >
                  {(fault.at / 1000).toFixed(2)} s
                </button>
                . {takeBack && (
                  <button
                    type="button"
                    class="link"
                    onClick={() => takeBack(fault)}
                  >
                    Undo
                  </button>
                )}
              </li>
            ))}
          </ul>
        )}
      </div>
      <Picture
        run={run}
        player={player}
        describeClick={describeAction}
        label={`${run.nodes.length} nodes and the messages between them.`}
        act={(target) => {
          const [first] = availableActions(run, player.time, target);
          if (first) {
            act?.(first.action);
          }
        }}
        menu={(target, at) =>
          offer({ offers: menuOf(run, player.time, target), ...at })}
        mood={mood}
      />
      {offered && act && (
        <Menu
          {...offered}
          choose={(action) => {
            offer(undefined);
            if (action) act(action);
          }}
        />
      )}
      <PlaybackControls shape={shape} player={player} step={steps} />
      <p class="terms">
        <span>
          {describeLoad(plan.run)},{" "}
          <button type="button" class="inline-control" onClick={openSettings}>
            {describeLatency(plan.run)}
          </button>,{" "}
          <button type="button" class="inline-control" onClick={openSettings}>
            {describeFaultSettings(runOf(plan))}
          </button>
        </span>
        <span>
          Seed{" "}
          <button
            type="button"
            class="inline-control seed"
            title="The same seed always produces the same run. Click to try another seed."
            onClick={nextSeed}
          >
            {plan.run.seed}
          </button>{" "}
          <span class="means">repeats this run</span>
          {explain && (
            <button type="button" class="inline-control" onClick={explain}>
              What happened
            </button>
          )}
          <button type="button" class="inline-control" onClick={openSettings}>
            All settings
          </button>
        </span>
        {tokens && <span>{tokens}</span>}
      </p>
    </section>
  );
}

/**
 * Renders a run's verdict and performance figures. A failing verdict links to
 * the report.
 */
function Verdict({ plan, run, explain }: {
  readonly plan: Plan;
  readonly run: RunDocument;
  readonly explain?: () => void;
}) {
  const headline = useMemo(() => headlineOf(run), [run]);
  const missing = missingFaultsNote(plan.run, run);
  return (
    <>
      <p
        role="status"
        class={headlineClass([headline])}
        {...verdictAttributes(run)}
      >
        <small>{spanOf(run)}</small>
        {run.findings.length > 0 && explain
          ? (
            <button type="button" title="See how it happened" onClick={explain}>
              <SentenceText text={[headline]} />
            </button>
          )
          : <SentenceText text={[headline]} />}
      </p>
      {run.forgiven && <p class="caveat">{describeExcusedLosses(run)}</p>}
      {missing && <p class="caveat">{missing}</p>}
      {factsOf(run).slice(0, run.valid === true && !run.forgiven ? 2 : 1).map((
        { text, beside },
      ) => (
        <p
          key={text}
          class={beside.some(({ isMissed }) => isMissed) ? "costly" : undefined}
        >
          {unbroken(text)}
          {beside.map((note) => (
            <span key={note.text}>{`; ${unbroken(note.text)}`}</span>
          ))}
        </p>
      ))}
    </>
  );
}
