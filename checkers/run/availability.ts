import { type History, NEMESIS } from "../history.ts";
import { type CheckResult } from "../result.ts";
import { reported } from "../findings/stories.ts";
import { unavailableDraft } from "./unanswered.ts";

/** Checks that the required fraction of client operations succeeded. */
export function checkAvailability(
  history: History,
  required: "total" | number | undefined,
): CheckResult {
  let invoked = 0;
  let ok = 0;
  for (const { process, type } of history) {
    if (process === NEMESIS) continue;
    if (type === "invoke") invoked++;
    if (type === "ok") ok++;
  }
  const okFraction = invoked === 0 ? 1 : ok / invoked;
  const minimum = required === "total" ? 1 : required ?? 0;
  const valid = okFraction >= minimum;
  const details = `availability: ${ok} of ${invoked} operations succeeded, ` +
    `but ${required === "total" ? "all" : `${100 * minimum}%`} must succeed`;
  return {
    valid,
    ...(!valid && {
      anomalies: [{ type: "unavailable", count: invoked - ok }],
    }),
    details: { okFraction },
    forms: { okFraction: "float" },
    ...reported(valid ? [] : [unavailableDraft(history, details)]),
  };
}
