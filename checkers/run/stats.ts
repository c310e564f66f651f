import { type History, NEMESIS } from "../history.ts";
import { type CheckResult } from "../result.ts";
import { whyNone } from "./failures.ts";
import { tellNever } from "./unanswered.ts";

/** Counts of one kind of operation. */
interface Counts {
  count: number;
  okCount: number;
  failCount: number;
  infoCount: number;
}

/**
 * Counts operations. Unknown unless each kind of operation succeeded at least
 * once: a check of nothing proves nothing. Jepsen's calls it invalid if a kind
 * never did, also where it was tried once and rightly refused, and valid if
 * there was no operation at all.
 */
export function checkStats(
  history: History,
  options: { readonly neverOk?: readonly string[] } = {},
): CheckResult {
  const none = (): Counts => ({
    count: 0,
    okCount: 0,
    failCount: 0,
    infoCount: 0,
  });
  const all = none();
  const byF = new Map<string, Counts>();
  for (const { process, type, f } of history) {
    if (process === NEMESIS || type === "invoke") continue;
    for (const counts of [all, byF.getOrInsertComputed(f, none)]) {
      counts.count++;
      counts[`${type}Count`]++;
    }
  }
  const never = [...byF].filter(([f, { okCount }]) =>
    okCount === 0 && !options.neverOk?.includes(f)
  ).map(([f]) => f);
  const explanation = never.map((f) =>
    `stats: not one ${f} succeeded: ${whyNone(history, f)}; ` +
    "Maelstrom calls that invalid"
  );
  return {
    ...(never.length > 0
      ? { valid: "unknown", asMaelstrom: { valid: false, ignores: [] } }
      : all.count > 0
      ? { valid: true }
      : {
        valid: "unknown",
        asMaelstrom: { valid: true, ignores: ["whether anything happened"] },
      }),
    details: { ...all, byF: Object.fromEntries(byF) },
    explanation,
    ...never.length > 0 && { stories: tellNever(history, never, explanation) },
  };
}
