/**
 * The state of a report's diagram, which the URL records.
 *
 * @module
 */
import { subjectOf } from "@glomers/analysis";
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { operationOf, windowOf } from "../diagram/initial_view.ts";
import {
  type DiagramState,
  formatFragment,
  parseFragment,
} from "../diagram/url_fragment.ts";
import { type Scene } from "../diagram/scene.ts";

/**
 * The debounce delay in ms. The tabs and the URL are updated once the view has
 * been unchanged for this long.
 */
export const SETTLE_MS = 150;

/** The diagram's state, and the means to change it. */
export interface DiagramPlace {
  readonly state: DiagramState;
  /** The latest state, including changes that have not been rendered yet. */
  readonly latest: { readonly current: DiagramState };
  go(change: Partial<DiagramState>): void;
}

/**
 * Holds the diagram's state. If the report manages the URL, also keeps the
 * state in sync with the URL fragment.
 */
export function usePlace(scene: Scene, hasAddress: boolean): DiagramPlace {
  const { run } = scene;
  const [place, setPlace] = useState<DiagramState>(() =>
    (hasAddress ? parseFragment(location.hash, run) : undefined) ??
      placeOfFinding(scene, 0)
  );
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
  return { state: place, latest, go };
}

/**
 * Returns a debounced value, which updates once it has been unchanged for `ms`.
 */
export function useSettled<T>(value: T, ms: number): T {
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
export const placeOfFinding = (
  scene: Scene,
  finding: number,
): DiagramState => ({
  finding,
  view: windowOf(scene, finding),
  selection: operationOf(scene.run, finding),
  lighting: subjectOf(scene.run.findings[finding]) === undefined
    ? "all"
    : "value",
});
