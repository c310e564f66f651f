/**
 * Chooses a model for a history when the command line does not specify a model.
 *
 * @module
 */
import { fold } from "@glomers/checkers/files";
import { HistoryError } from "@glomers/checkers/encoding";
import {
  asFlags,
  type Checker,
  checkers,
  eventsOf,
  guessModel,
  namesOf,
  normalizeFor,
  type Recording,
  SAMPLE_SIZE,
} from "@glomers/checkers/pipeline";
import { NEMESIS } from "@glomers/checkers/history";
import { isModulePath } from "@glomers/cluster/options";
import { workloadNamed } from "./options.ts";
import { type Source } from "./source.ts";
import { checkerNamed } from "./workload_models.ts";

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
): Promise<Checker> {
  const checker = await findModel(source, notes);
  if (checker !== undefined) return checker;
  return source.explaining(() => {
    throw new HistoryError(whyNoModel(source));
  });
}

/** Like {@linkcode chooseModel}, but returns undefined instead of throwing. */
export async function findModel(
  { contents, run, setup, explaining }: Source,
  notes: string[],
): Promise<Checker | undefined> {
  if (run !== undefined) {
    const { workload } = run.options;
    if (isModulePath(workload)) {
      const { loadWorkload } = await import(
        "@glomers/cluster/user-modules"
      );
      await loadWorkload(workload);
    }
    return workloadNamed(workload);
  }
  const stated = contents.format?.model ?? setup?.workload;
  const found = stated === undefined ? undefined : checkerNamed(stated);
  const { standard } = contents;
  const isStrict = !standard && contents.recording.interpretation.strict;
  if (found !== undefined || isStrict) return found;
  const guess = guessModel(
    standard?.history.events(SAMPLE_SIZE) ??
      explaining(() => eventsOf(contents.recording)).history,
  );
  const guessed = guess === undefined
    ? onlyFittingModel(contents.recording)
    : checkerNamed(guess);
  if (guessed === undefined) return undefined;
  notes.push(
    `The operations look like those of ${guessed.name}. If that is wrong, specify ` +
      "the right model with --model.",
  );
  return guessed;
}

const functionsOf = ({ operations }: Recording): string[] => [
  ...new Set(
    operations.flatMap(({ process, f }) => process === NEMESIS ? [] : [f]),
  ),
];

/** Returns the models that have every function of a history. */
function modelsWithFunctions(recording: Recording): Checker[] {
  const functions = functionsOf(recording);
  return checkers.filter(({ schema }) => {
    if (typeof schema === "string") return false;
    const known = namesOf(schema);
    return functions.length > 0 && functions.every((f) => known.has(fold(f)));
  });
}

/**
 * Returns the model that has a history's functions, unless another one also has
 * them and accepts the shapes of their values.
 */
function onlyFittingModel(recording: Recording): Checker | undefined {
  const candidates = modelsWithFunctions(recording);
  const fitting = candidates.length === 1
    ? candidates
    : candidates.filter((checker) => accepts(checker, recording));
  return fitting.length === 1 ? fitting[0] : undefined;
}

/** A refusal that a `--map` entry could resolve does not rule out a model. */
function accepts(checker: Checker, recording: Recording): boolean {
  try {
    normalizeFor(recording, checker);
    return true;
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    return error.needsMapping;
  }
}

/** Explains why no model was chosen, and how to choose one. */
export function whyNoModel({ contents: { recording } }: Source): string {
  const functions = functionsOf(recording);
  if (functions.length === 0) return "the history has no client operations";
  const listed = functions.slice(0, MAX_LISTED).join(", ");
  const names = modelsWithFunctions(recording).map(({ name }) => name);
  if (names.length > 0) {
    return "choose a model with --model. The models that support the " +
      `history's functions (${listed}) are: ${names.join(", ")}`;
  }
  return `no model has the functions ${listed}. Choose a model with --model ` +
    "(check --help lists them), and rename each function that the model " +
    `lacks with ${asFlags("f.FUNCTION=NAME")}. If no model fits, write your ` +
    "own; see docs/extending.md";
}
