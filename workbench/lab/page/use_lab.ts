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
import {
  type Plan,
  planFor,
  programOf,
  runOf,
  withStep,
  withView,
} from "../run/plan.ts";
import { justAfter, opensAt } from "../run/playback.ts";
import {
  type ErrorReport,
  type JobResult,
  type ProgramSource,
} from "../run/protocol.ts";
import { withProgram } from "../run/program_defaults.ts";
import { resultKey } from "../run/result_key.ts";
import { compileModuleFile, useDroppedFile } from "./editor/module_file.tsx";
import { play } from "./cluster/play.ts";
import { useCurrentPrograms } from "./current_programs.ts";
import { useAddress } from "./use_address.ts";
import { simulate, useResult, useRunner } from "./use_result.ts";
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

/** The displayed result, which is either an outcome or a failure. */
interface Shown {
  readonly plan: Plan;
  /** Whether it belongs to the current program and settings. */
  readonly isCurrent: boolean;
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
  const [progress, setProgress] = useState<number>();
  const player = useMemo(() => new Player(), []);
  const programs = useCurrentPrograms(catalog);
  const runner = useRunner();
  useEffect(() => {
    const timer = setTimeout(() => runner.warm(), WARM_UP);
    return () => clearTimeout(timer);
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
  const last = useRef<Plan | undefined>(undefined);
  last.current = plan ?? last.current;

  const visit = useAddress({ place, last, setPlace, setErrorMessage });

  const [compiled, setCompiled] = useState<ProgramSource["compiled"]>();
  const sourceOf = (plan: Plan): ProgramSource => ({
    main: programOf(plan.run),
    files: { ...programs, ...plan.edits },
    compiled,
  });

  /** The last plan that ran. */
  const before = useRef<Pick<Shown, "plan" | "series"> | undefined>(undefined);
  const next = useRef<number | undefined>(undefined);
  const perform = async (plan: Plan, signal: AbortSignal) => {
    setProgress(0);
    const end = () => setProgress(undefined);
    signal.addEventListener("abort", end);
    const job = {
      run: runOf(plan),
      source: sourceOf(plan),
      wantsDocument: true,
      wantsVariables: true,
    } as const;
    const outcome = await simulate(runner, job, signal, {
      progressed: setProgress,
    }).finally(() => signal.aborted || end());
    const { plan: last, series = 0 } = before.current ?? {};
    const { document } = outcome;
    // If only the manual faults changed, playback continues from the same time.
    const isContinuation = last?.run === plan.run && last.edits === plan.edits;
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
    before.current = { plan, series: isContinuation ? series : series + 1 };
    return { ...before.current, outcome };
  };
  const wanted = plan?.view === "simulate" ? undefined : plan;
  const { value, failure, isCurrent, repeat } = useResult(
    wanted && resultKey(runOf(wanted), sourceOf(wanted)),
    (signal) => perform(wanted!, signal),
    // Opening the same run again restarts its playback.
    { delay: before.current ? DEBOUNCE : 0, repeatOn: [wanted?.run] },
  );
  const shown: Shown | undefined = value
    ? { ...value, ...isCurrent && { plan: wanted }, isCurrent }
    : plan && failure && { plan, series: 0, failure, isCurrent };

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
    openFound(run, explanation) {
      if (plan === undefined) return;
      const found = withView(planFor(plan, run), "story");
      visit({
        screen: "plan",
        plan: { ...found, lesson: undefined, explanation },
      });
    },
    rerun: repeat,
  };
}
