/**
 * Models of the user's own: a module whose default export is a
 * {@linkcode Model}, a sequential object that histories are to be linearizable
 * as.
 *
 * @module
 */
import { pathToFileURL } from "node:url";
import { looksKeyed } from "../../../../checkers/linearizability/calls.ts";
import { checkLinearizability } from "../../../../checkers/linearizability/check.ts";
import { type Model } from "../../../../checkers/linearizability/model.ts";
import { RunError } from "../../../cluster/nodes/node_host.ts";
import { objectsWith, type Wanted } from "../../../cluster/own_file.ts";
import { loadOwnModule } from "../../../cluster/own_module.ts";
import { type Judge } from "../../../../checkers/models/definition.ts";

const loaded = new Map<string, Judge>();

/** A model that was loaded, by the absolute path of its file. */
export const loadedModel = (path: string): Judge | undefined =>
  loaded.get(path);

const wanted: Wanted<Model<unknown>> = {
  flag: "model",
  kind: "model",
  example: "`export default { name, init, step(state, call) }`, see " +
    "docs/extending.md",
  ...objectsWith((fields) =>
    typeof fields.name !== "string"
      ? "the text `name`"
      : !("init" in fields)
      ? "the state `init`"
      : typeof fields.step !== "function"
      ? "the function `step`"
      : !Array.isArray(fields.functions ?? [])
      ? "the list `functions`"
      : undefined
  ),
};

/**
 * Loads a model, so that {@linkcode loadedModel} has it.
 *
 * @param path absolute
 * @throws {RunError} saying what is wrong with the file
 */
export async function loadOwnModel(path: string): Promise<void> {
  const model = await loadOwnModule(path, wanted);
  const isWhole = model.partition !== undefined;
  loaded.set(path, {
    name: model.name,
    about: "linearizable, as the model says",
    schema: "own-model",
    functions: model.functions,
    check(history) {
      try {
        const isKeyed = !isWhole && looksKeyed(history);
        return checkLinearizability(history, model, { isKeyed });
      } catch (error) {
        throw new RunError(
          `${path}: ${model.name} fails: ${whyAndWhere(error, path)}`,
        );
      }
    },
  });
}

/** What a file has thrown, and the lines in it that led there. */
function whyAndWhere(error: unknown, path: string): string {
  if (!(error instanceof Error)) return `${error}`;
  const lines = error.stack?.split("\n") ?? [];
  const file = pathToFileURL(path).href;
  const last = lines.findLastIndex((line) => line.includes(file));
  return last < 0 ? `${error}` : lines.slice(0, last + 1).join("\n");
}
