/**
 * Arbitrary histories and styles for fast-check, and the verdicts on their
 * files.
 *
 * @module
 */
import fc from "../../fast_check.ts";
import {
  check,
  HistoryError,
  readHistory,
  type ReadOptions,
  type Validity,
} from "@glomers/checkers";
import { Random } from "@glomers/cluster";
import { tries } from "../../tries.ts";
import { RECORD_FORMATS } from "./files.ts";
import { type Operation, type Plan } from "./generate.ts";
import {
  type Chosen,
  type Fields,
  FILE_CHOICES,
  type FileStyle,
  RECORD_CHOICES,
  recordsOf,
  type RecordStyle,
} from "./styles.ts";
import { searchSeed } from "@glomers/solutions/sizes";

type Choices = Record<string, readonly string[]>;

const MAX_LENGTH = 12;
const MAX_SEED = 1_000_000;

/**
 * Returns the parameters of a property. Each name has its own fixed seed, so
 * that the few cases of each model together cover many styles.
 */
export function runs(
  name: string,
  all: number,
): { numRuns: number; seed: number; plugins: fc.UniversalPlugin[] } {
  const seed = new Random(searchSeed(name)).integer(MAX_SEED);
  return { numRuns: tries(all), seed, plugins: [fc.unbiased()] };
}

export function plans(model: string): fc.Arbitrary<Plan> {
  return fc.record({
    model: fc.constant(model),
    length: fc.nat(MAX_LENGTH),
    hasKeys: fc.boolean(),
    hasViolation: fc.boolean(),
    seed: fc.noShrink(fc.nat(MAX_SEED)),
  });
}

/** Chooses from each list. A counterexample shrinks toward the clean form. */
function chosen<T extends Choices>(choices: T): fc.Arbitrary<Chosen<T>> {
  const entries = Object.entries(choices).map((
    [name, options],
  ) => [name, fc.constantFrom(...options)]);
  return fc.record(Object.fromEntries(entries)) as fc.Arbitrary<Chosen<T>>;
}

function firstOf<T extends Choices>(choices: T): Chosen<T> {
  const entries = Object.entries(choices).map(([name, [first]]) => [
    name,
    first,
  ]);
  return Object.fromEntries(entries);
}

export const CLEAN_RECORD: RecordStyle = firstOf(RECORD_CHOICES);
export const CLEAN_FILE: FileStyle = firstOf(FILE_CHOICES);

export const anyRecordStyle: fc.Arbitrary<RecordStyle> = chosen(RECORD_CHOICES);
export const anyFileStyle: fc.Arbitrary<FileStyle> = chosen(FILE_CHOICES);

/**
 * The styles that must be read without help. The others can be ambiguous,
 * because they wrap results in rows or records, give counts, or report a
 * failure without saying whether it was definite.
 */
export const ordinaryRecordStyle: fc.Arbitrary<RecordStyle> = chosen(
  {
    ...RECORD_CHOICES,
    outcomes: ["standard", "synonyms", "status", "flag", "error", "http"],
    updates: ["echo", "omitted", "word", "boolean"],
    reads: ["plain"],
  } as const,
);

export type RecordFormat = keyof typeof RECORD_FORMATS;

export const anyRecordFormat: fc.Arbitrary<RecordFormat> = fc.constantFrom(
  ...Object.keys(RECORD_FORMATS) as RecordFormat[],
);

/** Returns the events of the clean form, with the given changes of style. */
export function cleanRecords(
  model: string,
  operations: readonly Operation[],
  changes: Partial<RecordStyle> = {},
): Fields[] {
  const style = { ...CLEAN_RECORD, ...changes };
  return recordsOf(model, operations, CLEAN_FILE, () => style);
}

export type Content = string | Uint8Array<ArrayBuffer>;

export interface Verdict {
  readonly valid: Validity | "refused";
  /** The note about a reading that would explain a violation. */
  readonly hint?: string;
  /** The note that lists the fields without a role. */
  readonly unused?: string;
  /** The entries for `map` that a refusal suggests. */
  readonly suggestions: readonly string[];
  /**
   * The checker's reason and the file, for the message of a failed assertion.
   */
  readonly report: string;
}

/** Reads and checks a file. Any error other than a refusal propagates. */
export async function verdictOn(
  content: Content,
  model: string,
  options: ReadOptions = {},
): Promise<Verdict> {
  try {
    const history = await readHistory(chunksOf(content), options);
    const { valid, explanation, notes } = check(history, model);
    const hint = notes?.find((note) => note.includes("the first finding"));
    const unused = notes?.find((note) => note.includes("were not used"));
    const report = `${valid}: ${explanation?.[0] ?? ""}\n${content}`;
    return { valid, hint, unused, suggestions: [], report };
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    return {
      valid: "refused",
      suggestions: error.suggestions ?? [],
      report: `refused: ${error.message}\n${content}`,
    };
  }
}

export async function* chunksOf(content: Content): AsyncGenerator<Uint8Array> {
  yield typeof content === "string"
    ? new TextEncoder().encode(content)
    : content;
}
