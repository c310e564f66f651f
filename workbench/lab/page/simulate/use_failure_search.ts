/**
 * Rerenders a component, at a limited rate, when the state of a search for
 * failing seeds changes.
 *
 * @module
 */
import { useEffect, useReducer } from "preact/hooks";
import { type FailureSearch } from "../../run/failure_search.ts";

/** The minimum interval between renders, in ms. */
const RENDER_INTERVAL = 100;

export function useWatched(watched: Pick<FailureSearch, "watch">): void {
  const [, draw] = useReducer((n: number) => n + 1, 0);
  useEffect(() => {
    let last = 0;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const renderNow = () => {
      clearTimeout(timer);
      timer = undefined;
      last = performance.now();
      draw(undefined);
    };
    const unwatch = watched.watch(() => {
      if (performance.now() - last > RENDER_INTERVAL) renderNow();
      else timer ??= setTimeout(renderNow, RENDER_INTERVAL);
    });
    return () => {
      clearTimeout(timer);
      unwatch();
    };
  }, [watched]);
}
