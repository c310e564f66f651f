/**
 * The lab's state: the screen and run that the URL selects, and the outcome of
 * that run.
 *
 * @module
 */
import {
  useCallback,
  useEffect,
  useMemo,
  useRef,
  useState,
} from "preact/hooks";
import { messageOf } from "@glomers/maelstrom/basics";
import { Player } from "@glomers/viewer";
import { type SimulatedRun } from "@glomers/cluster/options";
import { type Explanation } from "@glomers/analysis/explanation";
import { type Catalog } from "../run/catalog.ts";
import { type FaultAction } from "../run/fault_actions.ts";
import { FailureSearch } from "../run/failure_search.ts";
import { firstPlan, momentOfLesson, type Place } from "../run/routes.ts";
import { type Plan, planFor, programOf, runOf, withStep } from "../run/plan.ts";
import { justAfter, opensAt } from "../run/playback.ts";
import {
  type ErrorReport,
  JobFailed,
  type JobResult,
  type ProgramSource,
} from "../run/protocol.ts";
import { withProgram } from "../run/program_defaults.ts";
import { compileModuleFile, useDroppedFile } from "./editor/module_file.tsx";
import { play } from "./cluster/play.ts";
import { useCurrentPrograms } from "./current_programs.ts";
import { useAddress } from "./use_address.ts";
import { JobCancelled, Runner } from "./worker.ts";
import { WorkerPool } from "./simulate/worker_pool.ts";

/**
 * How long the plan (the settings, program edits and injected faults) must stay
 * unchanged before the simulation runs again, in ms.
 */
const DEBOUNCE = 150;
/**
 * The delay before the worker starts, in ms, so that the start screen loads
 * first.
 */
const WARM_UP = 1500;

/**
 * The displayed result. If `plan` failed to run, `outcome` is the outcome of
 * the last plan that ran.
 */
interface Shown {
  readonly plan: Plan;
  /**
   * A counter that increases with each run, except when the run differs from
   * the previous run only in the faults that the user injected.
   */
  readonly series: number;
  readonly outcome?: JobResult;
  readonly failure?: ErrorReport;
}

export interface Lab {
  /**
   * The current screen and its plan, or undefined until the URL has been
   * parsed.
   */
  readonly place: Place | undefined;
  /** The error from reading the URL or a file, or an empty string. */
  readonly error: string;
  readonly shown: Shown | undefined;
  /** The share of its virtual time that the run in progress has reached. */
  readonly progress: number | undefined;
  readonly player: Player;
  readonly failureSearch: FailureSearch;
  /** The source code of every program, without the edits made in the page. */
  readonly programs: Catalog["programs"];
  /** Updates the current plan. */
  change(how: (plan: Plan) => Plan): void;
  /** Navigates to a place and adds a history entry. */
  visit(place: Place): void;
  /** Navigates to a plan and pauses playback of its run at `time`, in ms. */
  visitAt(plan: Plan, time: number | undefined): void;
  /** Injects a fault at the playhead. */
  act(action: FaultAction): void;
  /** Opens a run found by a search over many seeds. */
  openFound(run: SimulatedRun, explanation?: Explanation): void;
  sourceOf(plan: Plan): ProgramSource;
  /** Loads a WebAssembly file as the node program. */
  loadModuleFile(file: File): void;
  /** Reruns the current plan. */
  rerun(): void;
}

export function useLab(catalog: Catalog): Lab {
  const [place, setPlace] = useState<Place>();
  const [errorMessage, setErrorMessage] = useState("");
  const [shown, setShown] = useState<Shown>();
  const [progress, setProgress] = useState<number>();
  const player = useMemo(() => new Player(), []);
  const programs = useCurrentPrograms(catalog);
  const runner = useMemo(() => new Runner(), []);
  useEffect(() => {
    const timer = setTimeout(() => runner.warm(), WARM_UP);
    return () => {
      clearTimeout(timer);
      runner.close();
    };
  }, [runner]);
  // The search is owned by this hook instead of the Simulate screen, so that it
  // continues while the user views a run on another screen.
  const failureSearch = useMemo(
    () => new FailureSearch((source) => new WorkerPool(source)),
    [],
  );
  useEffect(() => () => {
    failureSearch.stop();
    failureSearch.stopShrinking();
  }, [failureSearch]);

  const plan = place?.screen === "plan" ? place.plan : undefined;
  const last = useRef<Plan>();
  last.current = plan ?? last.current;

  const visit = useAddress({ place, last, setPlace, setErrorMessage });

  // When files change on disk, rerun only if the selected program's file is
  // among them.
  const main = plan && programOf(plan.run);
  const saved = main === undefined ? undefined : programs[main];
  const latest = useRef(programs);
  latest.current = programs;
  const [compiled, setCompiled] = useState<ProgramSource["compiled"]>();
  const sourceOf = useCallback((plan: Plan): ProgramSource => ({
    main: programOf(plan.run),
    files: { ...latest.current, ...plan.edits },
    compiled,
  }), [compiled]);

  const before = useRef<Shown>();
  const next = useRef<number>();
  const show = useCallback((shown: Shown) => {
    before.current = shown;
    setShown(shown);
  }, []);
  const perform = useCallback(async (plan: Plan) => {
    setProgress(0);
    const { plan: last, outcome: old, series = 0 } = before.current ?? {};
    try {
      const outcome = await runner.run({
        run: runOf(plan),
        source: sourceOf(plan),
        wantsDocument: true,
        wantsVariables: true,
      }, { progressed: setProgress });
      const { document } = outcome;
      // If only the manual faults changed, playback continues from the same
      // time.
      const isContinuation = last?.run === plan.run &&
        last.edits === plan.edits;
      const time = next.current;
      next.current = undefined;
      if (document) {
        if (time !== undefined) play(player, document, time, true);
        else if (isContinuation) {
          play(player, document, player.time, !player.isPlaying);
        } else {
          const lessonTime = momentOfLesson(plan, catalog.pages);
          play(player, document, lessonTime ?? opensAt(document));
        }
      }
      show({ plan, outcome, series: isContinuation ? series : series + 1 });
    } catch (error) {
      if (error instanceof JobCancelled) return;
      const failure = error instanceof JobFailed
        ? error.failure
        : { message: messageOf(error) };
      show({ plan, outcome: old, failure, series });
    }
    setProgress(undefined);
  }, [runner, player, sourceOf, show, catalog]);
  // Rerun when the plan changes, but not when only its view changes.
  const isFirst = useRef(true);
  const isSeen = plan?.view !== "simulate";
  useEffect(() => {
    if (plan === undefined || !isSeen) return;
    const timer = setTimeout(
      () => perform(plan),
      isFirst.current ? 0 : DEBOUNCE,
    );
    isFirst.current = false;
    return () => clearTimeout(timer);
  }, [plan?.run, plan?.steps, plan?.edits, isSeen, saved, perform]);

  const change = useCallback((how: (plan: Plan) => Plan) => {
    setErrorMessage("");
    setPlace((place) =>
      place?.screen === "plan" ? { ...place, plan: how(place.plan) } : place
    );
  }, []);
  const takeFile = useCallback(async (file: File) => {
    try {
      const module = await compileModuleFile(file);
      setCompiled((before) => ({ ...before, [file.name]: module }));
      const plan = last.current ?? firstPlan("play");
      const run = withProgram(plan.run, { path: file.name, text: "" });
      visit({ screen: "plan", plan: { ...plan, run, lesson: undefined } });
      setErrorMessage("");
    } catch (error) {
      setErrorMessage(messageOf(error));
    }
  }, [visit]);
  useDroppedFile(takeFile);
  return {
    place,
    error: errorMessage,
    shown,
    progress,
    player,
    failureSearch,
    programs,
    change,
    visit,
    sourceOf,
    loadModuleFile: takeFile,
    visitAt: useCallback((to, time) => {
      next.current = time;
      visit({ screen: "plan", plan: to });
    }, [visit]),
    act: useCallback((action) => {
      const at = justAfter(player.time);
      player.seek(at);
      change((plan) => withStep(plan, { ...action, at }));
    }, [player, change]),
    openFound: useCallback((run, explanation) => {
      change((plan) => ({
        ...planFor(plan, run),
        view: "story",
        lesson: undefined,
        explanation,
      }));
    }, [change]),
    rerun: useCallback(() => {
      if (last.current) perform(last.current);
    }, [perform]),
  };
}
