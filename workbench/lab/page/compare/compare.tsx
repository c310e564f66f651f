/**
 * The comparison screen, which shows two runs side by side. It can also run a
 * sweep, which repeats a run with different values of one setting.
 *
 * @module
 */
import { basename } from "pathe";
import {
  useCallback,
  useEffect,
  useMemo,
  useRef,
  useState,
} from "preact/hooks";
import { messageOf } from "@glomers/maelstrom/basics";
import { Picture, PlaybackControls, type Player } from "@glomers/viewer";
import { momentsOf, shapeOf, step } from "@glomers/viewer/playback";
import { type RunDocument } from "@glomers/analysis";
import { factsOf, verdictOf } from "@glomers/viewer/text";
import { isSamePlan, type Plan, programOf, runOf } from "../../run/plan.ts";
import { type ProgramSource } from "../../run/protocol.ts";
import {
  describeFaultSettings,
  describeLatency,
  describeLoad,
  missingFaultsNote,
  spanOf,
} from "../../run/run_summary.ts";
import {
  sweep,
  type SweepPoint,
  type SweepSetting,
  sweepSettingsFor,
} from "../../run/sweep.ts";
import { Frontier } from "./frontier.tsx";
import { JobCancelled, Runner } from "../worker.ts";
import { WorkerPool } from "../simulate/worker_pool.ts";

interface Side {
  readonly plan: Plan;
  readonly run: RunDocument;
}

interface Props {
  /** The right-hand run, which always uses the current settings. */
  readonly now: Side;
  readonly player: Player;
  readonly sourceOf: (plan: Plan) => ProgramSource;
  readonly openSettings: () => void;
  readonly back: () => void;
}

export function Compare(props: Props) {
  const { now, player, sourceOf, openSettings, back } = props;
  const [baseline, setBaseline] = useState(now);
  const { seed } = now.plan.run;
  // Rerun the baseline when the seed changes, so that both runs use the same
  // seed.
  useEffect(() => {
    if (baseline.plan.run.seed === seed) return;
    const plan = { ...baseline.plan, run: { ...baseline.plan.run, seed } };
    const runner = new Runner();
    runner.run({
      run: runOf(plan),
      source: sourceOf(plan),
      wantsDocument: true,
    }).then(
      ({ document }) => document && setBaseline({ plan, run: document }),
      (error) => {
        if (!(error instanceof JobCancelled)) throw error;
      },
    );
    return () => runner.close();
  }, [baseline, seed, sourceOf]);
  const longer = baseline.run.duration > now.run.duration
    ? baseline.run
    : now.run;
  const shape = useMemo(() => shapeOf(longer), [longer]);
  const moments = useMemo(() => momentsOf(longer), [longer]);
  const isSame = isSamePlan(baseline.plan, now.plan);
  return (
    <main class="compare">
      <div class="head-line">
        <h1>
          {isSame ? "Change a setting to compare two runs" : "Before and after"}
        </h1>
        <button type="button" class="do" onClick={openSettings}>
          Change a setting
        </button>
        {!isSame && (
          <button
            type="button"
            class="link"
            onClick={() => setBaseline(now)}
          >
            Use the right-hand run as the baseline
          </button>
        )}
        <button type="button" class="link" onClick={back}>Done</button>
      </div>
      <div class="sides">
        {[baseline, now].map((side, i) => (
          <Half key={i} {...side} player={player} isNow={i === 1} />
        ))}
      </div>
      <section class="cluster one-clock" aria-label="Time">
        <PlaybackControls
          shape={shape}
          player={player}
          step={(time, direction) => step(moments, time, direction)}
        />
      </section>
      <Sweep plan={now.plan} sourceOf={sourceOf} />
    </main>
  );
}

/**
 * Renders one of the two clusters. Both use the same player, so their playback
 * is synchronized.
 */
function Half({ plan, run, player, isNow }: Side & {
  readonly player: Player;
  readonly isNow: boolean;
}) {
  const mood = moodOf(run);
  const missing = missingFaultsNote(plan.run, run);
  return (
    <section
      class={`cluster ${mood ?? ""}`}
      aria-label={isNow ? "After" : "Before"}
    >
      <div class="run-summary">
        <p>
          <small>{spanOf(run)}</small>
          {verdictOf(run)}
        </p>
        {missing && <p class="missing">{missing}</p>}
        {factsOf(run).map(({ text }) => <p key={text}>{text}</p>)}
      </div>
      <Picture
        run={run}
        player={player}
        mood={mood}
        label={`${verdictOf(run)}.`}
      />
      <p class="terms">
        {basename(programOf(plan.run))}: {describeLoad(plan.run)},{" "}
        {describeLatency(plan.run)}, {describeFaultSettings(plan.run)}
      </p>
    </section>
  );
}

const moodOf = ({ valid }: RunDocument) =>
  valid === true ? "good" : valid === false ? "bad" : undefined;

function Sweep({ plan, sourceOf }: {
  readonly plan: Plan;
  readonly sourceOf: Props["sourceOf"];
}) {
  const { files, main } = sourceOf(plan);
  const settings = sweepSettingsFor(files[main] ?? "");
  const [setting, setSetting] = useState<SweepSetting>(settings[0]);
  const [values, setValues] = useState(settings[0].values);
  const [points, setPoints] = useState<readonly SweepPoint[]>([]);
  const [state, setState] = useState("");
  const pool = useRef<WorkerPool>();
  useEffect(() => () => pool.current?.close(), []);
  const run = useCallback(async () => {
    pool.current?.close();
    const source = sourceOf(plan);
    const workers = pool.current = new WorkerPool(source);
    const found: SweepPoint[] = [];
    setPoints([]);
    setState("Running …");
    try {
      for await (
        const point of sweep(
          runOf(plan),
          setting,
          values,
          (run) => workers.measure({ run }, source),
        )
      ) {
        found.push(point);
        if (pool.current === workers) setPoints([...found]);
      }
      setState("");
    } catch (error) {
      if (error instanceof JobCancelled) return;
      setState(messageOf(error));
    } finally {
      workers.close();
    }
  }, [plan, setting, values, sourceOf]);
  return (
    <section class="sweep" aria-label="Sweep a setting">
      <h2>Sweep a setting</h2>
      <form
        onSubmit={(event) => {
          event.preventDefault();
          run();
        }}
      >
        <select
          aria-label="Setting"
          value={setting.name}
          onChange={({ currentTarget: { value } }) => {
            const chosen = settings.find(({ name }) => name === value);
            if (chosen === undefined) return;
            setSetting(chosen);
            setValues(chosen.values);
            setPoints([]);
          }}
        >
          {settings.map(({ name }) => (
            <option key={name} value={name}>{name}</option>
          ))}
        </select>
        <input
          type="text"
          aria-label="Values to try"
          value={values}
          onInput={({ currentTarget: { value } }) => setValues(value)}
        />
        <button type="submit" class="do">Run the sweep</button>
        <span role="status">{state}</span>
      </form>
      {points.length > 0 && (
        <Frontier points={points} run={runOf(plan)} setting={setting.name} />
      )}
    </section>
  );
}
