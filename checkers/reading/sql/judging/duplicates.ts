/**
 * Finds the duplicates that the checker of transactions cannot see. It follows a
 * row by its values, so to it an INSERT without a value creates no row.
 *
 * @module
 */
import { stringifyJson } from "@glomers/common";
import { unknownResult } from "../../../findings/unknown_result.ts";
import { mapFlags, type Mapping } from "../../normalize/mapping.ts";
import { type CheckResult } from "../../../findings/result.ts";
import {
  isCommitted,
  isDelete,
  isInsert,
  lacksValue,
  type Row,
} from "./rows.ts";

/** Returns a question if such INSERTs created a row twice that nothing deleted. */
export function repeatedInsert(
  rows: readonly Row[],
  mapping: Mapping,
): CheckResult | undefined {
  if (mapping.meaningOf("exists", "insert") === "ok") return undefined;
  for (const { key, writes } of rows) {
    if (!writes.some(lacksValue) || writes.some(isDelete)) continue;
    const inserts = writes.filter(isInsert).filter(isCommitted);
    if (inserts.length < 2 || !inserts.some(lacksValue)) continue;
    const question = unknownResult(
      "ambiguous-input",
      "A key may have been inserted twice",
      `The INSERTs on lines ${inserts[0].line} and ${inserts[1].line} both ` +
        `committed key ${
          stringifyJson(key)
        }. Unless an INSERT may find its row, ` +
        "that is a duplicate. For a verdict, record a new value in each INSERT.",
    );
    const flags = mapFlags("insert.exists=ok");
    const condition = "If an INSERT may find its row";
    return { ...question, answers: [{ condition, flags }] };
  }
  return undefined;
}
