/**
 * The bar above an exercise's editor, which shows whether the code is saved and
 * lets the learner download it, reset it or hide the task.
 *
 * @module
 */
import { useState } from "preact/hooks";
import { withPortableImports } from "../../run/portable_imports.ts";
import { save } from "../download.ts";
import { type SaveProblem } from "../storage/saved_values.ts";
import { Confirmation } from "./dialog.tsx";
import { Tick } from "./tick.tsx";

interface Props {
  readonly isTaskOpen: boolean;
  readonly toggleTask: () => void;
  readonly file: string;
  readonly code: string;
  readonly problem: SaveProblem | undefined;
  /** Restores the starter. It is omitted if the code is unedited. */
  readonly reset?: () => void;
}

export function Toolbar(
  { isTaskOpen, toggleTask, file, code, problem, reset }: Props,
) {
  const [isConfirming, setConfirming] = useState(false);
  return (
    <header class="exercise-toolbar">
      <button
        type="button"
        class="link task-toggle"
        aria-expanded={isTaskOpen}
        onClick={toggleTask}
      >
        {isTaskOpen ? "Hide task" : "Show task"}
      </button>
      <b>{file}</b>
      {problem === undefined
        ? (
          <span class="soft">
            <Tick /> Saved
          </span>
        )
        : <span class="not-saved">Not saved</span>}
      {reset && (
        <button
          type="button"
          class="link"
          onClick={() => setConfirming(true)}
        >
          Reset
        </button>
      )}
      <button
        type="button"
        class="link"
        onClick={() => save(file, withPortableImports(code))}
      >
        Download
      </button>
      {isConfirming && (
        <Confirmation
          title="Reset to the starter?"
          action="Reset my code"
          confirm={() => {
            reset?.();
            setConfirming(false);
          }}
          close={() => setConfirming(false)}
        >
          The starter will replace your code in{" "}
          {file}, which all stages of this challenge share. Passed stages remain
          passed.
        </Confirmation>
      )}
    </header>
  );
}
