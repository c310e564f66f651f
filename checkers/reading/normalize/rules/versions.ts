/**
 * The rule for values of the form `[version, value]`, as in Jepsen's test of
 * etcd. The version is `null` in the invocation and is filled in by the
 * completion.
 *
 * @module
 */
import { isInteger } from "@glomers/common";
import { isPair } from "../../../history/util/keyed.ts";
import { type Rule, type RuleOperation } from "../operation.ts";
import { isNothing } from "../values.ts";

export const versions: Rule = {
  name: "versions",
  apply({ schema, operations }, assume) {
    if (!schema.versions || !areVersioned(operations)) return;
    assume(
      "Values are read as [version, value]. The values must be linearizable, " +
        "and the versions must increase.",
    );
    for (const operation of operations) {
      const { argument, result } = operation;
      if (isPair(argument)) operation.argument = argument[1];
      if (!isPair(result)) continue;
      operation.version = result[0];
      operation.result = result[1];
    }
  },
};

function areVersioned(operations: readonly RuleOperation[]): boolean {
  const fits = ({ schema, argument, result, recorded }: RuleOperation) => {
    const leavesVersionOpen = isPair(argument) && argument[0] === null ||
      schema.kind !== "update" && isNothing(argument);
    const reportsVersion = isNothing(result) || isPair(result) &&
        (result[0] === null || isInteger(result[0]));
    return leavesVersionOpen &&
      (reportsVersion || recorded.response?.type !== "ok");
  };
  return operations.every(fits) &&
    operations.some(({ schema }) => schema.kind === "update") &&
    operations.some(({ result }) => isPair(result) && result[0] !== null);
}
