/**
 * How far a learner has come: kept in the browser, for the next time.
 *
 * @module
 */
import { useCallback, useState } from "preact/hooks";

const KEY = "gossip-glomers.lessons";

export interface Progress {
  /** Whether a step was read to its end, or a claim was tried. */
  has(what: string): boolean;
  add(what: string): void;
}

/** The address of a claim of a step's, from 0. */
export const claimOf = (step: string, at: number): string => `${step}#${at}`;

export function useProgress(): Progress {
  const [done, setDone] = useState<ReadonlySet<string>>(stored);
  const add = useCallback((what: string) => {
    setDone((before) => {
      if (before.has(what)) return before;
      const after = new Set([...before, what]);
      keep(after);
      return after;
    });
  }, []);
  return { has: (what) => done.has(what), add };
}

/** Nothing, where a browser keeps nothing for this page. */
function stored(): ReadonlySet<string> {
  try {
    const found: unknown = JSON.parse(localStorage.getItem(KEY) ?? "[]");
    return new Set(
      Array.isArray(found) ? found.filter((it) => typeof it === "string") : [],
    );
  } catch {
    return new Set(); // it is full, forbidden, or somebody else wrote there
  }
}

function keep(done: ReadonlySet<string>): void {
  try {
    localStorage.setItem(KEY, JSON.stringify([...done]));
  } catch {
    // For as long as the page is open it is known all the same.
  }
}
