/**
 * Rejects a statement log in which a column that the verdict needs has no role.
 *
 * @module
 */
import { sameJson } from "@glomers/common";
import { reportRoleOfName } from "../../formats/field_names.ts";
import { unknownField } from "../advice.ts";
import { MappingError } from "../mapping.ts";
import { isNothing } from "../values.ts";
import { fieldOf, type RecordParts } from "./parts.ts";
import { accessesData, type Statement } from "./sql_words.ts";
import { unusedFields } from "./suggestions.ts";
import { errorsIn, textsOf } from "../database_meanings.ts";

const ERROR_NAME = /^(?!last|prev).*(err|exc|fail|state|code|msg|message)/i;
const WRITE = /^(insert|update|upsert)$/i;
/** The words with which the first statement of a log usually begins. */
const FIRST_WORD = /^(begin|start|select|insert|update|upsert)\b/i;

export const filledFields = (parts: RecordParts): string[] =>
  unusedFields(parts, (cell) => !isNothing(cell));

/** Asks for a statement's own columns before any other could be taken for a time. */
export function requireColumns(parts: RecordParts, line: number): void {
  const { f, key, value, input } = parts;
  const verbs = f !== undefined ? [] : unusedFields(
    parts,
    (word) => typeof word === "string" && FIRST_WORD.test(word),
  );
  if (verbs.length > 0) {
    throw unknownField(
      "the record does not name its statement",
      line,
      "f",
      verbs,
    );
  }
  const lacksKey = typeof f === "string" && WRITE.test(f) && isNothing(key) &&
    !Array.isArray(value ?? input);
  const keys = lacksKey ? filledFields(parts) : [];
  if (keys.length > 0) {
    throw unknownField(`the ${f} has no key`, line, "key", keys);
  }
}

/** Rejects a log whose reads or writes are all empty, if a column may hold their values. */
export function requireValues(all: readonly Statement[]): void {
  const keyed = all.filter(({ outcome, request }) =>
    outcome === "ok" && !isNothing(request.key)
  );
  const writes = keyed.filter(({ f }) => WRITE.test(f));
  const reads = keyed.filter(({ kind }) => kind === "read");
  for (const [rows, role] of [[writes, "value"], [reads, "output"]] as const) {
    if (rows.some((row) => !isNothing(row.value))) continue;
    if (role === "output" && rows.every(({ count }) => count === 0)) continue;
    // A column that a BEGIN or a COMMIT fills holds no values.
    const others = new Set(
      all.filter((row) => !accessesData(row)).flatMap((
        { request, response = request },
      ) => filledFields(response)),
    );
    for (const { f, line, request, response = request } of rows) {
      const problem = `no ${f} has a value`;
      if (!isNothing(request.input) && !sameJson(request.input, request.key)) {
        const field = fieldOf(request, "input");
        throw new MappingError(
          problem,
          line,
          [`value=${field}`],
          `If "${field}" holds it`,
        );
      }
      const fields = filledFields(response).filter((name) =>
        !others.has(name) && !reportRoleOfName(name)
      );
      if (fields.length > 0) throw unknownField(problem, line, role, fields);
    }
  }
}

/** Checks for a database's error in a field that is named for errors. */
export function isErrorCell(field: string, cell: unknown): boolean {
  return ERROR_NAME.test(field) &&
    textsOf(cell).some((text) =>
      !/^rollback$/i.test(text) &&
      errorsIn(undefined, false).some(([pattern]) => pattern.test(text))
    );
}

/** Rejects a log in which a failed statement would be read as successful. */
export function requireErrors(all: readonly Statement[]): void {
  for (const row of all) {
    if (row.outcome !== "ok" || !accessesData(row) && row.kind !== "commit") {
      continue;
    }
    const unused = row.response?.unused;
    for (const field in unused) {
      if (!isErrorCell(field, unused[field])) continue;
      throw new MappingError(
        `the ${row.f} has an error in "${field}", which has no role`,
        row.responseLine,
        [`error=${field}`],
        "Unless you ignore that field",
      );
    }
  }
}
