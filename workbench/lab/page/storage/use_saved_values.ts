/**
 * Connects the saved values to the browser's local storage and to components.
 *
 * @module
 */
import { useLayoutEffect, useState } from "preact/hooks";
import { SavedValues } from "./saved_values.ts";

/** The values that all screens of the lab share. */
export const savedValues = new SavedValues(() => localStorage);

// Show the changes of other tabs, including changes that were made while this
// page was in the browser's back/forward cache.
addEventListener("storage", () => savedValues.notify());
addEventListener("pageshow", () => savedValues.notify());

// Ask for confirmation before unsaved work is lost.
addEventListener("beforeunload", (event) => {
  if (savedValues.hasUnsaved) event.preventDefault();
});

/** Returns the saved values and renders again whenever they change. */
export function useSavedValues(): SavedValues {
  const [, setVersion] = useState(0);
  useLayoutEffect(
    () => savedValues.subscribe(() => setVersion((version) => version + 1)),
    [],
  );
  return savedValues;
}
