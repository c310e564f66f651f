/**
 * The list of all findings, with their details.
 *
 * @module
 */
import { SentenceText } from "../report/sentence.tsx";
import { FindingDetails } from "../report/finding_details.tsx";
import { type TabProps } from "../report/actions.ts";

export function FindingList({ run, actions }: TabProps) {
  return (
    <ol class="found">
      {run.findings.map((finding) => (
        <li key={finding.id} data-finding={finding.type}>
          <b class="wrong">
            <SentenceText text={finding.headline} />
          </b>
          {finding.cause && (
            <p>
              <SentenceText text={finding.cause.text} />
            </p>
          )}
          <FindingDetails finding={finding} run={run} actions={actions} />
        </li>
      ))}
    </ol>
  );
}
