/**
 * Chooses a model for a history when the command line does not specify a model.
 *
 * @module
 */
import { fold } from "../../../../checkers/formats/field_names.ts";
import { NEMESIS } from "../../../../checkers/history.ts";
import { guessModel, SAMPLE_SIZE } from "../../../../checkers/models/guess.ts";
import { type Judge } from "../../../../checkers/models/definition.ts";
import { judges } from "../../../../checkers/models/by_name.ts";
import { asFlags } from "../../../../checkers/normalize/mapping.ts";
import { eventsOf } from "../../../../checkers/normalize/read_history.ts";
import { namesOf } from "../../../../checkers/normalize/rules/function_names.ts";
import { RunError } from "../../../cluster/nodes/node_host.ts";
import { isModulePath } from "../../../cluster/user_file.ts";
import { workloadNamed } from "./options.ts";
import { namingFile, type Source } from "./source.ts";
import { judgeNamed } from "./workload_models.ts";

/**
 * The maximum number of operation types (functions, in Jepsen's terms) that an
 * error message lists.
 */
const MAX_LISTED = 8;

/**
 * Infers a history's model from its run folder, its file format or its
 * operation types.
 *
 * @param notes receives a note if the model was guessed from the operation
 * types
 * @throws {RunError} if no model fits, or several do
 */
export async function chooseModel(
  source: Source,
  notes: string[],
): Promise<Judge> {
  const judge = await findModel(source, notes);
  if (judge !== undefined) return judge;
  throw new RunError(`${source.name}: ${whyNoModel(source)}`);
}

/** Like {@linkcode chooseModel}, but returns undefined instead of throwing. */
export async function findModel(
  { name, contents, run, setup }: Source,
  notes: string[],
): Promise<Judge | undefined> {
  if (run !== undefined) {
    const { workload } = run.options;
    if (isModulePath(workload)) {
      const { loadWorkload } = await import("../../../workloads/load.ts");
      await loadWorkload(workload);
    }
    return workloadNamed(workload);
  }
  const stated = contents.format?.model ?? setup?.workload;
  const found = stated === undefined ? undefined : judgeNamed(stated);
  const { standard } = contents;
  const isStrict = !standard && contents.recording.interpretation.strict;
  if (found !== undefined || isStrict) return found;
  const guess = guessModel(
    standard?.history.events(SAMPLE_SIZE) ??
      namingFile(name, () => eventsOf(contents.recording)).history,
  );
  const guessed = guess === undefined ? undefined : judgeNamed(guess);
  if (guessed === undefined) return undefined;
  notes.push(
    `The operations look like those of ${guessed.name}. If that is wrong, specify ` +
      "the right model with --model.",
  );
  return guessed;
}

/** Explains why no model was chosen, and how to choose one. */
export function whyNoModel({ contents: { recording } }: Source): string {
  const functions = [
    ...new Set(
      recording.operations.flatMap(({ process, f }) =>
        process === NEMESIS ? [] : [f]
      ),
    ),
  ];
  if (functions.length === 0) return "the history has no client operations";
  const listed = functions.slice(0, MAX_LISTED).join(", ");
  const namesByModel = judges.flatMap(({ name, schema }) =>
    typeof schema === "string" ? [] : [{ name, known: namesOf(schema) }]
  );
  const fitting = namesByModel.filter(({ known }) =>
    functions.every((f) => known.has(fold(f)))
  );
  if (fitting.length > 0) {
    const names = fitting.map(({ name }) => name).join(", ");
    return `choose a model with --model. The models that support the history's functions (${listed}) are: ${names}`;
  }
  const unknown = functions.find((f) =>
    !namesByModel.some(({ known }) => known.has(fold(f)))
  );
  return `no model has the functions ${listed}. Choose a model with --model ` +
    "(check --help lists them), and rename each function that the model lacks, as in " +
    asFlags(`f.${unknown ?? functions[0]}=write`);
}
