/**
 * The root component of a report, which owns the view state and the keyboard
 * shortcuts.
 *
 * @module
 */
import { type RunDocument, subjectOf } from "@glomers/analysis";
import { Fragment } from "preact";
import {
  useCallback,
  useEffect,
  useMemo,
  useRef,
  useState,
} from "preact/hooks";
import { namedIn } from "../tables/rows.ts";
import { computeHighlight, type HighlightMode } from "../diagram/highlight.ts";
import { operationOf, timesOf, windowOf } from "../diagram/initial_view.ts";
import {
  type DiagramState,
  formatFragment,
  parseFragment,
} from "../diagram/url_fragment.ts";
import { type Scene, sceneOf, type Selection } from "../diagram/scene.ts";
import { alongChain, alongLane } from "../diagram/messages/steps.ts";
import { around, pan, type View, whole, zoom } from "../diagram/view.ts";
import { Diagram } from "../diagram/diagram.tsx";
import { filterMessages } from "../diagram/messages/filter.ts";
import { Keys } from "./keys.tsx";
import { Minimap } from "../diagram/minimap.tsx";
import { OneOf } from "../ui/choice.tsx";
import { Panel } from "../diagram/panel.tsx";
import { type Actions } from "./actions.ts";
import { openingOf, RunScreen, workloadPictureOf } from "./run_screen.tsx";
import { Player } from "../playback/player.ts";
import { Pace } from "../playback/pace.ts";
import { shapeOf } from "../playback/shape.ts";
import { VariablesPanel } from "../variables/variables.tsx";
import { Tabs } from "./tabs.tsx";

/**
 * The debounce delay in ms. The tabs and the URL are updated once the view has
 * been unchanged for this long.
 */
const SETTLE_MS = 150;

/**
 * The left and right bounds within which the playhead is kept during playback,
 * as fractions of the view's width.
 */
const [NEAREST, FARTHEST] = [0.1, 0.85];

/** How far an arrow key scrolls the lanes, in pixels. */
const SCROLL_STEP = 60;

/** A page that embeds the report and manages the URL itself. */
export interface Host {
  /** The host's player, which controls the report's playback time. */
  readonly player: Player;
}

/** Renders a report. Without a `host`, the report is the whole page. */
export function Report({ run, host }: {
  readonly run: RunDocument;
  readonly host?: Host;
}) {
  const scene = useMemo(() => sceneOf(run), [run]);
  const [place, go, latest] = usePlace(scene, host === undefined);
  const { view, selection, lighting, finding } = place;
  const [filter, setFilter] = useState("");
  const [hasKeys, showKeys] = useState(false);
  const [scroll, setScroll] = useState(0);
  const [traced, setTraced] = useState<string | number | undefined>();
  const subject = traced ?? subjectOf(run.findings[finding]);
  // The selection affects the highlight only in "cone" mode, which highlights
  // the selection's causes and effects.
  const chosen = lighting === "cone" ? selection : undefined;
  const light = useMemo(
    () => computeHighlight(lighting, scene, chosen, subject),
    [scene, chosen, lighting, subject],
  );
  const shown = useMemo(() => filterMessages(filter, run), [filter, run]);
  const wrong = useMemo(() => namedIn(run), [run]);
  const actions = useMemo((): Actions => ({
    setView: (view) => go({ view }),
    select: (selection) => go({ selection }),
    show(selection) {
      go({ selection, view: around(timesOf(run, selection), run.duration) });
    },
    trace(value, times) {
      setTraced(value);
      go({ lighting: "value", view: around(times, run.duration) });
    },
  }), [run, go]);
  const find = useCallback((finding: number) => {
    const count = run.findings.length;
    setTraced(undefined);
    if (count > 0) go(placeOfFinding(scene, (finding + count) % count));
  }, [run, scene, go]);

  const defaultPlayer = useMemo(() => {
    const player = new Player();
    const pace = new Pace(run, shapeOf(run).fold);
    const played = {
      duration: run.duration,
      after: (time: number, passed: number) => pace.after(time, passed),
    };
    player.load(played, openingOf(run));
    return player;
  }, [run]);
  const player = host?.player ?? defaultPlayer;
  useEffect(() => {
    const press = (event: KeyboardEvent) => {
      if (event.ctrlKey || event.metaKey || event.altKey) return;
      if (document.querySelector("dialog[open]")) return;
      const { key } = event;
      // Use the composed path so that targets inside a shadow tree are found.
      const [target] = event.composedPath();
      if (target instanceof HTMLInputElement) {
        if (key === "Escape") target.blur();
        return;
      }
      if (target instanceof HTMLSelectElement) return;
      // Keys typed into an editor are text, not shortcuts.
      if (target instanceof HTMLElement && target.isContentEditable) return;
      const { view, selection, lighting, finding } = latest.current;
      const { duration } = run;
      const middle = (view.start + view.end) / 2;
      const step = (view.end - view.start) * 0.2;
      const toggle = (mode: HighlightMode) =>
        go({ lighting: lighting === mode ? "all" : mode });
      const follow = (next: typeof alongChain, direction: -1 | 1) => {
        const found = selection && next(scene, selection, direction);
        if (found) {
          go({ selection: found, view: viewContaining(run, view, found) });
        }
      };
      const keys: Record<string, () => void> = {
        w: () => go({ view: zoom(view, 0.7, middle, duration) }),
        s: () => go({ view: zoom(view, 1 / 0.7, middle, duration) }),
        a: () => go({ view: pan(view, -step, duration) }),
        d: () => go({ view: pan(view, step, duration) }),
        0: () => go({ view: whole(duration) }),
        c: () => toggle("cone"),
        v: () => toggle("value"),
        n: () => find(finding + 1),
        p: () => find(finding - 1),
        "[": () => follow(alongChain, -1),
        "]": () => follow(alongChain, 1),
        "<": () => follow(alongLane, -1),
        ">": () => follow(alongLane, 1),
        ...host ? {} : { "?": () => showKeys(true) },
        "/": () => document.getElementById("filter")?.focus(),
        Escape: () =>
          go(
            lighting === "all" ? { selection: undefined } : {
              lighting: "all",
            },
          ),
      };
      // Tabs and lists handle the arrow keys themselves.
      if (target === document.body || target instanceof HTMLCanvasElement) {
        keys.ArrowLeft = keys.a;
        keys.ArrowRight = keys.d;
      }
      // Scroll the lanes with the up and down keys only if some lanes are out
      // of view. Otherwise, let these keys scroll the page.
      if (
        target === document.body && document.querySelector(".scrollbar")
      ) {
        keys.ArrowUp = () =>
          setScroll((offset) => Math.max(0, offset - SCROLL_STEP));
        keys.ArrowDown = () => setScroll((offset) => offset + SCROLL_STEP);
      }
      const act = keys[key];
      if (act === undefined) return;
      event.preventDefault();
      act();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, [run, scene, go, find, latest]);

  useEffect(() =>
    player.watch(() => {
      const { time, isPlaying } = player;
      // After playback has ended, let the user move the view freely.
      if (!isPlaying && time >= run.duration) return;
      const { view } = latest.current;
      const { start, end } = view;
      const position = (time - start) / (end - start);
      // Keep the playhead visible, with room ahead of it.
      const isOut = position < 0 || position > (isPlaying ? FARTHEST : 1);
      if (!isOut) return;
      const to = position > 1 || position < 0 ? NEAREST : FARTHEST;
      const moved = pan(view, (position - to) * (end - start), run.duration);
      if (moved.start !== start) go({ view: moved });
    }), [player, run, go, latest]);

  // Set the time at which a replay begins to the start of the initial view.
  // Later changes to the view do not affect this time.
  useEffect(() => player.opened(latest.current.view.start), [
    player,
    latest,
  ]);
  const isHost = host !== undefined;
  // In an embedded report, the host may have left the playhead anywhere.
  // Starting at -1 makes the effect below move the playhead to the first
  // finding.
  const shownFinding = useRef(isHost && run.findings.length > 0 ? -1 : 0);
  useEffect(() => {
    const isMotionReduced =
      matchMedia("(prefers-reduced-motion: reduce)").matches;
    if (finding !== shownFinding.current) player.show(openingOf(run, finding));
    else if (!isHost && run.findings.length === 0 && !isMotionReduced) {
      player.play();
    }
    shownFinding.current = finding;
    return () => isHost || player.pause();
  }, [player, run, finding, isHost]);

  const settled = useSettled(view, SETTLE_MS);
  const tabs = useMemo(
    () => (
      <Tabs
        run={run}
        view={settled}
        actions={actions}
        first={isHost || workloadPictureOf(run) === undefined ? 0 : 1}
      />
    ),
    [run, settled, actions, isHost],
  );
  const panel = useMemo(
    () => <Panel scene={scene} selection={selection} actions={actions} />,
    [scene, selection, actions],
  );
  const everything = (
    <>
      <div class="bar">
        <label>
          Filter{" "}
          <input
            id="filter"
            type="search"
            placeholder="node, type, key, value, text"
            value={filter}
            onInput={(event) => setFilter(event.currentTarget.value)}
          />
        </label>
        <OneOf<HighlightMode>
          label="Highlight"
          now={lighting}
          choose={(lighting) => go({ lighting })}
          all={[
            ["all", "All"],
            [
              "cone",
              <Fragment key="cone">
                Causes and effects <kbd>c</kbd>
              </Fragment>,
            ],
            ...subject === undefined ? [] : [
              [
                "value",
                <Fragment key="value">
                  Route of {String(subject)} <kbd>v</kbd>
                </Fragment>,
              ] as const,
            ],
          ]}
        />
        <button
          type="button"
          class="link"
          onClick={() => go({ view: whole(run.duration) })}
        >
          Whole run <kbd>0</kbd>
        </button>
        <button type="button" class="link" onClick={() => showKeys(true)}>
          Keys <kbd>?</kbd>
        </button>
      </div>
      {(run.messages?.sampling ?? 1) > 1 && (
        <p class="sampled">
          Because this run is long, the diagram shows one in{" "}
          {run.messages?.sampling}{" "}
          messages between servers. All client messages are shown.
        </p>
      )}
      <div
        class={run.variables?.steps.length ? "stage with-variables" : "stage"}
      >
        <Diagram
          scene={scene}
          view={view}
          scroll={scroll}
          setScroll={setScroll}
          looks={{ selection, light, shown, wrong }}
          actions={actions}
          playhead={player}
        />
        {panel}
      </div>
      <Minimap scene={scene} view={view} look={actions.setView} wrong={wrong} />
      {run.variables && (
        <VariablesPanel
          run={run}
          variables={run.variables}
          player={player}
          selection={selection}
          actions={actions}
        />
      )}
    </>
  );
  const keys = hasKeys && <Keys close={() => showKeys(false)} />;
  return (
    <>
      <main>
        <RunScreen
          run={run}
          player={player}
          actions={actions}
          filter={setFilter}
          isInLab={host !== undefined}
          at={finding}
          go={find}
          subject={lighting === "value" ? subject : undefined}
          follow={(value) => {
            if (value !== undefined) setTraced(value);
            go({ lighting: value === undefined ? "all" : "value" });
          }}
        />
        <section id="messages" tabIndex={-1} aria-labelledby="every-message">
          <h2 id="every-message">All messages</h2>
          {everything}
        </section>
        <section id="more" tabIndex={-1} aria-labelledby="more-about">
          <h2 id="more-about">More about this run</h2>
          {tabs}
        </section>
      </main>
      {keys}
    </>
  );
}

/**
 * Holds the diagram's state. If the report manages the URL, also keeps the
 * state in sync with the URL fragment.
 */
function usePlace(scene: Scene, hasAddress: boolean) {
  const { run } = scene;
  const [place, setPlace] = useState<DiagramState>(() =>
    (hasAddress ? parseFragment(location.hash, run) : undefined) ??
      placeOfFinding(scene, 0)
  );
  /** The latest state, including changes that have not been rendered yet. */
  const latest = useRef(place);
  const go = useCallback((change: Partial<DiagramState>) => {
    latest.current = { ...latest.current, ...change };
    setPlace(latest.current);
  }, []);
  useEffect(() => {
    if (!hasAddress) return;
    const open = () => go(parseFragment(location.hash, run) ?? {});
    addEventListener("hashchange", open);
    return () => removeEventListener("hashchange", open);
  }, [run, go, hasAddress]);
  const settled = useSettled(place, SETTLE_MS);
  const first = useRef(place);
  useEffect(() => {
    // Leave the URL unchanged until the user changes the view.
    if (!hasAddress || settled === first.current) return;
    history.replaceState(null, "", formatFragment(settled));
  }, [settled, hasAddress]);
  return [place, go, latest] as const;
}

/**
 * Returns a debounced value, which updates once it has been unchanged for `ms`.
 */
function useSettled<T>(value: T, ms: number): T {
  const [settled, set] = useState(value);
  useEffect(() => {
    const timer = setTimeout(() => set(() => value), ms);
    return () => clearTimeout(timer);
  }, [value, ms]);
  return settled;
}

/**
 * Returns the diagram state for a finding. The state shows the finding's time
 * range, selects its operation and highlights the route of its value.
 */
const placeOfFinding = (scene: Scene, finding: number): DiagramState => ({
  finding,
  view: windowOf(scene, finding),
  selection: operationOf(scene.run, finding),
  lighting: subjectOf(scene.run.findings[finding]) === undefined
    ? "all"
    : "value",
});

/**
 * Returns a view that contains the selection, panning or zooming out only if
 * necessary.
 */
function viewContaining(
  run: RunDocument,
  view: View,
  selection: Selection,
): View {
  const [start, end] = timesOf(run, selection);
  if (view.start <= start && end <= view.end) return view;
  if (end - start > view.end - view.start) {
    return around([start, end], run.duration);
  }
  return pan(view, (start + end - view.start - view.end) / 2, run.duration);
}
