/**
 * Tells the user how a verdict depends on the ambiguities of a file.
 *
 * @module
 */
import { findingsOf } from "../../findings/from_prose.ts";
import { unknownResult } from "../../findings/unknown_result.ts";
import { type Ambiguity } from "../normalize/assumptions.ts";
import {
  asFlags,
  DATABASES,
  mapFlags,
  type Mapping,
} from "../normalize/mapping.ts";
import { type CheckResult } from "../../findings/result.ts";

const DATABASE_FLAG = "--database postgres, mysql, mariadb or sqlite";

const DATABASE_ANSWERS = DATABASES.map((name) => ({
  condition: `If the database is ${name}`,
  flags: ["--database", name],
}));

function needsDatabase(
  ambiguities: readonly Ambiguity[],
  { database }: Mapping,
): boolean {
  return database === undefined &&
    ambiguities.some(({ isAboutDatabase }) => isAboutDatabase);
}

/**
 * Returns the verdict for a violation that exists only under the strict
 * interpretation of an ambiguous file.
 */
export function ambiguousResult(
  strict: CheckResult,
  ambiguities: readonly Ambiguity[],
  mapping: Mapping,
): CheckResult {
  const advised = ambiguities.map(({ entry, advice = entry }) => advice);
  const flags = asFlags(...advised);
  const violation = findingsOf(strict).at(0)?.details[0];
  const confirmations = ambiguities.flatMap(({ confirmation }) =>
    confirmation ?? []
  );
  const otherwise = confirmations.length === ambiguities.length
    ? `With ${asFlags(...confirmations)}`
    : "Otherwise";
  const isGuess = ambiguities.some(({ entry, advice = entry }) =>
    advice !== entry
  );
  const question = unknownResult(
    "ambiguous-input",
    needsDatabase(ambiguities, mapping)
      ? `The verdict depends on the database: add ${DATABASE_FLAG}`
      : isGuess
      ? "The verdict depends on what an error undid"
      : `The history is invalid unless it is read with ${flags}`,
    [
      ...needsDatabase(ambiguities, mapping)
        ? ["Without --database, the following is open."]
        : [],
      ...ambiguities.map(({ text }) => text),
      `If that is what the file means, add ${flags} to confirm it.`,
      ...violation === undefined
        ? []
        : [`${otherwise} it is invalid: ${violation}`],
    ].join(" "),
  );
  if (needsDatabase(ambiguities, mapping)) {
    return { ...question, answers: DATABASE_ANSWERS };
  }
  const suggestions = isGuess ? undefined : advised;
  if (confirmations.length < ambiguities.length) {
    return { ...question, suggestions };
  }
  const answers = [
    { condition: "For the usual meaning", flags: mapFlags(...confirmations) },
    { condition: "For the other meaning", flags: mapFlags(...advised) },
  ];
  return { ...question, suggestions, answers };
}

/**
 * Withholds a valid verdict that rests on what an error undid, if another
 * database would undo something else and the history would then be invalid.
 */
export function withPremises(
  result: CheckResult,
  ambiguities: readonly Ambiguity[],
  mapping: Mapping,
  isInvalid: (reading: readonly Ambiguity[]) => boolean,
): CheckResult {
  const assumed = ambiguities.filter(({ premise }) => premise !== undefined);
  if (result.valid !== true || assumed.length === 0) return result;
  const text = `The verdict assumes that ${
    assumed.map(({ premise }) => premise).join(", and that ")
  }.`;
  const confirmations = assumed.flatMap(({ confirmation }) =>
    confirmation ?? []
  );
  const others = assumed.filter((one) => needsDatabase([one], mapping))
    .map((one) => ({ ...one, entry: one.advice ?? one.entry }));
  if (others.length > 0 && isInvalid(others)) {
    const question = unknownResult(
      "ambiguous-input",
      `The verdict depends on the database: add ${DATABASE_FLAG}`,
      `${text} Databases differ in what they roll back, and otherwise the history is invalid.`,
    );
    const confirmed = {
      condition: "If the assumption holds in another database",
      flags: mapFlags(...confirmations),
    };
    return { ...question, answers: [...DATABASE_ANSWERS, confirmed] };
  }
  const remedy = needsDatabase(assumed, mapping)
    ? `Databases differ in what they roll back, so add ${DATABASE_FLAG}`
    : `To confirm that, add ${asFlags(...confirmations)}`;
  return { ...result, notes: [`${text} ${remedy}.`, ...result.notes ?? []] };
}
