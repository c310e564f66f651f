/**
 * The list of models in `check --help`.
 *
 * @module
 */
import { formatFlagRows, formatHelpRow } from "@glomers/flags/command";
import { checkers } from "@glomers/checkers/pipeline";
import { modelFlags, ownersOf } from "./options.ts";

/** Formats the models and their flags for the help. */
export function usageOfModels(): string {
  const flags = Object.entries(modelFlags).map(([name, flag]) =>
    [name, { ...flag, help: `${ownersOf(name)}: ${flag.help}` }] as const
  );
  return [
    "Models:",
    "",
    ...checkers.map(({ name, about }) => formatHelpRow(`  ${name}`, about)),
    "",
    "Flags of models:",
    "",
    ...formatFlagRows(flags),
  ].join("\n");
}
