/**
 * Builds keys of several parts, such as a table and an ID.
 *
 * @module
 */
import { hintOf } from "../../formats/field_names.ts";
import { type Assumptions } from "../assumptions.ts";
import { type Mapping } from "../mapping.ts";
import { isBlank, isNothing } from "../values.ts";
import { type Decoder } from "./decoder.ts";
import { compoundKey, type RecordParts, unusedOf } from "./parts.ts";
import { type RecordedOperation } from "./recording.ts";

/** Adds the other parts to the keys that have a field of their own. */
export function withKeyParts(
  operations: readonly RecordedOperation[],
  mapping: Mapping,
  log: Assumptions,
  decoder: Decoder,
): readonly RecordedOperation[] {
  const hasKey = ({ request }: RecordedOperation) => !isNothing(request.key);
  const names = [...decoder.roles.keys()].filter((name) => {
    if (mapping.roleOf(name) === "key-part") return true;
    if (log.isStrict || hintOf(name) !== "table") return false;
    const tables = new Set(
      operations.filter(hasKey).map(({ request }) => request.unused?.[name]),
    );
    if (tables.size < 2 || tables.values().some(isBlank)) return false;
    log.apply("field-names", `"${name}" is read as part of the key.`);
    return true;
  });
  if (names.length === 0) return operations;
  for (const name of names) decoder.saw(name, "key-part");
  return operations.map((operation) => {
    if (!hasKey(operation)) return operation;
    const { request, response } = operation;
    const extend = (parts: RecordParts): RecordParts => ({
      ...parts,
      key: isBlank(parts.key)
        ? parts.key
        : compoundKey(names, unusedOf(request, response), parts.key),
    });
    const opening = extend(request);
    const closing = response === request
      ? opening
      : response && extend(response);
    return { ...operation, request: opening, response: closing };
  });
}
