/**
 * Compares a reply with the shape that a workload requires.
 *
 * @module
 */
import { isInteger, stringifyJson, truncate } from "@glomers/common";
import { type Body, type Shape } from "@glomers/maelstrom";

/** The fields that every reply may have. */
const ENVELOPE: ReadonlySet<string> = new Set([
  "type",
  "msg_id",
  "in_reply_to",
]);

const MAX_VALUE_LENGTH = 60;

/** The first difference found between a reply and its expected shape. */
export interface Mismatch {
  /**
   * The name of the invalid field. Absent if the shape does not describe
   * individual fields.
   */
  readonly field?: string;
  /** A phrase that follows "the reply", such as "lacks the field `id`". */
  readonly text: string;
  /** A sentence about a common reason for this difference. */
  readonly advice?: string;
}

/**
 * Returns the name of the first field in a reply that the expected shape does
 * not allow, if there is such a field.
 */
export const extraField = (
  shape: Shape<unknown>,
  body: Body,
): string | undefined =>
  Object.keys(body).find((field) =>
    !ENVELOPE.has(field) && !shape.fields?.includes(field)
  );

/** Checks that a reply's optional `msg_id` is an integer. */
export const hasValidId = ({ msg_id }: Body): boolean =>
  msg_id === undefined || isInteger(msg_id);

/** Describes how a reply differs from the expected type or shape. */
export function mismatchOf(
  type: string,
  shape: Shape<unknown>,
  body: Body,
): Mismatch {
  if (body.type !== type) {
    return {
      field: "type",
      text: `has the type \`${body.type}\` instead of \`${type}\``,
    };
  }
  const extra = extraField(shape, body);
  for (const [field, expected] of Object.entries(shape.fieldShapes ?? {})) {
    if (expected.test(body[field])) continue;
    if (body[field] !== undefined) {
      return mistyped(body, field, expected.expected);
    }
    const instead = extra === undefined ? "" : ` and has \`${extra}\` instead`;
    return { field, text: `lacks the field \`${field}\`${instead}` };
  }
  if (extra !== undefined) {
    return { field: extra, text: `has the unexpected field \`${extra}\`` };
  }
  return hasValidId(body)
    ? { text: `does not have the form ${shape.expected}` }
    : mistyped(body, "msg_id", "integer");
}

function mistyped(body: Body, field: string, expected: string): Mismatch {
  const value = truncate(stringifyJson(body[field]), MAX_VALUE_LENGTH);
  return {
    field,
    text: `has ${value} in the field \`${field}\` (expected: ${expected})`,
    ...value === "{}" && expected.startsWith("[") && {
      advice: "The field must be a list, but {} is an empty object. In " +
        "JavaScript, a Set or Map becomes {} in JSON, so convert it to an array.",
    },
  };
}
