/** The variables of one node, with the changes of one step. @module */
import { type VariableChange } from "@glomers/cluster";
import { ChangeList } from "./changes.tsx";
import { Value } from "./state_table.tsx";
import { overallKind } from "./steps.ts";

export function NodeVariables({ values, changes }: {
  readonly values: Readonly<Record<string, unknown>>;
  readonly changes: readonly VariableChange[];
}) {
  const changesByName = Map.groupBy(changes, ({ path }) => `${path[0]}`);
  // The changed variables come first, so that they need no scrolling.
  const names = new Set([...changesByName.keys(), ...Object.keys(values)]);
  if (names.size === 0) {
    return <p class="grey">There are none outside its handlers.</p>;
  }
  return (
    <dl class="node-variables">
      {[...names].map((name) => {
        const own = changesByName.get(name) ?? [];
        return (
          <div key={name} data-variable={name}>
            <dt data-change={overallKind(own)}>
              <code>{name}</code>
            </dt>
            <dd>
              {Object.hasOwn(values, name) && <Value value={values[name]} />}
              {own.length > 0 && <ChangeList changes={own} />}
            </dd>
          </div>
        );
      })}
    </dl>
  );
}
