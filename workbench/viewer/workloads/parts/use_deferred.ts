/** Defers slow computations until the page has been painted. @module */
import { useEffect, useState } from "preact/hooks";
import { type RunDocument } from "@glomers/analysis";

/** A computation whose result is cached for each run. */
export interface Deferred<T> {
  make(run: RunDocument): T;
  readonly made: WeakMap<RunDocument, { readonly value: T }>;
}

export const later = <T>(make: (run: RunDocument) => T): Deferred<T> => ({
  make,
  made: new WeakMap(),
});

/**
 * Schedules a computation to run after the first paint. Returns its result, or
 * undefined if it has not run yet.
 */
export function useDeferred<T>(
  computation: Deferred<T>,
  run: RunDocument,
): T | undefined {
  const [, repaint] = useState(0);
  const made = computation.made.get(run);
  useEffect(() => {
    if (made !== undefined) return;
    const timer = setTimeout(() => {
      computation.made.set(run, { value: computation.make(run) });
      repaint((count) => count + 1);
    });
    return () => clearTimeout(timer);
  }, [run, made]);
  return made?.value;
}
