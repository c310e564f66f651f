/**
 * The list of models in `check --help`.
 *
 * @module
 */
import { rowOf, rowsOf } from "../../../run/arguments.ts";
import { judges } from "../../../../checkers/models/by_name.ts";
import { ownersOf, ownFlags } from "./options.ts";

/** Formats the models and their flags for the help. */
export function usageOfModels(): string {
  const flags = Object.entries(ownFlags).map(([name, flag]) =>
    [name, { ...flag, help: `${ownersOf(name)}: ${flag.help}` }] as const
  );
  return [
    "Models:",
    "",
    ...judges.map(({ name, about }) => rowOf(`  ${name}`, about)),
    "",
    "Flags of models:",
    "",
    ...rowsOf(flags),
  ].join("\n");
}
