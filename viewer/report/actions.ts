/**
 * What the parts of the page are given.
 *
 * @module
 */
import { type RunDocument } from "../run/document.ts";
import { type Selection } from "../diagram/scene.ts";
import { type View } from "../diagram/view.ts";

/** What the parts of the page can do. */
export interface Actions {
  look(view: View): void;
  select(selection: Selection | undefined): void;
  /** Chooses something, and brings it into view. */
  show(selection: Selection): void;
  /**
   * Lights the way of a value.
   *
   * @param times when it was somewhere first, which is brought into view
   */
  trace(value: string | number, times: readonly number[]): void;
}

/** What a tab is given. */
export interface TabProps {
  readonly run: RunDocument;
  readonly view: View;
  readonly actions: Actions;
}
