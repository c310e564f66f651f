/**
 * A model that imposes no constraints, like the `noop` model of Knossos.
 *
 * @module
 */
import { type HistoryModel } from "../model.ts";

/** A model that accepts every history. */
export const noop: HistoryModel<null, null> = {
  name: "noop",
  init: null,
  step: () => null,
  operation: () => undefined,
};
