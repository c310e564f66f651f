/**
 * The props and actions that the components of a report share.
 *
 * @module
 */
import { type RunDocument } from "../run/document.ts";
import { type Selection } from "../diagram/scene.ts";
import { type View } from "../diagram/view.ts";

/** Actions with which components control the diagram. */
export interface Actions {
  setView(view: View): void;
  select(selection: Selection | undefined): void;
  /** Selects an item and brings it into view. */
  show(selection: Selection): void;
  /**
   * Highlights the spread of a value.
   *
   * @param times The times at which nodes first had the value. The view moves
   * to them.
   */
  trace(value: string | number, times: readonly number[]): void;
}

/** The props of every tab. */
export interface TabProps {
  readonly run: RunDocument;
  readonly view: View;
  readonly actions: Actions;
}
