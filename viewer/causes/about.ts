/**
 * Findings about individual lost values, including those that no checker lists.
 *
 * @module
 */
import {
  completeFindings,
  type Finding,
} from "../../checkers/findings/finding.ts";
import { say, token } from "../../checkers/findings/sentence.ts";
import { type RunDocument } from "../run/document.ts";
import { ValuesNow } from "../ring/values_now.ts";
import { tellLostValues } from "./lost_values.ts";

/** Returns the finding about one of the {@linkcode lostValues} of a run. */
export function findingAbout(
  run: RunDocument,
  value: string | number,
): Finding {
  const listed = run.findings.find(({ subject }) => subject?.value === value);
  if (listed !== undefined) return listed;
  const subject = token(value);
  const [finding] = completeFindings([
    { type: "lost", headline: say`${subject} was lost`, subject, details: [] },
  ]);
  return tellLostValues(run)(finding);
}

/** All values that somebody lacks in the end, though others have them. */
export const lostValues = (run: RunDocument): readonly (string | number)[] =>
  (ValuesNow.of(run)?.spread.values ?? []).filter(({ fate }) =>
    fate === "lost" || fate === "missing"
  ).map(({ value }) => value);
