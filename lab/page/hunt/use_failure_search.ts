/** Draws again when a hunt has news, but not for each run. @module */
import { useEffect, useReducer } from "preact/hooks";
import { type Hunter } from "../../run/failure_search.ts";

/** So often at most it is drawn anew, in ms: nobody looks faster. */
const OFTEN = 100;

export function useHunter(hunter: Hunter): void {
  const [, draw] = useReducer((n: number) => n + 1, 0);
  useEffect(() => {
    let last = 0;
    let timer: ReturnType<typeof setTimeout> | undefined;
    const now = () => {
      clearTimeout(timer);
      timer = undefined;
      last = performance.now();
      draw(undefined);
    };
    const forget = hunter.watch(() => {
      if (performance.now() - last > OFTEN) now();
      else timer ??= setTimeout(now, OFTEN);
    });
    return () => {
      clearTimeout(timer);
      forget();
    };
  }, [hunter]);
}
