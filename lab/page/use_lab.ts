/**
 * What the lab is about: the place that its address has, and what came of the run
 * there.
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
import { messageOf } from "../../lib/errors.ts";
import { Player } from "../../viewer/playback/player.ts";
import { type SimulatedRun } from "../../workbench/cluster/run_options.ts";
import { type Catalog } from "../run/catalog.ts";
import { type Deed } from "../run/fault_actions.ts";
import { Hunter } from "../run/failure_search.ts";
import { firstPlan, momentOfLesson, type Place } from "../run/routes.ts";
import { type Plan, planFor, programOf, runOf, withStep } from "../run/plan.ts";
import { justAfter, opensAt } from "../run/playback.ts";
import {
  type Failure,
  type Outcome,
  type ProgramSource,
} from "../run/protocol.ts";
import { withProgram } from "../run/program_defaults.ts";
import { moduleIn, useDroppedFile } from "./editor/module_file.tsx";
import { play } from "./cluster/play.ts";
import { useProgramsNow } from "./current_programs.ts";
import { useAddress } from "./use_address.ts";
import { JobCancelled, JobFailed, Runner } from "./worker.ts";
import { WorkerPool } from "./hunt/worker_pool.ts";

/** So long nobody changes anything before the cluster runs again, in ms. */
const REST = 150;
/** What is on the first screen comes before the worker that it does not need. */
const WARM_UP = 1500;

/** What there is to see: of this plan, or of the last that could be run. */
export interface Shown {
  readonly plan: Plan;
  /** The same as long as it is the same run but for what a hand did. */
  readonly series: number;
  readonly outcome?: Outcome;
  readonly failure?: Failure;
}

export interface Lab {
  /** Absent until the address is read. */
  readonly place: Place | undefined;
  /** Why the address, or a file, can't be read. */
  readonly trouble: string;
  readonly shown: Shown | undefined;
  /** Seconds of the run that is under way. */
  readonly progress: number | undefined;
  readonly player: Player;
  readonly hunter: Hunter;
  /** The texts of all programs, without what was changed here. */
  readonly programs: Catalog["programs"];
  /** A moment to be looked at closely, in ms: each object once. */
  readonly moment: { readonly time: number } | undefined;
  /** Changes the plan where one is. */
  change(how: (plan: Plan) => Plan): void;
  /** Goes to another place: whoever goes back comes here again. */
  visit(place: Place): void;
  /** Shows a plan at a moment, in ms. */
  visitAt(plan: Plan, time: number | undefined): void;
  /** Does something to the cluster at the playhead's moment. */
  act(deed: Deed): void;
  /** Shows a run that a hunt has found; `from`: only if that is there still. */
  openFound(run: SimulatedRun, from?: Plan): void;
  sourceOf(plan: Plan): ProgramSource;
  /** Makes a file with WebAssembly the program. */
  takeFile(file: File): void;
  /** Runs the same once more. */
  again(): void;
}

export function useLab(catalog: Catalog): Lab {
  const [place, setPlace] = useState<Place>();
  const [trouble, setTrouble] = useState("");
  const [shown, setShown] = useState<Shown>();
  const [progress, setProgress] = useState<number>();
  const [moment, setMoment] = useState<{ readonly time: number }>();
  const player = useMemo(() => new Player(), []);
  const programs = useProgramsNow(catalog);
  const runner = useMemo(() => new Runner(), []);
  useEffect(() => {
    const timer = setTimeout(() => runner.warm(), WARM_UP);
    return () => {
      clearTimeout(timer);
      runner.close();
    };
  }, [runner]);
  // Here, so that a hunt goes on while one of its runs is looked at.
  const hunter = useMemo(
    () => new Hunter((source) => new WorkerPool(source)),
    [],
  );
  useEffect(() => () => {
    hunter.stop();
    hunter.stopShrinking();
  }, [hunter]);

  const plan = place?.screen === "plan" ? place.plan : undefined;
  const last = useRef<Plan>();
  last.current = plan ?? last.current;

  const visit = useAddress({ place, last, setPlace, setTrouble });

  // A file that is saved is run again; others don't matter.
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
        want: "document",
      }, { progressed: (time) => setProgress(time / 1000) });
      const { document } = outcome;
      // With a step more it is the same run up to that.
      const goesOn = last?.run === plan.run && last.edits === plan.edits;
      const time = next.current;
      next.current = undefined;
      if (document) {
        if (time !== undefined) play(player, document, time, true);
        else if (goesOn) play(player, document, player.time, !player.isPlaying);
        else {
          const told = momentOfLesson(plan, catalog.pages);
          play(player, document, told ?? opensAt(document));
        }
      }
      setMoment(time === undefined ? undefined : { time });
      show({ plan, outcome, series: goesOn ? series : series + 1 });
    } catch (error) {
      if (error instanceof JobCancelled) return;
      const failure = error instanceof JobFailed
        ? error.failure
        : { message: messageOf(error) };
      show({ plan, outcome: old, failure, series });
    }
    setProgress(undefined);
  }, [runner, player, sourceOf, show, catalog]);
  // Not when only another view of it is looked at.
  const isFirst = useRef(true);
  const isSeen = plan?.view !== "hunt";
  useEffect(() => {
    if (plan === undefined || !isSeen) return;
    const timer = setTimeout(() => perform(plan), isFirst.current ? 0 : REST);
    isFirst.current = false;
    return () => clearTimeout(timer);
  }, [plan?.run, plan?.steps, plan?.edits, isSeen, saved, perform]);

  const change = useCallback((how: (plan: Plan) => Plan) => {
    setTrouble("");
    setPlace((place) =>
      place?.screen === "plan" ? { ...place, plan: how(place.plan) } : place
    );
  }, []);
  const takeFile = useCallback(async (file: File) => {
    try {
      const module = await moduleIn(file);
      setCompiled((before) => ({ ...before, [file.name]: module }));
      const plan = last.current ?? firstPlan("play");
      const run = withProgram(plan.run, { path: file.name, text: "" });
      visit({ screen: "plan", plan: { ...plan, run, lesson: undefined } });
      setTrouble("");
    } catch (error) {
      setTrouble(messageOf(error));
    }
  }, [visit]);
  useDroppedFile(takeFile);
  return {
    place,
    trouble,
    shown,
    progress,
    player,
    hunter,
    programs,
    moment,
    change,
    visit,
    sourceOf,
    takeFile,
    visitAt: useCallback((to, time) => {
      next.current = time;
      visit({ screen: "plan", plan: to });
    }, [visit]),
    act: useCallback((deed) => {
      const at = justAfter(player.time);
      player.seek(at);
      change((plan) => withStep(plan, { ...deed, at }));
    }, [player, change]),
    openFound: useCallback((run, from) => {
      change((plan) =>
        from === undefined || from === plan
          ? { ...planFor(plan, run), view: "story", lesson: undefined }
          : plan
      );
    }, [change]),
    again: useCallback(() => {
      if (last.current) perform(last.current);
    }, [perform]),
  };
}
