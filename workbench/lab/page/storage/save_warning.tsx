/**
 * The warning that appears on every screen while work cannot be saved.
 *
 * @module
 */
import { type SaveProblem } from "./saved_values.ts";
import { useSavedValues } from "./use_saved_values.ts";

const reasons: Readonly<Record<SaveProblem, string>> = {
  full: "the browser's storage for this site is full",
  unavailable: "the browser blocks storage for this site",
  conflict: "another tab has saved a different version",
};

export function SaveWarning() {
  const values = useSavedValues();
  const { problem, hasUnsaved } = values;
  if (problem === undefined || !hasUnsaved) return null;
  return (
    <p class="error-message" role="alert">
      Your work is not saved, because{" "}
      {reasons[problem]}. Download or copy your code before you close or reload
      this tab. {problem === "conflict" && (
        <button
          type="button"
          class="link"
          onClick={() => values.overwrite()}
        >
          Replace the other tab's version
        </button>
      )}
    </p>
  );
}
