/**
 * The rule for fields that hold `false`, 0, `""`, `[]` or `{}` in every record.
 * Such a field may be a member of a struct that the recorder never sets, so it
 * must not displace a field that has data.
 *
 * @module
 */
import { show } from "../../formats/format.ts";
import { sameJson } from "../../util/json.ts";
import { asFlags } from "../mapping.ts";
import {
  type Context,
  type Operation,
  refusal,
  type Rule,
} from "../operation.ts";
import { fieldOf, type Parts } from "../records/parts.ts";
import { isNothing, isZeroValue } from "../values.ts";

const DATA_ROLES = ["value", "input", "output", "from", "to"] as const;
/** The roles that only distinguish operations, which a constant cannot do. */
const LABEL_ROLES = ["key", "process", "time", "start", "end"] as const;

type CheckedRole = typeof DATA_ROLES[number] | typeof LABEL_ROLES[number];

/** A value that a blank field keeps from being used. */
interface Displaced {
  readonly operation: Operation;
  readonly field: string;
  readonly value: unknown;
}

export const blankFields: Rule = {
  name: "blank-fields",
  apply(context) {
    const { operations, mapping } = context;
    for (const role of [...DATA_ROLES, ...LABEL_ROLES]) {
      const blank = blankField(operations, role);
      if (blank === undefined || mapping.roleOf(blank) !== undefined) continue;
      const all = operations.flatMap((operation) =>
        displacedIn(operation, role, context)
      );
      const isLabel = LABEL_ROLES.some((label) => label === role);
      const displaced = all.find(({ value }) =>
        isLabel ? !sameJson(value, all[0].value) : !isZeroValue(value)
      );
      if (displaced === undefined) continue;
      const { operation, field, value } = displaced;
      throw refusal(
        operation,
        `"${blank}" is empty or zero in every operation, but "${field}" is ` +
          `${show(value)} here, and either could be the ${role} of the ` +
          `${operation.f}. If "${blank}" is never set, add ` +
          `${asFlags(`ignore=${blank}`)}. Otherwise, add ` +
          asFlags(`${role}=${blank}`),
      );
    }
  },
};

/** Returns the field that gives a role a zero value in every operation. */
function blankField(
  operations: readonly Operation[],
  role: CheckedRole,
): string | undefined {
  let field: string | undefined;
  for (const { recorded: { request, response = request } } of operations) {
    const hasData = !isZeroValue(request[role]) || !isZeroValue(response[role]);
    if (hasData || response[role] === undefined) return undefined;
    if (response[role] !== null) field = fieldOf(response, role);
  }
  return field;
}

function displacedIn(
  operation: Operation,
  role: CheckedRole,
  { decoder }: Context,
): Displaced[] {
  const { request, response = request } = operation.recorded;
  const hasRole = (field: string) => {
    const named = decoder.roleOf(field);
    return named === role ||
      named === "end-or-output" && (role === "end" || role === "output");
  };
  const displaced = Object.entries(operation.unused ?? {})
    .filter(([field]) => hasRole(field))
    .map(([field, value]) => ({ operation, field, value }));
  const add = (parts: Parts, rival: CheckedRole) => {
    const value = parts[rival];
    if (isNothing(value)) return;
    displaced.push({ operation, field: fieldOf(parts, rival), value });
  };
  const isWhole = request === response;
  if (operation.schema.kind === "update") {
    if (role === "input" && isWhole) add(request, "value");
    if (role === "value" && !isWhole) add(request, "input");
  } else if (role === "output") {
    if (isWhole || !sameJson(request.value, response.value)) {
      add(response, "value");
    }
  } else if (role === "value" && !isWhole) add(request, "input");
  return displaced;
}
