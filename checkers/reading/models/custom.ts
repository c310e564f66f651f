/**
 * Turns a user's sequential model into a checker.
 *
 * @module
 */
import { checkLinearizability } from "../../checks/linearizability/check.ts";
import { type Model } from "../../checks/linearizability/model.ts";
import { type Limits } from "../../checks/linearizability/search/search.ts";
import { looksKeyed } from "../../history/util/keyed.ts";
import { type Checker } from "./definition.ts";

/** Creates the linearizability checker for a custom model. */
export function checkerOfModel<State>(
  model: Model<State>,
  limits?: Limits,
): Checker {
  return {
    name: model.name,
    about: "linearizable with respect to the model",
    schema: "own-model",
    functions: model.functions,
    check(history) {
      // A model that partitions the operations itself needs to see their keys.
      const isKeyed = model.partition === undefined && looksKeyed(history);
      return checkLinearizability(history, model, { isKeyed, limits });
    },
  };
}
