/**
 * Stores the learner's progress in the browser between visits.
 *
 * @module
 */
import { useCallback, useState } from "preact/hooks";

const KEY = "gossip-glomers.lessons";

export interface LessonProgress {
  /**
   * Returns whether the learner has completed the item that `address`
   * identifies. An item is either a lesson step or one of the step's example
   * runs, which are called claims.
   */
  has(address: string): boolean;
  add(address: string): void;
}

/** Returns the address of a step's claim, given its zero-based index. */
export const claimAddress = (step: string, index: number): string =>
  `${step}#${index}`;

export function useProgress(): LessonProgress {
  const [done, setDone] = useState<ReadonlySet<string>>(load);
  const add = useCallback((address: string) => {
    setDone((before) => {
      if (before.has(address)) return before;
      const after = new Set([...before, address]);
      save(after);
      return after;
    });
  }, []);
  return { has: (address) => done.has(address), add };
}

/** Loads the saved progress, or returns an empty set if there is none. */
function load(): ReadonlySet<string> {
  try {
    const found: unknown = JSON.parse(localStorage.getItem(KEY) ?? "[]");
    return new Set(
      Array.isArray(found)
        ? found.filter((item) => typeof item === "string")
        : [],
    );
  } catch {
    return new Set(); // Storage is blocked or holds invalid data.
  }
}

function save(done: ReadonlySet<string>): void {
  try {
    localStorage.setItem(KEY, JSON.stringify([...done]));
  } catch {
    // Ignore storage errors. The progress is still kept in memory while the
    // page is open.
  }
}
