/**
 * The rule for `add` operations that return the counter's value. The returned
 * value reveals the counter's state, so it is kept for the checker.
 *
 * @module
 */
import { fold } from "../../formats/field_names.ts";
import { integerOf, isInteger, sameJson } from "@glomers/common";
import { ANY_WORD } from "../mapping.ts";
import { type Rule, type RuleOperation } from "../operation.ts";

/**
 * Functions known to return the counter's new value (`RETURNS_NEW`) or its
 * previous value (`RETURNS_OLD`).
 */
const RETURNS_NEW = /^(incr|incrby|incrementandget|addandget)$/;
const RETURNS_OLD = /^(getandincrement|getandadd|fetchadd)$/;

export const sums: Rule = {
  name: "sums",
  apply({ operations, mapping, log }, assume) {
    const adds = operations.filter(({ f, schema, outcome, argument, result }) =>
      schema.kind === "update" && schema.result === "sum" && outcome === "ok" &&
      isInteger(argument) && isInteger(result) &&
      mapping.meaningOf(ANY_WORD, f, "result") === undefined
    );
    const byName = Map.groupBy(adds, ({ recorded }) => recorded.f);
    for (const [name, group] of byName) {
      const isOld = RETURNS_OLD.test(fold(name));
      const isKnown = isOld || RETURNS_NEW.test(fold(name));
      const areAmbiguous = group.every(couldBeAcknowledgement);
      const hasOutputs = group.some(({ resultFrom }) => resultFrom !== "value");
      if (areAmbiguous && !(isKnown && hasOutputs)) continue;

      const text = `The result of ${name} is read as the counter's ` +
        `${isOld ? "previous" : "new"} value.`;
      for (const add of group) {
        const missing = isOld ? add.argument as number : 0;
        add.sum = integerOf(BigInt(add.result as number) + BigInt(missing));
        assume(text, add);
      }
      if (areAmbiguous || !isKnown) {
        const entry = `${group[0].f}.${ANY_WORD}=ok`;
        log.ambiguous(
          `${text} However, the result may be just an acknowledgment of the ${name}.`,
          entry,
          areAmbiguous ? undefined : `f.${name}=addAndGet`,
        );
      }
    }
  },
};

/**
 * Checks whether a result could be a mere acknowledgment, because it repeats
 * the argument or could be the number of changed rows.
 */
function couldBeAcknowledgement({ argument, result }: RuleOperation): boolean {
  return result === 0 || result === 1 || sameJson(result, argument);
}
