/**
 * Saves the user's edits in the Program editor, so that they survive a visit to
 * a lesson, which shows the unedited programs.
 *
 * @module
 */
import { wordsFor } from "../../../workbench/run/run_flags.ts";
import { type Plan, planOf, programOf } from "../../run/plan.ts";
import { type SavedValues } from "../storage/saved_values.ts";

const LAST_RUN = "draft-settings";

/** The edited text of each program, and the settings of the latest edit. */
export class Drafts {
  constructor(private readonly values: SavedValues) {}

  /** Returns the edited text of the program at `path`, if there is one. */
  text(path: string): string | undefined {
    return this.values.get(`draft.${path}`);
  }

  /** Saves the text of a plan's program. `undefined` discards the draft. */
  save({ run }: Plan, text: string | undefined): void {
    this.values.set(`draft.${programOf(run)}`, text);
    this.values.set(LAST_RUN, JSON.stringify(wordsFor(run)));
  }

  /** Adds the draft of a plan's program, unless the plan already edits it. */
  applyTo(plan: Plan): Plan {
    const path = programOf(plan.run);
    const text = plan.edits[path] ?? this.text(path);
    if (text === undefined) return plan;
    return { ...plan, edits: { ...plan.edits, [path]: text } };
  }

  /** Returns the plan of the latest edit, unless its draft was discarded. */
  latest(): Plan | undefined {
    const words = this.values.get(LAST_RUN);
    if (words === undefined) return undefined;
    let plan: Plan;
    try {
      plan = planOf(JSON.parse(words));
    } catch {
      // The settings are damaged. The draft itself still opens when the user
      // selects its program.
      return undefined;
    }
    const hasDraft = this.text(programOf(plan.run)) !== undefined;
    return hasDraft ? this.applyTo(plan) : undefined;
  }
}
